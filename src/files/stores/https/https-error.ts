/**
 * Decides which failed requests are sent again, and explains the others. No message has a secret,
 * the body of an answer, or the path of a redirect, which is often signed.
 */

import { STATUS_CODES } from "node:http";
import { type ErrorCode, messageOf, SheafError, systemCodeOf } from "../../../base/error.ts";

/** A longer wait would look like a hanging task. */
const RETRY_AFTER_MS_MAX = 5 * 60_000;

/** An answer with an error status. */
export class Refusal extends Error {
  override readonly name = "Refusal";
  readonly status: number;
  readonly hadSecret: boolean;
  readonly retryAfterMs: number | undefined;

  constructor(status: number, origin: string, hadSecret: boolean, retryAfterMs?: number) {
    super(`${origin} answers ${status} ${STATUS_CODES[status] ?? ""}`.trim());
    this.status = status;
    this.hadSecret = hadSecret;
    this.retryAfterMs = retryAfterMs;
  }
}

const UNTRUSTED = /CERT|SIGNATURE/;
const OTHER_PROTOCOL = /^(HPE_|EPROTO|ERR_SSL)/;

export function isAbsent(thrown: unknown): boolean {
  return thrown instanceof Refusal && (thrown.status === 404 || thrown.status === 410);
}

/** The wait that the server has asked for, in milliseconds. */
export function retryAfterOf(thrown: unknown): number | undefined {
  return thrown instanceof Refusal ? thrown.retryAfterMs : undefined;
}

/** Whether another try may help. */
export function isTransient(thrown: unknown): boolean {
  if (thrown instanceof SheafError) return false;
  const askedMs = retryAfterOf(thrown);
  if (askedMs !== undefined) return askedMs <= RETRY_AFTER_MS_MAX;
  if (thrown instanceof Refusal) return thrown.status >= 500 || [408, 429].includes(thrown.status);
  const code = systemCodeOf(thrown) ?? "";
  return !UNTRUSTED.test(code) && !OTHER_PROTOCOL.test(code);
}

/** The error for a request whose tries have all failed. */
export function webError(url: string, thrown: unknown, tries: number): SheafError {
  if (thrown instanceof SheafError) return thrown;
  const [code, why] = explain(thrown, tries > 1 ? `, after ${tries} tries` : "");
  return new SheafError(code, `Cannot read ${url}: ${why}.`, {
    data: { file: url },
    cause: thrown,
  });
}

function explain(thrown: unknown, times: string): [ErrorCode, string] {
  const code = systemCodeOf(thrown) ?? "";
  if (UNTRUSTED.test(code)) {
    const advice = "Set NODE_EXTRA_CA_CERTS to a PEM file with its CA certificate";
    return ["STORE_DENIED", `the server's certificate is not trusted (${code}). ${advice}`];
  }
  if (!(thrown instanceof Refusal)) {
    const advice = OTHER_PROTOCOL.test(code)
      ? "Check the port, and whether it takes https:// or http://"
      : `Check the URL, and that this machine reaches the server${proxyAdvice()}`;
    const why = `the server sent no complete response (${code || messageOf(thrown)})${times}`;
    return ["STORE_UNREACHABLE", `${why}. ${advice}`];
  }
  const { status, message, hadSecret, retryAfterMs = 0 } = thrown;
  if (retryAfterMs > 0) {
    const asked = `and asks to wait ${Math.ceil(retryAfterMs / 1000)} s (Retry-After)`;
    return ["STORE_UNREACHABLE", `${message}${times}, ${asked}. Try again then`];
  }
  if (isTransient(thrown)) return ["STORE_UNREACHABLE", `${message}${times}. Try again later`];
  if (status !== 401 && status !== 403) return ["INPUT_UNREADABLE", `${message}. Check the URL`];
  const advice = hadSecret
    ? "Check SHEAF_HTTP_TOKEN or SHEAF_HTTP_QUERY"
    : "The request had no token. Set SHEAF_HTTP_TOKEN, on a cluster for masters and workers. It " +
      "is not sent over http:// to another machine, after a redirect to another server, or to a " +
      "host that SHEAF_HTTP_HOSTS lacks";
  return ["STORE_DENIED", `${message}. ${advice}`];
}

function proxyAdvice({ env } = process): string {
  const hasProxy = env.HTTPS_PROXY || env.https_proxy || env.HTTP_PROXY || env.http_proxy;
  return hasProxy ? ". A proxy is used only with NODE_USE_ENV_PROXY=1" : "";
}

/** The error for an answer that no other try would change. */
export function unusable(url: string, why: string): SheafError {
  return new SheafError("INPUT_UNREADABLE", `Cannot read ${url}: ${why}.`, { data: { file: url } });
}

export function missing(url: string): SheafError {
  const advice = /[*{]/.test(url) ? "URLs do not support globs: name each file" : "Check the URL";
  const message = `Cannot find the input "${url}": the server has no such file. ${advice}.`;
  return new SheafError("INPUT_MISSING", message, { data: { file: url } });
}
