import { basename } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { nameFiles } from "./file-names.ts";

async function namesOf(folder: InputFolder, ...patterns: string[]): Promise<string[]> {
  return (await folder.find(...patterns)).map(({ name }) => name);
}

describe("files of one name in several folders", () => {
  test("have the same names for a pattern as for the files that a shell lists for it", async () => {
    using folder = new InputFolder({
      "logs/web1/access.log": "",
      "logs/web2/access.log": "",
      "logs/db/1/slow.log": "",
      "logs/db/2/slow.log": "",
    });
    const written = ["logs/web1/access.log", "logs/web2/access.log"];
    expect(await namesOf(folder, ...written)).toEqual(["web1/access.log", "web2/access.log"]);
    expect(await namesOf(folder, "logs/*/access.log")).toEqual(await namesOf(folder, ...written));
    const deeper = ["logs/db/1/slow.log", "logs/db/2/slow.log"];
    expect(await namesOf(folder, ...written, ...deeper)).toEqual([
      ...(await namesOf(folder, "logs/web*/access.log")),
      ...["db/1/slow.log", "db/2/slow.log"],
    ]);
  });

  test("do not change the names of other files", async () => {
    using folder = new InputFolder({ "users.tsv": "", "new/orders.tsv": "", "old/orders.tsv": "" });
    const found = await namesOf(folder, "users.tsv", "new/orders.tsv", "old/orders.tsv");
    expect(found).toEqual(["users.tsv", "new/orders.tsv", "old/orders.tsv"]);
    expect(await namesOf(folder, "users.tsv", "new/orders.tsv")).toEqual([
      "users.tsv",
      "orders.tsv",
    ]);
    expect(await namesOf(folder, "new/orders.tsv")).toEqual(["orders.tsv"]);
  });

  test("have different names if folders are given, with the other files of their folder", async () => {
    using folder = new InputFolder({ "in/a/x.log": "", "in/b/x.log": "", "in/b/y.log": "" });
    expect(await namesOf(folder, "in/a", "in/b")).toEqual(["a/x.log", "b/x.log", "b/y.log"]);
    expect(await namesOf(folder, "in/a", "in/b/y.log")).toEqual(["x.log", "y.log"]);
    expect(await namesOf(folder, "in/a", "in/a/x.log")).toEqual(["x.log", "x.log"]);
  });

  test("do not get names that other files have", async () => {
    using folder = new InputFolder({ "in/a/x": "", "in/b/x": "", "other/a/x": "" });
    const found = await namesOf(folder, "in/a/x", "in/b/x", "other");
    expect(found).toEqual(["in/a/x", "in/b/x", "other/a/x"]);
  });
});

test("files of disks and of S3 have different names", () => {
  const input = (folder: string, path: string) => ({
    folder,
    files: [
      {
        path,
        name: basename(path),
        index: 0,
        sizeBytes: 0,
        modifiedMs: 0,
        compression: "none" as const,
      },
    ],
  });
  const names = (...inputs: ReturnType<typeof input>[]) => nameFiles(inputs).map((it) => it.name);
  const first = () => input("s3://one/logs/", "s3://one/logs/x");
  expect(names(first(), input("s3://one/old/", "s3://one/old/x"))).toEqual(["logs/x", "old/x"]);
  expect(names(first(), input("s3://two/", "s3://two/x"))).toEqual(["one/logs/x", "two/x"]);
  expect(names(first(), input("/logs", "/logs/x"))).toEqual(["s3://one/logs/x", "/logs/x"]);
});

const part = fc.constantFrom("a", "b", "c");
const path = fc.array(part, { minLength: 2, maxLength: 4 }).map((parts) => `/${parts.join("/")}`);

test("two files never have the same name, whatever folders and files are given", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.uniqueArray(path, { minLength: 1, maxLength: 4 }), fc.nat(3)), {
        maxLength: 5,
      }),
      (inputs) => {
        const found = inputs.map(([paths, depth]) => {
          // The folder that is named holds all files of the input.
          const parts = paths[0]!
            .split("/")
            .slice(0, -1)
            .slice(0, depth + 1);
          const folder = parts.join("/") || "/";
          const prefix = folder === "/" ? "/" : `${folder}/`;
          const files = paths
            .filter((it) => it.startsWith(prefix))
            .map((it) => ({
              path: it,
              name: it.slice(prefix.length),
              index: 0,
              sizeBytes: 0,
              modifiedMs: 0,
              compression: "none" as const,
            }));
          return { folder, files };
        });
        const paths = new Map<string, string>();
        for (const [index, file] of nameFiles(found).entries()) {
          expect(file.index).toBe(index);
          expect(file.path.endsWith(`/${file.name}`)).toBe(true);
          expect(paths.get(file.name) ?? file.path).toBe(file.path);
          paths.set(file.name, file.path);
        }
      },
    ),
    { seed: 2, numRuns: 1000 },
  );
});
