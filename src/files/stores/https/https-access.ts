/**
 * The URLs of web servers, and the secrets that give access to them.
 *
 * What always holds: secrets come only from the environment of the process that sends a request.
 * The URL of an input is stored in histories and logs, so one with a secret is refused.
 */

import { usage } from "../../../base/error.ts";

type Variables = Readonly<Record<string, string | undefined>>;

/** The parameters with which stores sign URLs, and the usual names of keys. */
const SECRET_NAMES = [
  /(^|[-_])(sig|signature|credential|password|secret|(access|api)[-_]?key)$/i,
  /^((access|api|auth|private|x-amz-security)[-_]?)?token$/i,
];
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

/** Parses the URL of an input. @throws SheafError `USAGE`, whose message has no secret. */
export function checkWebUrl(words: string): URL {
  const shown = words.replace(/\/\/.*@/s, "//...@").replace(/\?.*/s, "?...");
  const refusal = (why: string) => usage(`Cannot use ${shown}: ${why}.`);
  if (!URL.canParse(words)) throw refusal("it is not a valid URL. Write https://HOST/PATH");
  const url = new URL(words);
  const stored = "and the URLs of a job are stored and shown";
  if (url.username !== "" || url.password !== "") {
    throw refusal(
      `it has a user or a password, ${stored}. Remove them, and set SHEAF_HTTP_TOKEN to a token, ` +
        'or to "Basic " and USER:PASSWORD in base64',
    );
  }
  const names = [...url.searchParams.keys()];
  const secret = names.find((name) => SECRET_NAMES.some((known) => known.test(name)));
  if (secret !== undefined) {
    throw refusal(
      `its parameter "${secret}" is a secret, ${stored}. Put the whole URL in the variable ` +
        'SHEAF_HTTP_QUERY, which takes several, and name the input without its "?" and what follows',
    );
  }
  url.hash = "";
  return url;
}

/** The last name of the path, or the host if there is none. */
export function nameOf({ pathname, hostname }: URL): string {
  const name = pathname.split("/").findLast((each) => each !== "") ?? hostname;
  try {
    return decodeURIComponent(name).replaceAll("/", "%2F");
  } catch {
    return name;
  }
}

/** What a request to the server of an input may carry. */
export interface Secrets {
  readonly authorization?: string;
  /** Parameters that are added to the URL. */
  readonly query?: string;
}

/** None for a host that `SHEAF_HTTP_HOSTS` lacks, or over plain HTTP to another machine. */
export function secretsFor(url: URL, env: Variables = process.env): Secrets {
  if (url.protocol !== "https:" && !LOOPBACK.test(url.hostname)) return {};
  const hosts = env.SHEAF_HTTP_HOSTS?.toLowerCase().match(/[^\s,]+/g);
  if (hosts?.some((host) => host === url.hostname || host === url.host) === false) return {};
  const token = env.SHEAF_HTTP_TOKEN?.trim();
  const query = queryFor(url, env.SHEAF_HTTP_QUERY?.trim() ?? "");
  if (token && /[^ -~]/.test(token)) {
    throw usage("SHEAF_HTTP_TOKEN must be one line of ASCII characters.");
  }
  return {
    ...(token && { authorization: token.includes(" ") ? token : `Bearer ${token}` }),
    ...(query && { query }),
  };
}

/** `given` has the parameters for all inputs, or presigned URLs, each of which is for one input. */
function queryFor(input: URL, given: string): string | undefined {
  if (!/^https?:\/\//i.test(given)) return given.replace(/^\?/, "");
  const parametersOf = ({ search }: URL) => search.slice(1).split("&").filter(Boolean);
  const own = parametersOf(input);
  for (const word of given.split(/[\s,]+(?=https?:\/\/)|\s+/i)) {
    if (!URL.canParse(word))
      throw usage("SHEAF_HTTP_QUERY lists URLs, and one of them is invalid.");
    const signed = new URL(word);
    if (signed.origin !== input.origin || signed.pathname !== input.pathname) continue;
    const all = parametersOf(signed);
    if (own.every((each) => all.includes(each)))
      return all.filter((each) => !own.includes(each)).join("&");
  }
  return undefined;
}

/** See `Store.environment`. */
export function webEnvironment(env: Variables): Record<string, string> {
  const names = ["SHEAF_HTTP_TRIES", "SHEAF_HTTP_TIMEOUT"];
  return Object.fromEntries(names.flatMap((name) => (env[name] ? [[name, env[name]]] : [])));
}
