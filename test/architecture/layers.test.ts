/**
 * Checks the layers of the source: a file imports only from its own layer and from lower ones,
 * imports never form a circle, and the pure layers use no clock, randomness or I/O.
 */

import { readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { describe, expect, it } from "vitest";

const SOURCE = join(import.meta.dirname, "../../src");

/** From the bottom to the top. A file of a layer may import its own layer and those before it. */
const LAYERS = [
  ...["base", "kernels", "types", "api", "files", "formats"],
  ...[
    "shuffle",
    "task",
    "query/expressions",
    "query/aggregates",
    "query/logical",
    "query/rules",
    "query/physical",
    "query/operators",
    "stream",
    "bundle",
    "cache",
    "live",
    "slot",
    "scheduler",
    "plan",
  ].map((name) => `engine/${name}`),
  ...["history", "local", "spark"],
  ...[
    "consensus/raft",
    "consensus/log",
    "rpc",
    "consensus/replica",
    "master",
    "worker",
    "client",
  ].map((name) => `cluster/${name}`),
  ...["pages", "cli"],
];
/** Generated code, which only `rpc` imports. */
const GENERATED = "cluster/rpc/generated/";
/** Files above all layers except the command line. */
const PUBLIC = ["index.ts", "run.ts", "testing.ts"];
/** Layers that take events and return effects: no clock, no randomness, no I/O. */
const PURE = [
  "types",
  "engine/query/aggregates",
  "engine/query/logical",
  "engine/query/rules",
  "engine/query/physical",
  "engine/scheduler",
  "cluster/consensus/raft",
];

interface Import {
  readonly from: string;
  readonly to: string;
}

function sourceFiles(): string[] {
  return readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.tsx?$/.test(name) && !name.endsWith(".test.ts"))
    .sort();
}

function importsOf(file: string): string[] {
  const text = readFileSync(join(SOURCE, file), "utf8");
  const statements = text.matchAll(
    /^(?:import|export)\s(?:[^;]*?from\s+)?"([^"]+)"|import\("([^"]+)"\)/gm,
  );
  return [...statements].map((match) => match[1] ?? match[2]!);
}

function internalImports(): Import[] {
  return sourceFiles().flatMap((from) =>
    importsOf(from)
      .filter((specifier) => specifier.startsWith("."))
      .map((specifier) => ({ from, to: relative(SOURCE, join(SOURCE, dirname(from), specifier)) })),
  );
}

function layerOf(file: string): number {
  if (PUBLIC.includes(file)) return LAYERS.indexOf("cli") - 0.5;
  const layer = LAYERS.findIndex((folder) => file.startsWith(`${folder}/`));
  if (layer < 0) throw new Error(`${file} is in no layer. Add its folder to LAYERS, in its place.`);
  return layer;
}

describe("the layers of src", () => {
  it("import only from lower layers", () => {
    const upward = internalImports().filter(({ from, to }) => layerOf(to) > layerOf(from));
    expect(upward.map(({ from, to }) => `${from} -> ${to}`)).toEqual([]);
  });

  it("keep batches, vectors and the shuffle below the operators that use them", () => {
    const order = ["encoding", "batches", "vectors", "shuffle"];
    const rankOf = (file: string) => {
      const folder = /^engine\/query\/operators\/([^/]+)\//.exec(file)?.[1];
      return folder === undefined ? Number.NaN : [...order, folder].indexOf(folder);
    };
    const upward = internalImports().filter(({ from, to }) => rankOf(to) > rankOf(from));
    expect(upward.map(({ from, to }) => `${from} -> ${to}`)).toEqual([]);
  });

  it("import the generated code only in rpc", () => {
    const others = internalImports().filter(
      ({ from, to }) => to.startsWith(GENERATED) && !from.startsWith("cluster/rpc/"),
    );
    expect(others.map(({ from, to }) => `${from} -> ${to}`)).toEqual([]);
  });

  it("have an API that opens no file and no socket", () => {
    const modules = sourceFiles()
      .filter((file) => file.startsWith("api/"))
      .flatMap(importsOf);
    expect(modules.filter((name) => /^node:(fs|net|tls|https?|child_process)/.test(name))).toEqual(
      [],
    );
  });

  it("have no circular imports", () => {
    const graph = new Map<string, string[]>();
    for (const { from, to } of internalImports()) graph.set(from, [...(graph.get(from) ?? []), to]);
    const done = new Set<string>();
    const cycles: string[] = [];
    const visit = (file: string, path: readonly string[]): void => {
      if (path.includes(file)) {
        cycles.push([...path.slice(path.indexOf(file)), file].join(" -> "));
        return;
      }
      if (done.has(file)) return;
      for (const next of graph.get(file) ?? []) visit(next, [...path, file]);
      done.add(file);
    };
    for (const file of graph.keys()) visit(file, []);
    expect(cycles).toEqual([]);
  });

  it.each(PURE)("%s is pure", (layer) => {
    for (const file of sourceFiles().filter((name) => name.startsWith(`${layer}/`))) {
      const text = readFileSync(join(SOURCE, file), "utf8");
      expect(
        importsOf(file).filter((name) => name.startsWith("node:")),
        file,
      ).toEqual([]);
      expect(text, file).not.toMatch(
        /\b(Date\.now|Math\.random|performance\.|setTimeout|setInterval|process\.)/,
      );
    }
  });
});
