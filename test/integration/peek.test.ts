/** `sheaf peek` and `sheaf run --show`: what people see before and after a run. */

import { spawnSync } from "node:child_process";
import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { run } from "sheaf";
import { describe, expect, test } from "vitest";
import { workbook } from "../support/workbook.ts";
import { Command, SHEAF_PROGRAM } from "./support/command.ts";
import { jobFile, RunFolder } from "./support/run-folder.ts";

const REPORT = `Umsatzbericht;;;
;;;
Kunde;Datum;Betrag (EUR);Bezahlt
Müller;15.03.2024;1.234,50;ja
Weiß;16.03.2024;99,00;nein
Österle;17.04.2024;5,10;ja
`;
const CALL = `  export default from(csv({
    columns: {
      Kunde: "string",
      Datum: "date",
      "Betrag (EUR)": "number",
      Bezahlt: "boolean",
    },
  })`;

async function peek(folder: RunFolder, ...words: string[]): Promise<string> {
  const { code, stdout, stderr } = await new Command(folder.path, ["peek", ...words]).ended();
  expect(stderr).toBe("");
  expect(code).toBe(0);
  return stdout;
}

/** Runs the program that `peek` has printed. */
async function recordsOf(folder: RunFolder, shown: string): Promise<unknown[]> {
  folder.write("job.ts", shown.slice(shown.indexOf("  import {")));
  const result = await run("job.ts", { cwd: folder.path, inputs: [], inline: true });
  const records: unknown[] = [];
  for await (const record of result.records()) records.push(record);
  return records;
}

