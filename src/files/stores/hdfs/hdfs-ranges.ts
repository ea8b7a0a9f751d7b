/**
 * Fetches ranges of files on HDFS. WebHDFS has no conditional reads. So after the DataNode has
 * opened the file, and before any byte is kept, the NameNode is asked whether it is still the same
 * file.
 */

import { finished } from "node:stream/promises";
import type { InputFile } from "../../../api/input.ts";
import { changed, vanished } from "../../input-error.ts";
import type { OpenSource } from "../../read/byte-source.ts";
import { ObjectSource } from "../../read/remote/object-source.ts";
import type { MissingRange } from "../../read/remote/remote-ranges.ts";
import { BrokenAnswer, HdfsRefusal, isAbsent } from "./hdfs-answer.ts";
import { type HdfsEntry, HdfsStore } from "./hdfs-store.ts";
import { parseHdfsUrl } from "./hdfs-url.ts";

export const openHdfsFile: OpenSource = (file, start, end) =>
  new ObjectSource(file, start, end, fetchHdfsRange);

/** See `FetchRange`. */
async function fetchHdfsRange(range: MissingRange, signal: AbortSignal): Promise<void> {
  const { file } = range;
  const location = parseHdfsUrl(file.path);
  const { path } = location;
  const store = new HdfsStore(location, { role: "read", signal });
  const check = async () => requirePlanned(file, await store.statusOnce(path));
  await store.requests.retry(`read ${file.path}`, async () => {
    if (range.start === range.end) return;
    const params = { offset: range.start, length: range.end - range.start };
    try {
      const operation = { method: "GET", op: "OPEN", path, params } as const;
      await store.requests.transfer(operation, async (body, watch) => {
        await check();
        body.on("data", (chunk: Buffer) => {
          watch.progressed();
          if (!range.keep(chunk)) body.destroy(new BrokenAnswer("it sent more than was asked for"));
        });
        await finished(body);
        if (range.start < range.end) throw new BrokenAnswer("the file ended too early");
      });
    } catch (thrown) {
      if (isAbsent(thrown)) throw vanished(file);
      // A file that has become shorter gives the same errors as a broken node.
      if (thrown instanceof HdfsRefusal) await check();
      throw thrown;
    }
  });
}

/**
 * Throws if the file has changed since planning. Growth alone is allowed: a file that is open for
 * writing grows without a new modification time, and its planned bytes do not change.
 */
function requirePlanned(file: InputFile, now: HdfsEntry | undefined): void {
  if (now === undefined) throw vanished(file);
  // The run's own intermediate files have no etag: they are written once, and never planned.
  if (file.etag === "") return;
  if (String(now.id) !== file.etag) throw changed(file, now.sizeBytes, "replaced");
  if (now.modifiedMs !== file.modifiedMs || now.sizeBytes < file.sizeBytes) {
    throw changed(file, now.sizeBytes);
  }
}
