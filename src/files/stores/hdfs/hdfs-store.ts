/**
 * The operations of HDFS that Sheaf uses. Paths are absolute, without the scheme and the NameNode.
 *
 * What always holds: if the answer to a change is lost, it is safe to send the request again.
 */

import { randomBytes } from "node:crypto";
import { posix } from "node:path";
import { SheafError } from "../../../base/error.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import {
  type Blocks,
  BrokenAnswer,
  exceptionOf,
  HdfsRefusal,
  isAbsent,
  NotWebHdfs,
} from "./hdfs-answer.ts";
import { type HdfsRequestOptions, HdfsRequests, type Operation } from "./hdfs-requests.ts";
import { type HdfsCluster, hdfsUrl } from "./hdfs-url.ts";

/** A file or a folder. */
export interface HdfsEntry {
  readonly name: string;
  readonly isFolder: boolean;
  readonly sizeBytes: number;
  readonly modifiedMs: number;
  /** The number of its inode. A rename does not change it, and no other file ever gets it. */
  readonly id: number;
  /** In octal. */
  readonly permission: string;
}

/** A block of a file, and the DataNodes that store it. */
export interface HdfsBlock {
  readonly start: number;
  readonly end: number;
  readonly nodes: readonly { readonly host: string; readonly rack: string }[];
}

/** A file that was written under a name that nobody else uses. */
export interface PrivateFile {
  /** The random id in the file's name; see `privatePath`. */
  readonly uploadId: string;
  readonly path: string;
}

interface FileStatus {
  readonly pathSuffix: string;
  readonly type: string;
  readonly length: number;
  readonly modificationTime: number;
  readonly fileId?: number;
  readonly permission: string;
}

interface DirectoryListing {
  readonly partialListing: { readonly FileStatuses: { readonly FileStatus: FileStatus[] } };
  readonly remainingEntries: number;
}

interface LocatedBlock {
  readonly startOffset: number;
  readonly block: { readonly numBytes: number };
  readonly locations: readonly { readonly hostName: string; readonly networkLocation: string }[];
}

export class HdfsStore {
  readonly requests: HdfsRequests;

  constructor(cluster: HdfsCluster, options: HdfsRequestOptions) {
    this.requests = new HdfsRequests(cluster, options);
  }

  /** The URL of a path, with the name of the default file system if the user left it out. */
  url(path: string): string {
    return hdfsUrl(this.requests.settings.cluster, path);
  }

  /** Undefined if it does not exist. */
  async status(path: string): Promise<HdfsEntry | undefined> {
    return await this.requests.retry(`read ${this.url(path)}`, () => this.statusOnce(path));
  }

  /** One try of `status`, for a caller that retries. */
  async statusOnce(path: string): Promise<HdfsEntry | undefined> {
    const asking = this.#get<FileStatus>("GETFILESTATUS", path, "FileStatus");
    const found = await asking.catch(unlessAbsent);
    return found && { ...entryOf(found), name: posix.basename(path) };
  }

