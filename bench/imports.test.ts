/** The imports of the benchmark point down its parts, and form no circle within one. */

import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { expect, test } from "vitest";

/** From the bottom to the top. */
const PARTS = [
  ...[
    "jobs/",
    "datasets/",
    "tpch/",
    "operators/",
    "rides/",
    "pipelines/",
    "data/",
    "measure/",
    "suite.ts",
    "peers/",
    "cluster/",
    "report/",
    "suites/",
  ],
  ...["options.ts", "run-suite.ts", "main.ts"],
];

const files = PARTS.flatMap((part) =>
  part.endsWith("/") ? readdirSync(join(import.meta.dirname, part)).map((it) => part + it) : part,
).filter((file) => file.endsWith(".ts"));

function importsOf(file: string): string[] {
  const text = readFileSync(join(import.meta.dirname, file), "utf8");
  return [...text.matchAll(/from "(\.[^"]+)"/g)]
    .map(([, path]) => posix.join(posix.dirname(file), path!))
    .filter((path) => !path.startsWith("../"));
}

test("a file imports only from its own part and from lower ones", () => {
  const partOf = (file: string) => PARTS.findIndex((part) => file.startsWith(part));
  const wrong = files.flatMap((from) =>
    importsOf(from)
      .filter((to) => partOf(to) === -1 || partOf(to) > partOf(from))
      .map((to) => `${from} -> ${to}`),
  );
  expect(wrong).toEqual([]);
});

test("no file imports itself by way of others", () => {
  const imports = new Map(files.map((file) => [file, importsOf(file)]));
  const inCircle = files.filter((file) => {
    const reached = new Set(imports.get(file));
    for (const next of reached) for (const to of imports.get(next) ?? []) reached.add(to);
    return reached.has(file);
  });
  expect(inCircle).toEqual([]);
});
