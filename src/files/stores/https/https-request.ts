/**
 * Sends GET requests, follows their redirects, and repeats them after failures.
 *
 * What always holds: redirects are bounded, and never lead from HTTPS to HTTP. Once a redirect has
 * left the server of the input, no request carries a secret.
 */

import { createHash } from "node:crypto";
import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { REAL_RETRY_CLOCK, retryAfterMs, retrying } from "../../../base/backoff.ts";
import { type StallWatch, watched } from "../../../base/stall-watch.ts";
import { policyOf, shortened, stallMsOf } from "../request-limits.ts";
import { type Secrets, secretsFor } from "./https-access.ts";
import { isTransient, Refusal, retryAfterOf, unusable, webError } from "./https-error.ts";

const REDIRECTS_MAX = 10;
const REDIRECTS = [301, 302, 303, 307, 308];
const MIRROR_CHARS_MAX = 500;
const SIGN_IN = /\b(?:(?:log|sign)[-_]?[io]n|oauth2?|authorize|sso|saml2?)\b/i;

export type ByteRange = readonly [start: number, end: number];

export interface Answer extends IncomingMessage {
  /** See `InputFile.mirror`. Undefined if there was no redirect. */
  readonly mirror: string | undefined;
  /** Whether a redirect has led to the address of a sign-in page. */
  readonly isSignIn: boolean;
}

/**
 * Repeats a call after transient errors, and if it makes no progress. Without a signal it tries
 * less often: the job is being planned, and the user waits.
 *
 * @throws SheafError, or the reason of the signal.
 */
export async function withTries<T>(
  url: string,
  signal: AbortSignal | undefined,
  call: (watch: StallWatch) => Promise<T>,
): Promise<T> {
  const { env } = process;
  const usual = policyOf("SHEAF_HTTP_TRIES", env.SHEAF_HTTP_TRIES || undefined);
  const stallMs = stallMsOf("SHEAF_HTTP_TIMEOUT", env.SHEAF_HTTP_TIMEOUT || undefined);
  const limits = signal === undefined ? { policy: shortened(usual) } : { policy: usual, signal };
  let tries = 0;
  const tryOnce = () => {
    tries++;
    return watched(stallMs, signal, call);
  };
  try {
    const rules = { retryClock: REAL_RETRY_CLOCK, isTransient, askedMs: retryAfterOf };
    return await retrying(tryOnce, { ...limits, ...rules });
  } catch (thrown) {
    signal?.throwIfAborted();
    throw webError(url, thrown, tries);
  }
}

/**
 * Asks once for a file, or for its bytes [start, end). The caller must read the answer to its end,
 * or destroy it.
 *
 * @throws Refusal for any status but 200 and 206.
 */
export async function get(
  input: string,
  watch: StallWatch,
  range?: ByteRange,
  secrets: Secrets = secretsFor(new URL(input)),
): Promise<Answer> {
  let url = new URL(input);
  let { query, ...token } = secrets;
  if (query !== undefined) url.search += `${url.search === "" ? "" : "&"}${query}`;
  const headers = {
    "user-agent": "sheaf",
    // Offsets must count the bytes of the file, not those of a compressed form.
    "accept-encoding": "identity",
    ...(range && { range: `bytes=${range[0]}-${range[1] - 1}` }),
  };
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
    const answer = await send(url, { ...headers, ...token }, watch);
    const { statusCode = 0 } = answer;
    if (statusCode === 200 && range && answer.headers["content-range"] !== undefined) {
      // Its body may be the range or the file.
      answer.destroy();
      return await get(input, watch, undefined, secrets);
    }
    if (statusCode === 200 || statusCode === 206) {
      const mirror = redirects === 0 ? undefined : mirrorOf(url, secrets);
      const isSignIn = SIGN_IN.test(url.host + url.pathname) && !SIGN_IN.test(input);
      return Object.assign(answer, { mirror, isSignIn });
    }
    answer.destroy();
    // Node decodes headers as Latin-1, so escaping each byte preserves a name in any encoding.
    const location = answer.headers.location?.replace(
      /[\x80-\xFF]/g,
      (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`,
    );
    if (!REDIRECTS.includes(statusCode) || !location || !URL.canParse(location, url.href)) {
      const hadSecret = (query ?? token.authorization) !== undefined;
      throw new Refusal(statusCode, url.origin, hadSecret, askedWaitMs(answer));
    }
    const next = new URL(location, url);
    if (next.protocol !== "https:" && next.protocol !== url.protocol) {
      const target = `${next.protocol}//${next.host}`;
      throw unusable(
        input,
        `it redirects to ${target}, without HTTPS. Name that URL if you trust it`,
      );
    }
    if (next.origin !== url.origin) [query, token] = [undefined, {}];
    url = next;
  }
  throw unusable(input, `it redirects more than ${REDIRECTS_MAX} times. Check the URL`);
}

/** The target of a redirect is kept only if it is unsigned, and was reached without a secret. */
function mirrorOf({ origin, pathname, search }: URL, secrets: Secrets): string {
  const place = origin + pathname;
  const isPublic = search === "" && Object.keys(secrets).length === 0;
  if (isPublic && place.length <= MIRROR_CHARS_MAX) return place;
  return createHash("sha256").update(place).digest("base64url");
}

/** Some hosts report a rate limit as 403. A date is compared with the server's own clock. */
function askedWaitMs({ statusCode = 0, headers }: IncomingMessage): number | undefined {
  if (statusCode < 500 && ![202, 403, 408, 429].includes(statusCode)) return undefined;
  return retryAfterMs(headers["retry-after"], Date.parse(headers.date ?? "") || Date.now());
}

function send(
  url: URL,
  headers: Record<string, string>,
  watch: StallWatch,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const { signal } = watch;
    signal.throwIfAborted();
    const options = { headers, auth: null };
    const request = (url.protocol === "https:" ? getHttps : getHttp)(url, options, (answer) => {
      watch.progressed();
      // The caller sees an error of the body when it reads the body, which may be later.
      resolve(answer.on("error", () => undefined));
    });
    // Node's own `signal` may emit an error on a socket that has just lost its listeners.
    const abort = () => request.destroy();
    signal.addEventListener("abort", abort);
    request.on("error", reject).on("close", () => signal.removeEventListener("abort", abort));
  });
}
