/**
 * Jobs that read CSV: the same output on threads and splits of any size as by the sequential
 * executor, bad rows included, and no task for an input that does not fit.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { csv, from } from "sheaf";
import { expect, test } from "vitest";
import { IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const JOB = `import { csv, defineJob, float, string, sum, tuple, identity } from "sheaf";
export default defineJob({
  input: csv({ columns: { customer: "string", amount: "number", note: "string?" } }),
  intermediate: { key: string(), value: tuple(float(), string()) },
  map(position, { customer, amount, note = "-" }, emit) {
    emit(customer, [amount, note + position.offset]);
  },
  reduce: identity,
});
`;

/** Rows with line breaks, separators and quotes in their notes; every 50th is bad if wanted. */
function table(rows: number, withBad: boolean): string {
  const notes = ['"x; ""y"""', '"one\n2;3;4\nthree"', "plain", '5" disk', '""', '"\n;\n"'];
  const lines = Array.from({ length: rows }, (_, index) => {
    const amount = withBad && index % 50 === 7 ? "much" : `${index},5`;
    return `customer ${index % 7};${amount};${notes[index % notes.length]}\n`;
  });
  return `Customer;Amount;Note\n${lines.join("")}`;
}

test("a CSV file in many splits has the same result as with the sequential executor", async () => {
  using folder = new RunFolder({
    "job.ts": JOB,
    "in/a.csv": table(600, false),
    "in/b.csv.gz": gzipSync(table(100, false)),
    "in/c.csv": "note,amount,customer\nother order,1.5,customer 1\n",
  });
  const inline = await folder.run({ inline: true });
  const threads = await folder.run();
  expect(threads.parts).toEqual(inline.parts);
  expect(threads.result.counters.task.MAP_INPUT_RECORDS).toBe(701);
  expect(threads.events.find(({ type }) => type === "job-started")).toMatchObject({
    input: 'a.csv: ";" between fields, header in line 1, decimal comma',
  });
});

test("bad rows are skipped wherever the file is split, and stored with their lines", async () => {
  const text = table(600, true);
  using folder = new RunFolder({ "job.ts": JOB, "in/a.csv": text });
  const whole = await folder.run({ slots: 1, skipBadRecords: 20, splitBytes: 1024 ** 2 });
  const ran = await folder.run({ skipBadRecords: 20 });
  expect(ran.parts).toEqual(whole.parts);
  expect(ran.result.skippedRecords).toBe(12);
  const bad = readdirSync(join(ran.result.output, "_bad")).flatMap((name) =>
    readFileSync(join(ran.result.output, "_bad", name), "utf8")
      .split("\n")
      .slice(0, -1)
      .map((line) => JSON.parse(line) as { error: string; offset: number; record: string }),
  );
  expect(bad).toHaveLength(12);
  for (const { error, offset, record } of bad) {
    const line = text.slice(0, offset).split("\n").length;
    expect(error).toContain(`in line ${line} (byte ${offset})`);
    expect(text.startsWith(record, offset)).toBe(true);
  }
});

test("a column that the input does not have ends the run before its first task", async () => {
  using folder = new RunFolder({
    "job.ts": JOB.replace("customer:", "custmer:").replace("{ customer,", "{ custmer: customer,"),
    "in/a.csv": table(10, false),
  });
  const { error, events } = await folder.fail();
  expect(error.code).toBe("INPUT_UNREADABLE");
  expect(error.message).toContain('it has no column "custmer". Did you mean "Customer"?');
  expect(events.map(({ type }) => type)).toEqual(["job-ended"]);
});

test.each([
  ["csv", (cells: readonly unknown[]) => cells.join(",")],
  ["ndjson", ([url, bytes, text]: readonly unknown[]) => JSON.stringify({ url, bytes, text })],
])("%s: fields are counted as keys while other keys move their numbers", async (format, lineOf) => {
  const rows = Array.from({ length: 40_000 }, (_, index) =>
    lineOf([
      `/${(index * 7) % 100}/é`.slice(0, 3 + (index % 3)),
      index,
      `to ${index % 50} and fro`,
    ]),
  );
  const header = format === "csv" ? "url,bytes,text\n" : "";
  using folder = new RunFolder({
    "job.ts": `import { ${format}, defineJob, int, string, sum, words } from "sheaf";
export default defineJob({
  input: ${format}({ columns: { url: "string", bytes: "int", text: "string" } }),
  intermediate: { key: string(), value: int() },
  map(_position, { url, bytes, text }, emit) {
    emit(url, bytes);
    emit(url + " " + bytes, 1);
    emit(url, 1);
    emit(url + "?" + bytes, 1);
    emit.all(words(text), 1);
    emit(url, 1);
    for (const word of words(text)) emit(word, 1);
    emit(url, 1);
  },
  combine: sum,
  reduce: sum,
});
`,
    [`in/a.${format}`]: `${header}${rows.join("\n")}\n`,
  });
  const inline = await folder.run({ inline: true, splitBytes: 256 * 1024 });
  const threads = await folder.run({ splitBytes: 1024 ** 2 });
  expect(threads.parts).toEqual(inline.parts);
});

test("blank lines do not end a batch, and count for the line of a bad row", async () => {
  const rows = Array.from({ length: 5000 }, (_, n) => `${n},a\n${"\r\n".repeat(n % 3)}`).join("");
  using folder = new RunFolder({ "a.csv": `n,s\n${rows}`, "b.csv": `n,s\n${rows}x,a\n` });
  const sumOf = (name: string) =>
    from(csv({ columns: { n: "int" } }), { path: folder.at(name) })
      .aggregate((of) => ({ sum: of.sum("n") }))
      .toArray(IN_THIS_THREAD);
  const sizes: number[] = [];
  onFastPath("aggregated rows", (size) => sizes.push(size));
  expect(await sumOf("a.csv")).toEqual([{ sum: (5000 * 4999) / 2 }]);
  expect(Math.max(...sizes)).toBeGreaterThan(500);
  await expect(sumOf("b.csv")).rejects.toThrow(/line 10,?001\b/);
});
