/** Fetches ranges of a file on a web server. Each answer is compared with the planned version. */

import type { StallWatch } from "../../../base/stall-watch.ts";
import { changed, vanished } from "../../input-error.ts";
import type { MissingRange } from "../../read/remote/remote-ranges.ts";
import { isAbsent, Refusal } from "./https-error.ts";
import { withTries } from "./https-request.ts";
import { getPlanned } from "./mirrors.ts";
import { encodingOf, extentOf, isIdentified } from "./version.ts";

/** See `FetchRange`. */
export async function fetchRange(range: MissingRange, signal: AbortSignal): Promise<void> {
  const { file } = range;
  // A server may send less than was asked for. Each round receives at least one byte.
  while (range.start < range.end) {
    await withTries(file.path, signal, (watch) =>
      receive(range, watch).catch((thrown: unknown) => {
        if (thrown instanceof Refusal && thrown.status === 416) throw changed(file, file.sizeBytes);
        if (isAbsent(thrown)) throw vanished(file);
        throw thrown;
      }),
    );
  }
}

/** Sends one request, for the bytes that were not received yet. */
async function receive(range: MissingRange, watch: StallWatch): Promise<void> {
  const { file, start, end } = range;
  const answer = await getPlanned(file, watch, [start, end]);
  try {
    // A cache that lacks the file may send all of it.
    let at = extentOf(answer).start;
    if (!(at <= start) || encodingOf(answer) !== undefined) {
      throw new Error("it returned the wrong byte range");
    }
    if (!isIdentified(answer))
      throw new Error("it returned neither the file's size nor its version");
    for await (const chunk of answer as AsyncIterable<Buffer>) {
      watch.progressed();
      const wanted = chunk.subarray(range.start - at, end - at);
      if (wanted.length > 0) range.keep(wanted);
      at += chunk.length;
      if (at > end) return;
    }
    if (range.start === start) throw new Error("it ended too early");
  } finally {
    // This keeps the connection of an answer that was read to its end.
    answer.destroy();
  }
}
