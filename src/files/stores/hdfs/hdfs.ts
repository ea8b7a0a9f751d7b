/** HDFS as a store. */

import type { FileFacts, Store } from "../store.ts";
import { locateBlocks } from "./block-places.ts";
import { HdfsCommitter, removeFolder } from "./commit/hdfs-committer.ts";
import { HdfsOutputFile } from "./commit/hdfs-output-file.ts";
import { replaceHdfsFile, uploadHdfsPart, uploadHdfsRun } from "./commit/hdfs-upload.ts";
import { findHdfsFiles } from "./find-hdfs-files.ts";
import { openHdfsFile } from "./hdfs-ranges.ts";
import { hdfsEnvironment, hdfsSettings } from "./hdfs-settings.ts";
import { type HdfsEntry, HdfsStore } from "./hdfs-store.ts";
import { parseHdfsUrl } from "./hdfs-url.ts";

const PLANNING = { role: "read", failsFast: true } as const;

export const store: Store = {
  find: findHdfsFiles,
  async *list(folder) {
    const location = parseHdfsUrl(folder);
    for await (const page of new HdfsStore(location, PLANNING).list(location.path)) {
      yield* page.map((entry) => ({ name: entry.name, facts: () => factsOf(entry) }));
    }
  },
  async look(url) {
    const location = parseHdfsUrl(url);
    const entry = await new HdfsStore(location, PLANNING).status(location.path);
    return entry?.isFolder === false ? factsOf(entry) : undefined;
  },
  open: openHdfsFile,
  environment: hdfsEnvironment,
  locate: locateBlocks,
  writer: {
    write: uploadHdfsRun,
    async makePrivateFolder(url) {
      const location = parseHdfsUrl(url);
      const store = new HdfsStore(location, { role: "write" });
      await store.makeFolder(location.path);
      await store.setPermission(location.path, "700");
    },
    replace: replaceHdfsFile,
    async claim(url) {
      const location = parseHdfsUrl(url);
      const store = new HdfsStore(location, { role: "write" });
      const { path } = await store.upload(location.path, () => []);
      if ((await store.rename(path, location.path)) === "done") return true;
      await store.remove(path);
      return false;
    },
    removeFile(url) {
      const location = parseHdfsUrl(url);
      return new HdfsStore(location, { role: "write" }).remove(location.path);
    },
    remove: removeFolder,
    committer: (options) => new HdfsCommitter(options),
    outputFile: (url, options) => new HdfsOutputFile(url, options),
    uploadPart: uploadHdfsPart,
    place(url) {
      const location = parseHdfsUrl(url);
      return { root: hdfsSettings(location).nameNodes.join(), key: location.path.slice(1) };
    },
  },
};

function factsOf({ sizeBytes, modifiedMs, id }: HdfsEntry): FileFacts {
  return { sizeBytes, modifiedMs, etag: String(id) };
}
