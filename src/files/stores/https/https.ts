/**
 * Web servers as a store, over HTTPS or HTTP. It is only read, and has no folders and no globs: a
 * URL names one file. A server that answers requests for ranges is read like S3, with splits. From
 * any other server, one task reads the whole file.
 */

import { compressionOf } from "../../../api/input.ts";
import { ObjectSource } from "../../read/remote/object-source.ts";
import type { Store } from "../store.ts";
import { checkWebUrl, nameOf, webEnvironment } from "./https-access.ts";
import { missing } from "./https-error.ts";
import { fetchRange } from "./https-ranges.ts";
import { fetchFromCopy } from "./local-copy.ts";
import { look } from "./look.ts";
import { fetchFromSnapshot, hasSnapshot } from "./snapshot.ts";
import { versionOf } from "./version.ts";
import { WholeSource } from "./whole-source.ts";

export const store: Store = {
  async find(pattern, { first: index }) {
    const url = checkWebUrl(pattern);
    const facts = await look(url.href);
    if (facts === undefined) throw missing(pattern);
    const name = nameOf(url);
    const file = { path: url.href, name, index, compression: compressionOf(name), ...facts };
    const cut = versionOf(file).hasRanges ? {} : { isPlain: false };
    return { folder: new URL(".", url).href, files: [{ ...file, ...cut }] };
  },
  async *list() {},
  look,
  open(file, start, end) {
    if (hasSnapshot(file)) return new ObjectSource(file, start, end, fetchFromSnapshot);
    if (versionOf(file).hasRanges) return new ObjectSource(file, start, end, fetchRange);
    return start === 0 ? new WholeSource(file) : new ObjectSource(file, start, end, fetchFromCopy);
  },
  // `Last-Modified` has only whole seconds.
  tellsVersion: (file) => (versionOf(file).etag ?? versionOf(file).crc32) !== undefined,
  check: checkWebUrl,
  environment: webEnvironment,
};
