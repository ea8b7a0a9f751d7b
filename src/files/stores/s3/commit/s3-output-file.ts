/**
 * An output that is one object on S3. The parts are joined on the machine that commits the output,
 * and uploaded from there.
 */

import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { JoinedFile } from "../../../../api/results/manifest.ts";
import { usage } from "../../../../base/error.ts";
import {
  fileAppeared,
  fileExists,
  type JoinParts,
  type OutputFile,
  type OutputFileOptions,
  PRIVATE_NAME,
  type StoredPart,
  writeJoined,
} from "../../../commit/one-file/output-file.ts";
import { hasChecksum } from "../../../commit/own-object.ts";
import { openObject } from "../s3-ranges.ts";
import { planningPolicy } from "../s3-settings.ts";
import { S3Store } from "../s3-store.ts";
import { parseS3Url, type S3Location, s3Url } from "../s3-url.ts";
import { uploadObject } from "./s3-upload.ts";

export class S3OutputFile implements OutputFile {
  readonly output: string;
  readonly #location: S3Location;
  readonly #overwrite: boolean;
  readonly #join: JoinParts;

  constructor(url: string, options: OutputFileOptions) {
    this.#location = parseS3Url(url);
    this.output = s3Url(this.#location);
    this.#overwrite = options.overwrite;
    this.#join = options.join;
  }

  async check(inputs: readonly string[]): Promise<void> {
    if (inputs.includes(this.output)) {
      throw usage(
        `Cannot write to ${this.output}: it is an input of the job. Choose another name.`,
      );
    }
    const store = new S3Store({ role: "write", policy: planningPolicy() });
    if (this.#overwrite || (await store.head(this.#location)) === undefined) return;
    throw fileExists(this.output);
  }

  async join(parts: readonly StoredPart[], folder: string): Promise<JoinedFile> {
    const facts = await writeJoined(join(folder, PRIVATE_NAME), this.#join, parts);
    return { name: this.#location.key.slice(this.#location.key.lastIndexOf("/") + 1), ...facts };
  }

  async place(file: JoinedFile, folder: string): Promise<void> {
    const path = join(folder, PRIVATE_NAME);
    const store = new S3Store({ role: "write" });
    try {
      if (!this.#overwrite && (await store.head(this.#location)) !== undefined) {
        if (await this.isPlaced(file)) return;
        throw fileAppeared(this.output);
      }
      await uploadObject(this.#location, { path, bytes: file.bytes, onAlive: () => {} });
    } finally {
      await rm(path, { force: true });
    }
  }

  async isPlaced(file: JoinedFile): Promise<boolean> {
    const found = await new S3Store({ role: "write" }).head(this.#location);
    return found?.sizeBytes === file.bytes && (await hasChecksum(this.output, file, openObject));
  }
}
