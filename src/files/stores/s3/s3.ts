/** S3 as a store. */

import { readFile } from "node:fs/promises";
import { UPLOAD_PIECE_BYTES } from "../../../base/limits.ts";
import type { Store } from "../store.ts";
import { S3Committer } from "./commit/s3-committer.ts";
import { partsToKeep } from "./commit/s3-inherited-parts.ts";
import { collectPages, removeFolder } from "./commit/s3-leftovers.ts";
import { S3OutputFile } from "./commit/s3-output-file.ts";
import { S3OutputLayout } from "./commit/s3-output-layout.ts";
import { uploadFile, uploadObject } from "./commit/s3-upload.ts";
import { findObjects } from "./find/find-objects.ts";
import { openObject } from "./s3-ranges.ts";
import { planningPolicy } from "./s3-settings.ts";
import { S3Store } from "./s3-store.ts";
import { parseS3Url, S3_URL } from "./s3-url.ts";

const planning = () => new S3Store({ role: "read", policy: planningPolicy() });

export const store: Store = {
  find: findObjects,
  async *list(folder) {
    const location = parseS3Url(`${folder}/`);
    for await (const page of planning().list(location)) {
      yield* page.map((found) => ({
        name: found.key.slice(location.key.length),
        facts: () => found,
      }));
    }
  },
  look: (url) => planning().head(parseS3Url(url)),
  open: openObject,
  realFolder: (folder) => folder.replace(S3_URL, "s3://"),
  writer: {
    async write(url, file) {
      if (file.bytes > UPLOAD_PIECE_BYTES) return await uploadObject(parseS3Url(url), file);
      await new S3Store({ role: "write" }).write(parseS3Url(url), await readFile(file.path));
    },
    async replace(url, staged) {
      const [writing, to] = [new S3Store({ role: "write" }), parseS3Url(url)];
      if (staged === undefined) await writing.write(to, Buffer.alloc(0));
      else await writing.uploads.copy(parseS3Url(staged.path), to, staged.bytes);
    },
    // Parts have the id of a run here. With a fixed one, two runs cannot both add a file.
    partitionStem: "part-00000-0000000000000000",
    async partsToKeep(table, files) {
      const [writing, layout] = [
        new S3Store({ role: "write" }),
        new S3OutputLayout(parseS3Url(table)),
      ];
      const objects = await collectPages(writing.list(layout.at("")));
      return await partsToKeep(writing, layout, objects, new Set(files));
    },
    removeFile: (url) => new S3Store({ role: "write" }).remove(parseS3Url(url)),
    remove: removeFolder,
    committer: (options) => new S3Committer(options),
    outputFile: (url, options) => new S3OutputFile(url, options),
    uploadPart: (url, file) => uploadFile(parseS3Url(url), file),
    place(url) {
      const { bucket, key } = parseS3Url(url);
      return { root: bucket, key };
    },
  },
};
