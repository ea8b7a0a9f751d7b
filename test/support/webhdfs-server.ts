/**
 * The part of WebHDFS that Sheaf uses, on a folder of this machine: one server that is both the
 * NameNode and the DataNode. `npm run test:spark` runs the same tests on a real HDFS.
 */

import { once } from "node:events";
import fs from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

const EXCEPTIONS: Record<string, string> = {
  ENOENT: "FileNotFoundException",
  ENOTDIR: "FileNotFoundException",
  EEXIST: "FileAlreadyExistsException",
  ENOTEMPTY: "PathIsNotEmptyDirectoryException",
};

export class WebHdfsServer {
  readonly #root = fs.mkdtempSync(join(tmpdir(), "sheaf-webhdfs-"));
  readonly #server = createServer((request, response) => void this.#answer(request, response));

  static async start(): Promise<WebHdfsServer> {
    const server = new WebHdfsServer();
    await once(server.#server.listen(0, "127.0.0.1"), "listening");
    return server;
  }

  get url(): string {
    return `webhdfs://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), "close");
    fs.rmSync(this.#root, { recursive: true });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url!, `http://${request.headers.host}`);
    const query = Object.fromEntries(url.searchParams);
    if ((query.op === "OPEN" || query.op === "CREATE") && query.datanode === undefined) {
      return void response.writeHead(307, { location: `${url}&datanode=1` }).end();
    }
    const path = join(this.#root, decodeURIComponent(url.pathname).replace("/webhdfs/v1", ""));
    try {
      const answer = this.#perform(path, query, await buffer(request)) ?? {};
      response.end(Buffer.isBuffer(answer) ? answer : JSON.stringify(answer));
    } catch (error) {
      const { code = "", message } = error as NodeJS.ErrnoException;
      const exception = EXCEPTIONS[code] ?? "IllegalArgumentException";
      response.statusCode = exception === "FileNotFoundException" ? 404 : 403;
      response.end(JSON.stringify({ RemoteException: { exception, message } }));
    }
  }

  #perform(path: string, query: Record<string, string>, body: Buffer): unknown {
    switch (query.op) {
      case "GETFILESTATUS":
        return { FileStatus: statusOf(path, "") };
      case "LISTSTATUS_BATCH": {
        const names = fs.readdirSync(path).filter((name) => name > (query.startafter ?? ""));
        const FileStatus = names.sort().map((name) => statusOf(path, name));
        const partialListing = { FileStatuses: { FileStatus } };
        return { DirectoryListing: { partialListing, remainingEntries: 0 } };
      }
      case "OPEN": {
        const start = Number(query.offset ?? 0);
        return fs.readFileSync(path).subarray(start, start + Number(query.length));
      }
      case "CREATE":
        return fs.writeFileSync(path, body, { flag: "wx" });
      case "MKDIRS":
        return void fs.mkdirSync(path, { recursive: true });
      case "SETPERMISSION":
        return void fs.statSync(path);
      case "RENAME": {
        const target = join(this.#root, query.destination!);
        if (query.renameoptions === "NONE" && fs.existsSync(target)) {
          throw Object.assign(new Error("it exists"), { code: "EEXIST" });
        }
        return fs.renameSync(path, target);
      }
      case "DELETE":
        if (query.recursive === "false" && fs.existsSync(path)) return fs.rmdirSync(path);
        return fs.rmSync(path, { recursive: true, force: true });
      default:
        throw new Error(`${query.op} is not supported`);
    }
  }
}

function statusOf(folder: string, pathSuffix: string): object {
  const stats = fs.statSync(join(folder, pathSuffix));
  const type = stats.isDirectory() ? "DIRECTORY" : "FILE";
  const { size: length, mtimeMs: modificationTime, ino: fileId } = stats;
  return { pathSuffix, type, length, modificationTime, fileId, permission: "755" };
}
