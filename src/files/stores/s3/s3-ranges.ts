/** Fetches ranges of objects on S3. Each request has the condition that the object is unchanged. */

import { finished } from "node:stream/promises";
import type { InputFile } from "../../../api/input.ts";
import { type StallWatch, watched } from "../../../base/stall-watch.ts";
import { changed, vanished } from "../../input-error.ts";
import type { OpenSource } from "../../read/byte-source.ts";
import { ObjectSource } from "../../read/remote/object-source.ts";
import type { FetchRange, MissingRange } from "../../read/remote/remote-ranges.ts";
import { isSameEtag } from "./etag.ts";
import { BrokenAnswer, httpStatusOf, isAbsent, isConditionFailed } from "./s3-answer.ts";
import { s3Library } from "./s3-client.ts";
import { s3Error } from "./s3-error.ts";
import { s3Settings } from "./s3-settings.ts";
import { type ObjectBody, S3Store } from "./s3-store.ts";
import { parseS3Url } from "./s3-url.ts";

export const openObject: OpenSource = (file, start, end) =>
  new ObjectSource(file, start, end, s3Ranges(new S3Store({ role: "read" })));

export function s3Ranges(store: S3Store): FetchRange {
  return async (range, signal) => {
    let tries = 0;
    try {
      await store.retry(async () => {
        tries++;
        await watched(s3Settings().stallMs, signal, (watch) => receive(store, range, watch));
      });
    } catch (thrown) {
      signal.throwIfAborted();
      throw await failureOf(store, range.file, thrown, tries);
    }
  };
}

/** Sends one request, for the bytes that were not received yet. */
async function receive(store: S3Store, range: MissingRange, watch: StallWatch): Promise<void> {
  const { file, start, end } = range;
  const answer = await store.open(parseS3Url(file.path), file.etag!, [start, end], watch.signal);
  const { body } = answer;
  try {
    watch.signal.addEventListener("abort", () => body.destroy(), { once: true });
    watch.signal.throwIfAborted();
    checkAnswer(answer, range);
    // An iterator would take twice the time of these listeners. Memory is bounded by the size of
    // the piece.
    body.on("data", (chunk: Buffer) => {
      watch.progressed();
      if (range.keep(chunk)) return;
      body.destroy(new BrokenAnswer("the endpoint sent more than was asked for"));
    });
    await finished(body);
    watch.signal.throwIfAborted();
    if (range.start < end) throw new BrokenAnswer("the object ended too early");
  } catch (thrown) {
    body.destroy();
    throw thrown;
  }
}

/** Checks the answer, because some endpoints ignore `If-Match` or ranges. */
function checkAnswer({ etag, range }: ObjectBody, { file, start, end }: MissingRange): void {
  if (etag !== undefined && file.etag !== "" && !isSameEtag(etag, file.etag!))
    throw changed(file, file.sizeBytes);
  if (range === undefined && start === 0 && end === file.sizeBytes) return;
  const [, first, total] = /^bytes (\d+)-\d+\/(\d+|\*)$/.exec(range ?? "") ?? [];
  if (first !== String(start)) {
    throw new Error("the endpoint does not support range requests");
  }
  if (total !== "*" && total !== String(file.sizeBytes)) throw changed(file, Number(total));
}

async function failureOf(
  store: S3Store,
  file: InputFile,
  thrown: unknown,
  tries: number,
): Promise<unknown> {
  if (isConditionFailed(thrown)) {
    // Some endpoints also give this answer if the object was deleted.
    const look = store.head(parseS3Url(file.path)).catch(() => null);
    return (await look) === undefined ? vanished(file) : changed(file, file.sizeBytes);
  }
  if (httpStatusOf(thrown) === 416) return changed(file, file.sizeBytes);
  if (isAbsent(thrown)) return vanished(file);
  const { endpoint } = await s3Library();
  return s3Error({ action: `read ${file.path}`, role: "read", endpoint, tries }, thrown);
}
