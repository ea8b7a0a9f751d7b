/**
 * Code that is loaded on demand. A job on one machine does not load the code of the cluster, such as
 * gRPC.
 */

import { isAscii } from "node:buffer";
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "@babel/parser";
import { traverseFast } from "@babel/types";
import { expect, test } from "vitest";
import { requireBuild } from "../docs/support/snippet-project.ts";

const ROOT = join(import.meta.dirname, "../..");

test("sheaf run loads neither gRPC nor src/cluster/rpc nor the code of other commands", () => {
  requireBuild();
  const folder = mkdtempSync(join(tmpdir(), "sheaf-lazy-"));
  try {
    const log = join(folder, "loaded.txt");
    // The main thread lists its files and its modules of Node at the end. A slot is terminated, so
    // it lists them with each answer.
    const lister = `const list = () => require("node:fs").appendFileSync(${JSON.stringify(log)},
        [...Object.keys(require.cache), ...process.moduleLoadList, ""].join("\\n"));
      process.on("exit", list);
      const { parentPort } = require("node:worker_threads");
      const post = parentPort?.postMessage.bind(parentPort);
      if (post) parentPort.postMessage = (message) => (list(), post(message));`;
    writeFileSync(join(folder, "lister.cjs"), lister);
    writeFileSync(join(folder, "in.txt"), "to be or not to be\n");
    const { status, stderr } = spawnSync(
      process.execPath,
      [
        ...["--require", join(folder, "lister.cjs"), join(ROOT, "bin/sheaf")],
        ...["run", join(ROOT, "examples/word-count.ts"), join(folder, "in.txt"), "-q"],
        ...["-o", join(folder, "out"), "--slots", "1"],
      ],
      { encoding: "utf8" },
    );
    expect(status, stderr).toBe(0);
    const loaded = readFileSync(log, "utf8").split("\n");
    const sources = loaded.flatMap(sourcesOf);
    expect(sources.some((path) => path.endsWith("src/local/run.ts"))).toBe(true);
    expect(sources.some((path) => path.endsWith("src/engine/slot/slot-thread.ts"))).toBe(true);
    expect(sources.filter((path) => /src\/cluster\/rpc\/|@grpc|protobuf/.test(path))).toEqual([]);
    const stores = sources.filter((path) =>
      /stores\/(?!disk\/)[\w-]+\/|htmlparser2|flechette|formats\/(xlsx\/(sheet|work)|arrow\/arrow-)/.test(
        path.replace(/.*src\//, ""),
      ),
    );
    expect(stores.filter((path) => !/\/(s3|hdfs)-url\.ts$/.test(path))).toEqual([]);
    expect(loaded).toContain("NativeModule zlib");
    // Each thread would need 5 ms to load Node's TLS.
    expect(loaded.filter((name) => /^NativeModule (tls|https?)$/.test(name))).toEqual([]);
    // Of other commands, only the definitions are loaded, and nothing of the pages.
    const others = /src\/cli\/(cluster|doctor|init|node)\/|src\/pages\//;
    expect(sources.filter((path) => others.test(path))).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("only the chunk that is never cached calls import(), which fails in cached code", () => {
  requireBuild();
  const chunks = join(ROOT, "dist/chunks");
  const callers = readdirSync(chunks).filter((name) => {
    if (!name.endsWith(".cjs")) return false;
    const tree = parse(readFileSync(join(chunks, name), "utf8"), { createImportExpressions: true });
    let calls = false;
    traverseFast(tree, (node) => {
      calls ||= node.type === "ImportExpression";
    });
    return calls;
  });
  expect(callers).toEqual(["launch.cjs"]);
});

test("the build has only ASCII, which V8 decodes at once", () => {
  requireBuild();
  const chunks = join(ROOT, "dist/chunks");
  const others = readdirSync(chunks).filter(
    (name) => name.endsWith(".cjs") && !isAscii(readFileSync(join(chunks, name))),
  );
  expect(others).toEqual([]);
});

/** The sources of a file of the build. A file that only re-exports others has no source map. */
function sourcesOf(path: string): string[] {
  if (!path.startsWith(join(ROOT, "dist"))) return [];
  const map = `${path}.map`;
  return existsSync(map) ? (JSON.parse(readFileSync(map, "utf8")) as SourceMap).sources : [];
}

interface SourceMap {
  readonly sources: string[];
}