describe("sheaf peek", () => {
  test("shows each sheet of a workbook that has several tables", async () => {
    const book = workbook([
      {
        name: "North",
        rows: [
          ["k", "snow"],
          ["x", 1],
        ],
      },
      {
        name: "South",
        rows: [
          ["k", "sun"],
          ["x", 1],
        ],
      },
    ]);
    using folder = new RunFolder({ "book.xlsx": book });
    const shown = await peek(folder, "book.xlsx");
    expect(shown).toContain('snow: "int" }, sheet: "North"');
    const last = shown.slice(shown.indexOf('sheet "South"'));
    expect(await recordsOf(folder, last)).toEqual([{ k: "x", sun: 1 }]);
  });

  test("suggests types that fit late records too, and says where it has stopped", async () => {
    const rows = (count: number) => `a,b,c\n${"1,2,3\n".repeat(count)},2.5,x\n`;
    using folder = new RunFolder({ "short.csv": rows(3000), "long.csv": rows(100_000) });
    const shown = await peek(folder, "short.csv");
    expect(shown).toContain('{ a: "int?", b: "number", c: "string" }');
    expect(shown).not.toContain("--stats");
    expect(await peek(folder, "long.csv")).toContain("The types fit the first 100,000 records");
  });

  test("prints a program that runs as it is, whatever the name of the file", async () => {
    using folder = new RunFolder({ "in/sales [1].csv": REPORT, "in/a.txt": "other\n" });
    const shown = await peek(folder, "in");
    const records = await recordsOf(folder, shown.slice(shown.indexOf("sales [1].csv")));
    expect(records).toHaveLength(3);
    expect(records[0]).toMatchObject({ Kunde: "Müller", "Betrag (EUR)": 1234.5, Bezahlt: true });
  });

  test("shows the separator, the columns and the number format of a table, and a job that reads it", async () => {
    using folder = new RunFolder({
      "sales.csv": REPORT,
      "old.csv": Buffer.from(REPORT, "latin1"),
    });
    const shown = await peek(folder, "sales.csv", "old.csv", "-n", "1");
    expect(shown).toContain('sales.csv  141 bytes, ";" between fields, header in line 3');
    expect(shown).toContain("header in line 3, windows-1252");
    expect(shown).toMatch(/^ {2}Betrag \(EUR\) {2}number {3}1\.234,50$/m);
    expect(shown.split(CALL)).toHaveLength(3);
  });

  test("ends with a program for all files of a table, also those that it does not show", async () => {
    const files = [1, 2, 3, 4, 5].map((n) => [`in/${n}.csv`, `id,name\n${n},Ann\n`]);
    using folder = new RunFolder({
      ...Object.fromEntries(files),
      "in/6.csv": "id,name,age\n6,Bo,40\n",
    });
    const [, table] = (await peek(folder, "in")).split("all 6 files as one table");
    expect(await recordsOf(folder, table!)).toContainEqual({ id: 6, name: "Bo", age: 40 });
  });

  test("suggests strings for codes that would parse as booleans", async () => {
    using folder = new RunFolder({ "a.csv": "country,paid\nNO,yes\nSI,no\n" });
    expect(await peek(folder, "a.csv")).toContain('{ country: "string", paid: "boolean" }');
  });

  test.each([
    ["id,id,id_2", { id: "x", id_2: 1.5, id_2_3: "z" }],
    ["id,id,ID 2", { id: "x", id_2: 1.5, "ID 2": "z" }],
    ["id,id,id_2,2024", { id: "x", id_2: 1.5, id_2_3: "z", 2024: 7 }],
  ])("gives the numbers of columns that the header %s leaves unclear", async (header, record) => {
    const rows = [header.split(","), ["x", 1.5, "z", 7].slice(0, Object.keys(record).length)];
    const text = rows.join("\n");
    using folder = new RunFolder({
      "in/a.csv": text,
      "in/b.csv": text,
      "a.xlsx": workbook({ rows }),
    });
    for (const path of ["in", "a.xlsx"]) {
      const shown = await peek(folder, path, "--header");
      const last = shown.slice(shown.lastIndexOf("  import {"));
      expect(await recordsOf(folder, last)).toEqual([record]);
    }
  });

  test("reads standard input, and names it so in messages", async () => {
    using folder = new RunFolder();
    const piped = (input: string | Buffer) => {
      const [node, ...words] = [...SHEAF_PROGRAM, "peek", "-"];
      return spawnSync(node, words, { cwd: folder.path, input, encoding: "utf8" });
    };
    const { status, stdout } = piped(REPORT);
    expect(status).toBe(0);
    expect(stdout).toContain('standard input  141 bytes, ";" between fields, header in line 3');
    expect(stdout).toContain(`${CALL});`);
    const broken = piped(gzipSync(REPORT).subarray(0, 15));
    expect(broken.stdout).toMatch(/^ {2}Cannot .* standard input/m);
    expect(broken.stdout).not.toContain("sheaf-work-");
  });

  test("recognizes JSON, Parquet, web archives, pages, text and bytes, also compressed", async () => {
    const record = "WARC/1.0\r\nWARC-Type: metadata\r\nContent-Length: 2\r\n\r\nhi\r\n\r\n";
    const columnData = [{ name: "id", data: [1, 2], type: "INT32" as const }];
    using folder = new RunFolder({
      "a.ndjson": '{"id":1,"tags":["x"]}\n{"id":2,"tags":[],"note":null}\n',
      "b.json.gz": gzipSync('[{"id":1},{"id":2}]'),
      "c.parquet": new Uint8Array(parquetWriteBuffer({ columnData })),
      "d.warc": record,
      "e.html": "<!DOCTYPE html>\n<p>a page</p>\n",
      "f.log": "one line\nanother, with a comma\n",
      "g.bin": Buffer.from([0, 1, 2, 255, 254, 0, 0, 7]),
    });
    const calls = [
      ["a.ndjson", "ndjson<{ id: number; tags: string[]; note?: null }>()"],
      ["b.json.gz", "ndjson<{ id: number }>()"],
      ["c.parquet", 'parquet({ columns: { id: "int" } })'],
      ["d.warc", "warc()"],
      ["e.html", "files()"],
      ["f.log", "text()"],
      ["g.bin", 'files({ as: "bytes" })'],
    ];
    for (const [name, call] of calls) {
      const shown = await peek(folder, name!);
      expect(shown).toContain(`\n  export default from(${call}, { path: "${name}" })`);
      expect(await recordsOf(folder, shown), name).not.toEqual([]);
    }
  });

  test("shows no inherited property for a record that lacks a field", async () => {
    using folder = new RunFolder({ "a.ndjson": '{"id":1,"constructor":"Lotus"}\n{"id":2}\n' });
    const shown = await peek(folder, "a.ndjson");
    expect(shown).toMatch(/^ {2}constructor +string +"?Lotus"? *$/m);
  });

  test("says what it cannot detect, and which option the job needs", async () => {
    using folder = new RunFolder({ "dates.csv": "id,day\n1,01/02/2024\n2,03/04/2024\n" });
    expect(await peek(folder, "dates.csv")).toContain('csv({ dates: "dd/mm/yyyy" })');
    const { code, stderr } = await new Command(folder.path, ["peek", "nothing.csv"]).ended();
    expect(code).toBe(2);
    expect(stderr).toContain('Cannot find the input "nothing.csv"');
  });
});

const COUNT = jobFile({
  definition: `  input: text(),
  intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1),
  reduce: sum,`,
});

test("sheaf run --show prints the first records of the result, and nothing else", async () => {
  using folder = new RunFolder({ "job.ts": COUNT, "in.txt": "b\na\nb\nc\n" });
  const words = ["run", "job.ts", "in.txt", "-o", "out", "--overwrite"];
  const shown = await new Command(folder.path, [...words, "--show", "2"]).ended();
  expect(shown).toMatchObject({ code: 0, stdout: "a\t1\nb\t2\n" });
  const plain = await new Command(folder.path, words).ended();
  expect(plain).toMatchObject({ code: 0, stdout: "" });
});
