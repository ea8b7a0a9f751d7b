/** Tests how outputs are planned from their names, and what the writers of tasks make of records. */

import { mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { errorFrom } from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import { manifestOf } from "../../../../test/support/output-folder.ts";
import { writtenOf } from "../../../api/dataset/write.ts";
import type { InputFormat } from "../../../api/input.ts";
import { openCommitter } from "../../../files/commit/open-committer.ts";
import { verifyOutput } from "../../../files/commit/verify-output.ts";
import { parquet } from "../../../formats/parquet/parquet.ts";
import { dateText } from "../../../formats/records/record-json.ts";
import { openRecordWriter } from "../../../formats/records/record-writer.ts";
import { Shapes } from "../../../formats/records/shapes.ts";
import { FLOAT64, structOf, UNKNOWN } from "../../../types/data-type.ts";
import { commitOutputs, planOutputs, type WrittenFile } from "./dataset-outputs.ts";

function plan(output: string, how?: object, schema = UNKNOWN, oneFile?: boolean) {
  return planOutputs([{ name: "", how: how && writtenOf(how), schema }], { output, oneFile });
}

/** Writes the records of each task, and publishes them. */
async function write(folder: InputFolder, name: string, tasks: unknown[][], how?: object) {
  const planned = plan(folder.at(name), how);
  const destination = planned.destinations[0]!;
  const committer = await openCommitter({
    ...planned,
    output: folder.at(name),
    overwrite: true,
    jobId: "job",
  });
  await committer.prepare(folder.path);
  try {
    const shapes = (destination.needsShapes ? tasks : []).map((records) => {
      const seen = new Shapes(destination);
      for (const record of records) seen.add(record);
      return seen.summary();
    });
    const location = committer.stepRuns.open({ step: 0, iteration: 0 });
    const files: WrittenFile[] = [];
    const openPart = () => {
      const path = `${location}/${files.length}`;
      const fixed = { path, output: 0, name: "", blockBytesMax: 0, folder: "" };
      return {
        path,
        complete: (facts: Pick<WrittenFile, "records" | "bytes" | "crc32">) =>
          void files.push({ ...fixed, ...facts }),
      };
    };
    for (const records of tasks) {
      const writer = await openRecordWriter({ destination, shapes, openPart });
      for (const record of records) writer.write(record);
      writer.finish();
    }
    await commitOutputs(committer, planned, [files]);
    await committer.commitJob(manifestOf(committer));
    return committer.parts.map((part) => part.name);
  } finally {
    await committer.abort();
  }
}

async function read(
  folder: InputFolder,
  name: string,
  format: InputFormat<unknown, unknown> = parquet(),
) {
  const segments = (await folder.find(name)).map((file) => ({
    file,
    start: 0,
    end: file.sizeBytes,
  }));
  const reader = format.open({ index: 0, segments, sizeBytes: 0 });
  const rows: unknown[] = [];
  while (await reader.fill()) while (reader.next()) rows.push(reader.value);
  reader.close();
  return rows;
}

describe("planOutputs", () => {
  test.each([
    ["a.CSV", "csv", true, "none"],
    ["a.b.jsonl.gz", "ndjson", true, "gzip"],
    ["s3://bucket/a.parquet", "parquet", true, "none"],
    ["a.txt", "text", true, "none"],
    ["a.csv/", "csv", false, "none"],
    ["a.xlsx/", "ndjson", false, "none"],
    ["a.xlsx", "xlsx", true, "none"],
    ["a.feather", "arrow", true, "none"],
    ["v1.2", "ndjson", false, "none"],
    ["/a/.sheaf-output-12ab", "piped", true, "none"],
    ["/a/.sheaf-output-12ab-terminal-80", "table", true, "none"],
  ])("takes %s for %s", (name, format, isOneFile, compression) => {
    expect(plan(name)).toMatchObject({ destinations: [{ format, isOneFile }], compression });
  });

  test.each([
    ["a.avro", undefined, "add a slash"],
    ["a.gz", undefined, "not a supported output format"],
    ["a.parquet.gz", undefined, "Leave out .gz"],
    ["a.csv", { format: "parquet" }, "End the name with .parquet"],
    ["a.csv", { format: "csv", gzip: true }, "Name it a.csv.gz"],
    ["-", { format: "csv", partitionBy: ["a"] }, "Name a folder"],
    ["a", { format: "csv", partitionBy: ["_a"] }, "another name"],
    ["a", { format: "json", separator: ";" }, 'cannot take "separator"'],
    ["a", { format: "parquet", columns: { a: ["integer"] } }, "Types are"],
  ])("refuses %s with %j", (name, how, advice) => {
    expect(() => plan(name, how)).toThrow(advice);
  });

  test("asks for shapes only if the program does not say enough", () => {
    const fields = structOf([
      { name: "a", type: FLOAT64 },
      { name: "b", type: UNKNOWN },
    ]);
    const plans = [
      plan("a.ndjson"),
      plan("a.csv", undefined, fields),
      plan("a.parquet", { format: "parquet", columns: { b: "int" } }, fields),
      plan("a.parquet", undefined, fields),
      plan("a.csv"),
    ];
    expect(plans.map(({ destinations }) => destinations[0]!.needsShapes)).toEqual([
      false,
      false,
      false,
      true,
      true,
    ]);
    expect(() => plan("a", { format: "csv", partitionBy: ["c"] }, fields)).toThrow("no such field");
  });
});

describe("the parts of a dataset", () => {
  test("have all fields as columns, however tasks divide the records", async () => {
    using folder = new InputFolder();
    const records: unknown[] = [
      { b: "x,y" },
      { a: new Date(0), constructor: 1 },
      { b: "", c: [1n] },
    ];
    const text = 'b,a,constructor,c\n"x,y",,,\n,1970-01-01T00:00:00.000Z,1,\n"",,,[1]\n';
    for (const tasks of [[records], [[], ...records.map((record) => [record]), []]]) {
      await write(folder, "a.csv", tasks);
      await write(folder, "a.csv.gz", tasks);
      expect(readFileSync(folder.at("a.csv"), "utf8")).toBe(text);
      expect(gunzipSync(readFileSync(folder.at("a.csv.gz"))).toString()).toBe(text);
    }
  });

  test("lose no value in JSON", async () => {
    using folder = new InputFolder();
    const record = { a: undefined, b: 2n ** 64n, c: [Number.NaN], d: new Map([[1, new Set("x")]]) };
    await write(folder, "a.json", [[record], [], ["text"]]);
    expect(readFileSync(folder.at("a.json"), "utf8")).toBe(
      '[\n{"a":null,"b":18446744073709551616,"c":["NaN"],"d":[[1,["x"]]]},\n"text"\n]\n',
    );
    const near = fc.tuple(
      fc.date({ noInvalidDate: true }),
      fc.integer({ min: 0, max: 86_400_000 }),
    );
    await fc.assert(
      fc.property(near, ([date, ms]) => {
        const dates = [date, new Date(date.getTime() - Math.sign(date.getTime()) * ms)];
        expect(dates.map(dateText)).toEqual(dates.map((each) => each.toJSON()));
      }),
    );
  });

  test("have one schema in Parquet, with its own types", async () => {
    using folder = new InputFolder();
    const full = { n: 2.5, at: new Date(5), list: [{ x: "a" }], map: new Map([["k", true]]) };
    for (const name of ["a.parquet", "table"]) {
      await write(folder, name, [[], [{ n: 1, at: null }], [full]], { format: "parquet" });
      expect(await read(folder, name)).toEqual([{ n: 1 }, { ...full, map: { k: true } }]);
    }
    expect(readdirSync(folder.at("table"))).toEqual([
      "_SUCCESS",
      "part-00000.parquet",
      "part-00001.parquet",
    ]);
    expect(statSync(folder.at("table/_SUCCESS")).size).toBe(0);
    expect(verifyOutput(folder.at("table")).problems).toEqual([]);
  });

  test.each([
    ["a.parquet", [[{ a: 1 }], [{ a: "x" }]], 'columns: { a: "string" }'],
    ["a.parquet", [[{ a: { b: [1, {}] } }]], "'a.b[]'"],
    ["a.parquet", [[{ a: 10n ** 76n }]], "at most 76 digits"],
    ["a.csv", [[[{}, {}]]], ".map(([a, b])"],
    ["a.txt", [[{ a: 1, b: 2 }]], "one value"],
    ["a.ndjson", [[{ a: new Date(Number.NaN) }]], "in the field 'a'"],
  ])("are refused in %s with the way out", async (name, tasks, advice) => {
    using folder = new InputFolder();
    expect((await errorFrom(write(folder, name, tasks))).message).toContain(advice);
    expect(readdirSync(folder.path)).toEqual([]);
  });

  test("stay inside the output, whatever the values of partitionBy", async () => {
    using folder = new InputFolder();
    const keys = [
      "..",
      "/",
      "../../x",
      "NULL",
      "__HIVE_DEFAULT_PARTITION__",
      "%41",
      "ü \n\\",
      null,
    ];
    const rows = keys.map((key, id) => ({ id, key }));
    const how = { format: "parquet", partitionBy: ["key"] };
    const names = await write(folder, "out", [rows, []], how);
    expect(names.map((name) => name.split("/").length)).toEqual(keys.map(() => 2));
    const found = await read(folder, "out", parquet({ columns: { id: "int", key: "string?" } }));
    expect(new Set(found)).toEqual(
      new Set(rows.map((row) => ({ ...row, key: row.key ?? undefined }))),
    );
    const long = write(folder, "out", [[{ id: 1, key: "x".repeat(300) }]], how);
    expect((await errorFrom(long)).message).toContain("at most 255 bytes");
    expect(await write(folder, "out", [[], []], how)).toEqual(["part-00000.parquet"]);
  });

  test("are refused as soon as a task has more than its share of 100,000 files", async () => {
    using folder = new InputFolder();
    const [destination] = plan("out", { format: "ndjson", partitionBy: ["key"] }).destinations;
    const openPart = () => ({ path: folder.at("part"), complete() {} });
    const writer = await openRecordWriter({
      destination: destination!,
      shapes: [],
      tasks: 10_000,
      openPart,
    });
    expect(() => writer.write({ keys: 1 })).toThrow("Did you mean 'keys'?");
    expect(() => {
      for (let key = 0; key < 200; key++) writer.write({ key });
    }).toThrow("more than 100,000 files");
  });

  test("keep their manifest inside if the folder beside holds something else", async () => {
    using folder = new InputFolder();
    mkdirSync(folder.at(".out.sheaf/notes"), { recursive: true });
    await write(folder, "out", [[1]]);
    expect(readdirSync(folder.at(".out.sheaf"))).toEqual(["notes"]);
    expect(verifyOutput(folder.at("out")).problems).toEqual([]);
  });
});
