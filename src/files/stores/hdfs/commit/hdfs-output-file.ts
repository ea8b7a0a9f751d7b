/**
 * An output that is one file on HDFS. The machine that commits the output reads the parts and
 * writes them to a file in the staging folder, without a copy on its disk. It then renames that
 * file to the output.
 */

import { posix } from "node:path";
import { crc32 } from "node:zlib";
import type { JoinedFile } from "../../../../api/results/manifest.ts";
import { assert } from "../../../../base/assert.ts";
import { crc32Text } from "../../../../base/bytes/checksum.ts";
import { SheafError } from "../../../../base/error.ts";
import {
  fileAppeared,
  fileExists,
  type JoinParts,
  type OutputFile,
  type OutputFileOptions,
  PRIVATE_NAME,
  type StoredPart,
} from "../../../commit/one-file/output-file.ts";
import { hasChecksum } from "../../../commit/own-object.ts";
import { openHdfsFile } from "../hdfs-ranges.ts";
import { HdfsStore } from "../hdfs-store.ts";
import { type HdfsLocation, parseHdfsUrl } from "../hdfs-url.ts";
import { inputWithin } from "./hdfs-output-check.ts";
import { stagingGone } from "./hdfs-upload.ts";

export class HdfsOutputFile implements OutputFile {
  readonly output: string;
  readonly #location: HdfsLocation;
  readonly #store: HdfsStore;
  readonly #overwrite: boolean;
  readonly #join: JoinParts;
  #joined: string | undefined;

  constructor(url: string, options: OutputFileOptions) {
    this.#location = parseHdfsUrl(url);
    this.#store = new HdfsStore(this.#location, { role: "write" });
    this.output = this.#store.url(this.#location.path);
    this.#overwrite = options.overwrite;
    this.#join = options.join;
  }

  async check(inputs: readonly string[]): Promise<void> {
    const { path } = this.#location;
    const store = new HdfsStore(this.#location, { role: "write", failsFast: true });
    const found = await store.status(path);
    if (found === undefined) return;
    const usage = (why: string) =>
      new SheafError("USAGE", `Cannot write to ${this.output}: ${why}. Choose another name.`);
    if (found.isFolder) throw usage("there is a folder with this name");
    if ((await inputWithin(store, path, inputs)) !== undefined) {
      throw usage("it is an input of the job");
    }
    if (!this.#overwrite) throw fileExists(this.output);
  }

  /** `folder` is a path on HDFS. */
  async join(parts: readonly StoredPart[], folder: string): Promise<JoinedFile> {
    const join = this.#join;
    let [bytes, crc] = [0, 0];
    const { path } = await this.#store.upload(`${folder}/${PRIVATE_NAME}`, async function* () {
      [bytes, crc] = [0, 0];
      for await (const block of join(parts)) {
        [bytes, crc] = [bytes + block.length, crc32(block, crc)];
        yield block;
      }
    });
    this.#joined = path;
    return { name: posix.basename(this.#location.path), bytes, crc32: crc32Text(crc) };
  }

  async place(file: JoinedFile): Promise<void> {
    assert(this.#joined !== undefined, "a file is joined before it is put in place");
    const { path } = this.#location;
    const old = await this.#store.status(path);
    if (old?.isFolder === true) throw fileAppeared(this.output);
    if (old !== undefined) await this.#store.setPermission(this.#joined, old.permission);
    const outcome = await this.#store.rename(this.#joined, path, this.#overwrite);
    if (outcome === "done" || (await this.isPlaced(file))) return;
    throw outcome === "taken" ? fileAppeared(this.output) : stagingGone(this.output);
  }

  async isPlaced(file: JoinedFile): Promise<boolean> {
    const found = await this.#store.status(this.#location.path);
    if (found?.sizeBytes !== file.bytes || found.isFolder) return false;
    return await hasChecksum(this.output, file, openHdfsFile);
  }
}