  /**
   * Lists a folder page by page, starting after the name `after`. A missing folder has no pages.
   */
  async *list(path: string, after = ""): AsyncGenerator<HdfsEntry[]> {
    for (let from: string | undefined = after; from !== undefined;) {
      const params: Operation["params"] = from === "" ? {} : { startafter: from };
      const page: DirectoryListing | undefined = await this.requests.retry(
        `list ${this.url(path)}`,
        () =>
          this.#get<DirectoryListing>("LISTSTATUS_BATCH", path, "DirectoryListing", params).catch(
            unlessAbsent,
          ),
      );
      if (page === undefined) return;
      const entries = page.partialListing.FileStatuses.FileStatus.map(entryOf);
      yield entries;
      from = page.remainingEntries > 0 ? entries.at(-1)?.name : undefined;
    }
  }

  /** All entries of a folder. HDFS allows a million by default. */
  async entries(path: string): Promise<HdfsEntry[]> {
    const entries: HdfsEntry[] = [];
    for await (const page of this.list(path)) entries.push(...page);
    return entries;
  }

  /** The blocks of a file, in order. */
  async blocks(path: string): Promise<HdfsBlock[]> {
    // GETFILEBLOCKLOCATIONS is the documented operation, but older Hadoop versions lack it.
    const { locatedBlocks } = await this.requests.retry(`locate ${this.url(path)}`, () =>
      this.#get<{ locatedBlocks: LocatedBlock[] }>("GET_BLOCK_LOCATIONS", path, "LocatedBlocks"),
    );
    return locatedBlocks.map(({ startOffset: start, block, locations }) => ({
      start,
      end: start + block.numBytes,
      nodes: locations.map(({ hostName: host, networkLocation: rack }) => ({ host, rack })),
    }));
  }

  /** Reads a small file; undefined if it does not exist. */
  async read(path: string, bytesMax: number): Promise<Buffer | undefined> {
    const action = `read ${this.url(path)}`;
    const operation = {
      method: "GET",
      op: "OPEN",
      path,
      params: { length: bytesMax + 1 },
    } as const;
    const reading = this.requests.retry(action, async () => {
      const chunks: Buffer[] = [];
      let bytes = 0;
      await this.requests.transfer(operation, async (answer, watch) => {
        for await (const chunk of answer as AsyncIterable<Buffer>) {
          watch.progressed();
          chunks.push(chunk);
          bytes += chunk.length;
          if (bytes <= bytesMax) continue;
          const why = `it has more than ${sizeInWords(bytesMax)}. Remove it`;
          throw new SheafError("OUTPUT_FAILED", `Cannot ${action}: ${why}.`);
        }
      });
      return Buffer.concat(chunks);
    });
    return await reading.catch(unlessAbsent);
  }

  /**
   * Writes a file whose name is `stem` and a random id, in a folder that exists. Each try uses a
   * new name, because a DataNode that has stalled may still write later. `body` is called for each
   * try.
   */
  async upload(stem: string, body: () => Blocks): Promise<PrivateFile> {
    const params = { createparent: false, ...this.#permissions(0o666) };
    return await this.requests.retry(`write ${this.url(stem)}`, async () => {
      const uploadId = randomBytes(8).toString("hex");
      const path = privatePath(stem, uploadId);
      let bytes = 0;
      const counted = async function* () {
        for await (const block of body()) {
          bytes += block.length;
          yield block;
        }
      };
      const operation = { method: "PUT", op: "CREATE", path, params } as const;
      await this.requests.transfer(operation, async () => undefined, counted);
      if ((await this.statusOnce(path))?.sizeBytes === bytes) return { uploadId, path };
      throw new BrokenAnswer("the file lacks bytes that were sent");
    });
  }

  /** Makes a folder and its missing parents. */
  async makeFolder(path: string): Promise<void> {
    const params = this.#permissions(0o777);
    await this.#change(`make the folder ${this.url(path)}`, { op: "MKDIRS", path, params });
  }

  async setPermission(path: string, permission: string): Promise<void> {
    const operation = { op: "SETPERMISSION", path, params: { permission } };
    await this.#change(`set the permissions of ${this.url(path)}`, operation);
  }

  /**
   * Renames atomically. Returns "missing" if the source or the folder of the target does not exist,
   * and "taken" if the target exists. With `replaces`, an existing file is replaced.
   */
  async rename(from: string, to: string, replaces = false): Promise<"done" | "missing" | "taken"> {
    const source = await this.status(from);
    if (source === undefined) return "missing";
    // Without `renameoptions`, HDFS would move the source into a folder that exists at the target.
    const params = { destination: to, renameoptions: replaces ? "OVERWRITE" : "NONE" };
    try {
      const action = `rename ${this.url(from)} to ${to}`;
      await this.#change(action, { op: "RENAME", path: from, params });
      return "done";
    } catch (error) {
      const isTaken = exceptionOf(error) === "FileAlreadyExistsException";
      if (!isTaken && !isAbsent(error)) throw error;
      // An earlier try may have succeeded.
      if ((await this.status(to))?.id === source.id) return "done";
      return isTaken ? "taken" : "missing";
    }
  }

  /** Removes a file, or a folder with its contents, if it exists. */
  async remove(path: string): Promise<void> {
    await this.#delete(path, true);
  }

  /** Removes a folder if it is empty. Returns false if it is not. */
  async removeIfEmpty(path: string): Promise<boolean> {
    try {
      await this.#delete(path, false);
      return true;
    } catch (error) {
      if (exceptionOf(error) === "PathIsNotEmptyDirectoryException") return false;
      throw error;
    }
  }

  async #delete(path: string, recursive: boolean): Promise<void> {
    const operation = { method: "DELETE", op: "DELETE", path, params: { recursive } } as const;
    await this.requests.retry(`remove ${this.url(path)}`, () => this.requests.ask(operation));
  }

  async #change(action: string, operation: Omit<Operation, "method">): Promise<void> {
    await this.requests.retry(action, async () => {
      type Answer = { readonly boolean?: boolean } | undefined;
      const answer = await this.requests.ask<Answer>({ method: "PUT", ...operation });
      if (answer?.boolean === false) throw new HdfsRefusal(200, "", "HDFS refused it");
    });
  }

  async #get<T>(op: string, path: string, field: string, params: Operation["params"] = {}) {
    type Answer = Readonly<Record<string, T | undefined>> | undefined;
    const found = (await this.requests.ask<Answer>({ method: "GET", op, path, params }))?.[field];
    if (found === undefined || found === null) throw new NotWebHdfs(`it sends no ${field}`);
    return found;
  }

  /**
   * WebHDFS applies no umask itself. If the folder has a default ACL, HDFS uses the unmasked
   * permission.
   */
  #permissions(all: number): Record<string, string> {
    const permission = (all & ~this.requests.settings.umask).toString(8);
    return { permission, unmaskedpermission: all.toString(8) };
  }
}

/** The path of a file that `upload` has written. */
export function privatePath(stem: string, uploadId: string): string {
  return `${stem}.${uploadId}`;
}

function entryOf(status: FileStatus): HdfsEntry {
  const { pathSuffix: name, length: sizeBytes, modificationTime: modifiedMs, permission } = status;
  const isFolder = status.type === "DIRECTORY";
  return { name, isFolder, sizeBytes, modifiedMs, id: status.fileId ?? 0, permission };
}

function unlessAbsent(thrown: unknown): undefined {
  if (isAbsent(thrown)) return undefined;
  throw thrown;
}
