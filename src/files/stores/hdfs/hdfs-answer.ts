/**
 * Sends one HTTP request to a NameNode or a DataNode, and classifies the answer. It uses
 * `node:http`, because a DataNode sends "100 Continue" without being asked, and `fetch` treats that
 * as an error.
 */

import type { ClientRequest, IncomingMessage } from "node:http";
import { SheafError, systemCodeOf } from "../../../base/error.ts";
import { Stalled, type StallWatch } from "../../../base/stall-watch.ts";

/** The bytes of an upload. The next block may overwrite the previous block. */
export type Blocks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** How a request is sent. */
export interface Sending {
  readonly body?: Blocks | undefined;
  /** Whether the request gets a connection of its own, which the caller may close. */
  readonly isAlone?: boolean;
}

/**
 * The largest answer. A page of a listing has 1,000 entries, and the list of blocks of a 1 TB file
 * takes about 25 MB.
 */
const JSON_BYTES_MAX = 64 * 1024 * 1024;
const CONNECTION_CODES = new Set([
  ...["EAI_AGAIN", "ECONNABORTED", "ECONNREFUSED", "ECONNRESET", "EHOSTUNREACH", "ENETUNREACH"],
  ...["ENOTFOUND", "EPIPE", "ERR_STREAM_PREMATURE_CLOSE", "ERR_STREAM_DESTROYED", "ETIMEDOUT"],
]);
/**
 * Exceptions of Hadoop after which a retry may succeed. A node answers with a plain `IOException`
 * if it cannot reach another node.
 */
const TRANSIENT = /^(?:Retriable|SafeMode|BlockMissing|IO|EOF|Connect|Socket|\w+Timeout)Exception$/;

/** The answer is incomplete. */
export class BrokenAnswer extends Error {
  override readonly name = "BrokenAnswer";
}

/** The server is not WebHDFS. */
export class NotWebHdfs extends Error {
  override readonly name = "NotWebHdfs";
}

/** An error answer from a node. The message is the first line of Hadoop's message. */
export class HdfsRefusal extends Error {
  override readonly name = "HdfsRefusal";
  readonly status: number;
  /** The Java class, such as `FileNotFoundException`; empty if the answer names none. */
  readonly exception: string;

  constructor(status: number, exception: string, message: string) {
    super(message);
    this.status = status;
    this.exception = exception;
  }
}

/**
 * Sends a request, and returns the answer when its headers have arrived. `watch` aborts the request
 * and its answer if they stall.
 */
export async function exchange(
  method: string,
  url: URL,
  watch: StallWatch,
  { body, isAlone = false }: Sending = {},
): Promise<IncomingMessage> {
  const { request } = await (url.protocol === "https:"
    ? import("node:https")
    : import("node:http"));
  const headers = {
    // A cluster with CSRF protection requires this header, which a web page cannot send.
    "x-xsrf-header": "sheaf",
    ...(body !== undefined && { "content-type": "application/octet-stream" }),
  };
  watch.signal.throwIfAborted();
  const sent = request(url, {
    method,
    headers,
    signal: watch.signal,
    ...(isAlone && { agent: false }),
  });
  return await new Promise((resolve, reject) => {
    sent.on("error", reject).on("response", (answer) => {
      watch.progressed();
      // The caller sees errors of the body when it reads the body, which may be later. This
      // listener keeps an earlier error from becoming an uncaught exception.
      resolve(answer.on("error", () => undefined));
    });
    sendBody(sent, body ?? [], watch).catch((error: Error) => sent.destroy(error));
  });
}

async function sendBody(sent: ClientRequest, body: Blocks, watch: StallWatch): Promise<void> {
  let wake = (): void => undefined;
  sent.once("close", () => wake());
  for await (const block of body) {
    if (sent.destroyed) return;
    await new Promise<void>((resolve) => {
      wake = resolve;
      sent.write(block, () => resolve());
    });
    watch.progressed();
  }
  sent.end();
}

/**
 * Reads an answer in JSON; undefined if it has no body.
 *
 * @throws HdfsRefusal if the answer has an error status.
 */
export async function jsonOf(answer: IncomingMessage, watch: StallWatch): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    watch.progressed();
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > JSON_BYTES_MAX) throw new NotWebHdfs("its answer is too long");
  }
  const text = Buffer.concat(chunks).toString();
  const json = parsed(text);
  const status = answer.statusCode!;
  if (status >= 400) throw refusalOf(status, json, text);
  if (json === undefined && bytes > 0 && status < 300) {
    throw new NotWebHdfs("its answer is not JSON");
  }
  return json;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function refusalOf(status: number, json: unknown, text: string): Error {
  type Remote = { readonly RemoteException?: { exception?: unknown; message?: unknown } };
  const { exception, message } = (json as Remote | null | undefined)?.RemoteException ?? {};
  if (typeof exception === "string") {
    return new HdfsRefusal(status, exception, String(message ?? exception).replace(/\n.*/s, ""));
  }
  if (text.includes("Hadoop IPC port")) return new NotWebHdfs("that is the RPC port");
  if (status === 404) return new NotWebHdfs("it answers 404");
  // Hadoop's authentication filter answers with an HTML page.
  const [, title = ""] = /<title>(?:Error \d+ )?([^<]{1,300})/i.exec(text) ?? [];
  return new HdfsRefusal(status, "", `${status} ${title}`.trim());
}

/**
 * Returns the Java exception in a node's answer. `thrown` is the `HdfsRefusal`, or a `SheafError`
 * that it caused.
 */
export function exceptionOf(thrown: unknown): string | undefined {
  const error = thrown instanceof SheafError ? thrown.cause : thrown;
  return error instanceof HdfsRefusal ? error.exception : undefined;
}

/** Whether the file or folder does not exist. */
export function isAbsent(thrown: unknown): boolean {
  return exceptionOf(thrown) === "FileNotFoundException";
}

/** Whether a node gave no answer, or an incomplete one. */
export function isNoAnswer(thrown: unknown): boolean {
  if (thrown instanceof Stalled || thrown instanceof BrokenAnswer) return true;
  return CONNECTION_CODES.has(systemCodeOf(thrown) ?? "");
}

/**
 * Whether the NameNode is on standby. If the request had a token, only the text of the message
 * shows this.
 */
export function isStandby(thrown: unknown): boolean {
  if (!(thrown instanceof HdfsRefusal)) return false;
  return /StandbyException|ObserverRetry|in state standby/.test(thrown.exception + thrown.message);
}

/** Whether another try may help. */
export function isTransient(thrown: unknown): boolean {
  if (!(thrown instanceof HdfsRefusal)) return isNoAnswer(thrown);
  const { exception, status } = thrown;
  return isStandby(thrown) || TRANSIENT.test(exception) || status === 429 || status >= 500;
}
