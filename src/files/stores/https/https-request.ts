/**
 * Sends GET requests, follows their redirects, and repeats them after failures. Each request starts
 * at the URL of the input, because the target of a redirect is often valid only for minutes.
 *
 * What always holds: redirects are bounded, and never lead from HTTPS to HTTP. Once a redirect has
 * left the server of the input, no request carries a secret.
 */

import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { REAL_RETRY_CLOCK, retrying } from "../../../base/backoff.ts";
import { type StallWatch, watched } from "../../../base/stall-watch.ts";
import { policyOf, shortened, stallMsOf } from "../request-limits.ts";
import { secretsFor } from "./https-access.ts";
import { isTransient, Refusal, unusable, webError } from "./https-error.ts";

const REDIRECTS_MAX = 10;
const REDIRECTS = [301, 302, 303, 307, 308];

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
    return await retrying(tryOnce, { ...limits, retryClock: REAL_RETRY_CLOCK, isTransient });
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
  range?: readonly [start: number, end: number],
): Promise<IncomingMessage> {
  let url = new URL(input);
  let { query, ...token } = secretsFor(url);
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
    if (statusCode === 200 || statusCode === 206) return answer;
    answer.destroy();
    const { location } = answer.headers;
    if (!REDIRECTS.includes(statusCode) || !location || !URL.canParse(location, url.href)) {
      throw new Refusal(statusCode, url.origin, (query ?? token.authorization) !== undefined);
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

function send(
  url: URL,
  headers: Record<string, string>,
  watch: StallWatch,
): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options = { headers, signal: watch.signal, auth: null };
    const request = (url.protocol === "https:" ? getHttps : getHttp)(url, options, (answer) => {
      watch.progressed();
      // The caller sees an error of the body when it reads the body, which may be later.
      resolve(answer.on("error", () => undefined));
    });
    request.on("error", reject);
  });
}
