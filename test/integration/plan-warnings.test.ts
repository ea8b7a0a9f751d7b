/** A run warns of names and comparisons that TypeScript accepts, and that cannot mean what they say. */

import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { INT64, STRING, structOf } from "../../src/types/data-type.ts";
import { tableOf } from "../support/typed-tables.ts";
import { RunFolder } from "./support/run-folder.ts";

const DEVICE = structOf([{ name: "make", type: STRING }]);
const AGED = structOf([
  { name: "age", type: INT64 },
  { name: "all", type: { kind: "list", item: INT64 } },
]);
const folder = new RunFolder({
  "in/a.csv": "kind,n,year,zip\na,9,2024,9\na,10,2023,010\nb,,2025,8\n",
  "b.ndjson": '{"at":"2025-03-10","ms":1,"n":"7","payer":{"name":"a"},"errors":0}\n{"at":null}\n',
  "typed.parquet": await tableOf({ id: "int64", on: "day", ok: "boolean", of: AGED }, [
    { id: 1, on: new Date(0), ok: true, of: { age: 21n, all: [2n] } },
  ]),
  "parts/m=9/ok=true/a.parquet": await tableOf({ t: "int32", b: "bytes" }, [
    { t: 7, b: Buffer.from("a") },
  ]),
  "parts/m=10/ok=false/a.parquet": await tableOf({ t: "string", b: "bytes" }, [
    { t: "7", b: Buffer.of(255) },
  ]),
  "later/a.csv": "id,ok\n1,0\n",
  "later/b.csv": "id,ok,note\n2,1,a\n",
  "spelt/csv/a.csv": "id,user_id\n1,a\n",
  "spelt/csv/b.csv": "id,userId\n2,b\n",
  "spelt/parquet/a": await tableOf({ id: "int32", user_id: "string" }, [{ id: 1, user_id: "a" }]),
  "spelt/parquet/b": await tableOf({ id: "int32", userId: "string" }, [{ id: 2, userId: "b" }]),
  "c.parquet": await tableOf({ device: DEVICE, seen: { kind: "list", item: DEVICE } }, [
    { device: { make: "a" }, seen: [{ make: "b" }] },
  ]),
});
afterAll(() => folder[Symbol.dispose]());

let jobs = 0;

const warningsOf = (options: string, calls: string) =>
  warningsAbout(`from(csv(${options}))${calls}`, "in");
const warningsOfJson = (calls: string) => warningsAbout(`from(ndjson())${calls}`, "b.ndjson");

async function warningsAbout(dataset: string, input: string): Promise<string> {
  const job = `job-${jobs++}.js`;
  folder.write(
    job,
    `import { csv, from, monthIn, ndjson, parquet } from "sheaf"; export default ${dataset};`,
  );
  const { events } = await folder.run({ job, inline: true, inputs: [folder.at(input)] });
  return events.flatMap((it) => (it.type === "warning" ? it.message : [])).join("\n");
}

test.each([
  '.sortBy({ descending: "n" }).take(1)',
  '.map((r) => ({ size: r.n })).aggregate((of) => ({ most: of.max("size") }))',
  '.groupBy("kind").aggregate((of) => ({ year: of.minBy("year", (r) => r.n) }))',
  '.groupBy("kind").sortBy("n").window((of) => ({ rank: of.rank() }))',
])("numbers that are ordered as text get a warning in %s", async (calls) => {
  expect(await warningsOf("", calls)).toContain("'n' is read as text, so '10' is less than '9'");
  expect(await warningsOf('{ columns: { n: "string?" }, others: true }', calls)).toBe("");
});

test("words, codes, numbers of one length and converted numbers get none", async () => {
  expect(await warningsOf("", '.sortBy("kind", "zip", "year", (r) => Number(r.n))')).toBe("");
});

test.each([
  ".groupBy(({ Kind }) => ({ Kind })).count()",
  '.filter((r) => r.Kind === "a")',
  ".map((r) => (r.Kind ? 1 : 0))",
  '.select("n", "Kind").filter((r) => r.Kind === "a").count()',
  '.map((r) => ({ ...r, one: 1 })).filter((r) => r.Kind === "a")',
  ".map(({ zip, ...r }) => ({ ...r, one: 1 })).aggregate((of) => ({ n: of.sum((r) => r.Kind) }))",
  '.map((r) => r).join(from([{ id: "a" }]), (r) => r.Kind, "id")',
  '.join(from([{ id: "a" }]), "kind", "id").map(([r]) => [r.Kind])',
  '.join(from([{ id: "a" }]), "kind", "id").map(([a, b]) => ({ ...a, ...b })).map((r) => [r.Kind])',
])("a column that the file lacks gets a warning in %s", async (calls) => {
  expect(await warningsOf("", calls)).toContain(
    "'a.csv' has no column 'Kind', so it is undefined. Did you mean 'kind'?",
  );
});

test.each([
  ".map((r) => r.kind ?? r.Kind)",
  ".map((r) => (r.Kind ? Number(r.Kind) : 0))",
  '.map((r) => ("Kind" in r ? r.Kind : r.kind))',
  '.map(({ Kind = "a" }) => Kind)',
  ".map((r) => ({ ...r, Kind: 1 })).groupBy(({ Kind }) => ({ Kind })).count()",
  ".map((r) => { r.Kind = 1; r.more = r.Kind; return r; }).groupBy(({ Kind }) => ({ Kind })).count()",
  '.concat(from([{ Kind: "a" }])).groupBy(({ Kind }) => ({ Kind })).count()',
])("a field that is optional or added gets none in %s", async (calls) => {
  expect(await warningsOf("", calls)).toBe("");
});

describe.each(["", '{ columns: { device: "json", seen: "json" } }'])("parquet(%s)", (options) => {
  const warningsIn = (calls: string) =>
    warningsAbout(`from(parquet(${options}))${calls}`, "c.parquet");

  test.each([
    [".groupBy((r) => ({ by: r.device.maker })).count()", "device.maker"],
    [".map((r) => r.device).filter(({ maker }) => maker === 'a')", "device.maker"],
    [".map((r) => r.seen.map((it) => it.maker))", "seen[].maker"],
    [".filter((r) => r.seen.some(({ maker }) => maker === 'b'))", "seen[].maker"],
  ])("warns of a field that a struct lacks in %s", async (calls, path) => {
    expect(await warningsIn(calls)).toContain(
      `'c.parquet' has no field '${path}', so it is undefined. Did you mean 'make'?`,
    );
  });

  test("does not warn of optional fields, or of those of strings and lists", async () => {
    const all =
      "r.device.os ?? 1, r.device.make.length, r.seen.length, r.seen.map((it) => it.os ?? 1)";
    expect(await warningsIn(`.map((r) => [${all}])`)).toBe("");
  });
});

test("a strict comparison with null gets a warning, unless undefined is tested too", async () => {
  const [options, strict] = ['{ columns: { n: "int?" } }', ".filter((r) => r.n !== null)"];
  expect(await warningsOf(options, strict)).toContain('A missing "n" is undefined here');
  const defined = ".filter((r) => r.n !== undefined)";
  for (const calls of [defined + strict, strict + defined])
    expect(await warningsOf(options, calls)).toBe("");
});

test.each([
  [
    '.filter((r) => r.payor === "a")',
    "no field 'payor', so it is undefined. Did you mean 'payer'?",
  ],
  [
    ".map((r) => ({ ...r, one: 1 })).map((r) => [r.payer?.nmae])",
    "no field 'payer.nmae', so it is undefined. Did you mean 'name'?",
  ],
  [
    '.filter((r) => r.at > new Date("2025-01-01"))',
    "'at' is text such as '2025-03-10', which is NaN",
  ],
  [".map((r) => ({ end: r.at })).map((r) => r.end - 5)", "'at' is text such as '2025-03-10'"],
])("JSON that contradicts %s gets a warning", async (calls, warning) => {
  expect(await warningsOfJson(calls)).toContain(warning);
});

test.each([
  ".map((r) => [r.rare, r.payer?.name.length, r.payor ?? 0])",
  ".map((r) => [r.error, r.errors, r.mx])",
  ".filter((r) => { r.at = new Date(r.at); return r.at > 5; })",
  '.filter((r) => r.ms > new Date(0) && r.n * 2 > 5 && r.at > "2025" && new Date(r.at) > 0)',
  '.filter((r) => typeof r.at === "number" && r.at > 5)',
])("rare fields, numbers and converted texts of JSON get none in %s", async (calls) => {
  expect(await warningsOfJson(calls)).toBe("");
});

test.each([
  ['.select("n").map((r) => [r.kind])', "The records have no field 'kind' here"],
  ['.groupBy("kind").count().filter((r) => r.cuont > 1)', "Did you mean 'count'?"],
  [
    '.select("kind").join(from([{ id: "a" }]), "kind", "id").map(([a, b]) => ({ ...a, ...b })).map((r) => [r.Kind])',
    "no field 'Kind' here, so it is undefined. Did you mean 'kind'?",
  ],
  ['.join(from([{ id: "a" }]), "kind", "id").filter((r) => r.kind === "a")', "Destructure it"],
  ['.groupBy("kind").count().groupBy("count").count()', "The measure 'count' replaces the key"],
  ['.groupBy("kind").aggregate((of) => ({ kind: of.last("n") }))', "replaces the key"],
  [".filter((r) => { r.year > 2023; })", "The function of filter() returns nothing"],
  [".filter((r) => r.year === 2024)", "'year'. A string never equals the number 2024."],
  [".map((r) => r.year + 1)", "'year' is read as text, so '2024' + 1 is '20241'"],
])("%s gets a warning", async (calls, warning) => {
  expect(await warningsOf("", calls)).toContain(warning);
});

test.each(["csv", "parquet"])(
  "a column that some %s files spell otherwise gets one",
  async (format) => {
    const about = (rest: string) => warningsAbout(`from(${format}(${rest}`, `spelt/${format}`);
    expect(await about(')).groupBy("user_id").count()')).toContain(
      "Some files spell the column 'user_id' as 'userId', so it is missing in their records.",
    );
    expect(await about(")).map((r) => [r.id, r.user_id ?? r.userId])")).toBe("");
    const declared = '{ columns: { user_id: "string" }, others: true }';
    expect(await about(`${declared})).groupBy("user_id").count()`)).toBe("");
  },
);

test("a column that only a later file has gets none, and a flag that is text gets one", async () => {
  expect(await warningsAbout("from(csv()).map((r) => [r.note, r.id > 1])", "later")).toBe("");
  expect(await warningsAbout("from(csv()).filter((r) => r.id && !r.ok)", "later")).toContain(
    `The column 'ok' is read as text, so '0' counts as true. Declare it in csv({ columns }): as "boolean", or as "string" to keep the text.`,
  );
});

test.each([
  ['r.on >= "1970-01-01"', "'on'. A date cannot be compared with the string '1970-01-01'."],
  ['r.on === new Date("1970-01-01")', "'on'. Two dates are two objects"],
  ['r.id !== "1"', "'id'. A number never equals the string '1'."],
  ["r.id === 1n", "'id'. A number never equals the bigint 1n."],
  ["r.ok === 1", "'ok'. A boolean never equals the number 1."],
  ["r.of.age === 21", "'of.age'. A bigint never equals the number 21. Write 21n"],
  ["[21, 22].includes(r.of.age)", "'of.age'. A bigint never equals the number 21."],
  ["r.of.all.some((it) => it === 2)", "'of.all[]'. A bigint never equals the number 2."],
  ["r.of.all.includes(2)", "'of.all[]'. A bigint never equals the number 2."],
  ["r.of.all.age > 2", "An array has no field 'age'"],
])("%s on Parquet gets a warning", async (test, warning) => {
  const dataset = `from(parquet()).filter((r) => ${test})`;
  expect(await warningsAbout(dataset, "typed.parquet")).toContain(warning);
});

test.each([
  'r.id === 1 || r.id === "1"',
  'r.id == "1" && r.of.age == 21 && r.of.age > 20 && r.of.all.includes(2n)',
  "r.id !== 2n ** 60n && r.ok && r.on >= new Date(0)",
  'typeof r.id === "string" && r.id === "1"',
])("%s on Parquet gets none", async (test) => {
  expect(await warningsAbout(`from(parquet()).filter((r) => ${test})`, "typed.parquet")).toBe("");
});

test.each([
  [
    ".filter((r) => r.ok)",
    "'ok' is read as text, so 'false' counts as true. Declare it in parquet(",
  ],
  [".filter((r) => r.m === 9)", "A string never equals the number 9."],
  [".filter((r) => r.m > new Date(0))", "A string cannot be compared with a date."],
  ['.sortBy("m")', "'m' is read as text, so '10' is less than '9'"],
  ['.groupBy("t").count()', "The files store 't' with different types, as in '7' and 7"],
  ['.distinct("b").select("m")', "The files store 'b' with different types"],
])("%s on a partitioned table gets a warning", async (calls, warning) => {
  expect(await warningsAbout(`from(parquet())${calls}`, "parts")).toContain(warning);
});

test.each([
  ".map((r) => r.id.match(/(?<n>\\d)/)).map((m) => [m.groups.n, m.index])",
  ".map((r) => (r.ok ? Number(r.ok) : null))",
  '.filter((r) => r.ok && r.ok === "1")',
  '.map((r) => { if (!r.ok) throw new Error("empty"); return r.id; })',
  ".filter((r) => r.id.includes(2))",
  ".map((r) => [r.id, +r.ok]).filter((pair) => pair.includes(1))",
  ".map((r) => ({ all: [{ a: r.id }, { b: 2 }] })).map((r) => r.all.filter((it) => it.b === 2))",
  '.filter((r) => r.id === "none" && r.id > new Date(1n))',
  '.groupBy("id").aggregate((of) => ({ id: of.first((r) => r.id) }))',
])("%s means what it says, and gets none", async (calls) => {
  expect(await warningsAbout(`from(csv())${calls}`, "later")).toBe("");
});

test("a column of several types gets none where it is converted", async () => {
  const calls = '.map((r) => [String(r.t)]).concat(from([["7"]]))';
  expect(await warningsAbout(`from(parquet())${calls}`, "parts")).toBe("");
});

test.each([
  ["rows.filter((r) => r.on !== r.at)", "of 'on' with 'at'. Two dates are two objects"],
  ["rows.filter((r) => r.on === new Date(0))", "'on'. Two dates are two objects"],
  ["rows.filter((r) => r.n !== r.s)", "A number never equals a string"],
  [
    'rows.concat(other).groupBy("n").count()',
    "'n' has numbers in one input of concat() and strings",
  ],
  ["rows.filter((r) => r.on <= r.at && +r.on === +r.at && String(r.n) === r.s)", undefined],
  ["rows.map((r) => ({ n: String(r.n) })).concat(other)", undefined],
  ["rows.concat(other).distinct()", "'n' has numbers in one input"],
  ["rows.concat(other).map((r) => ({ ...r, n: String(r.n) })).sortBy('n')", undefined],
  ["rows.concat(other).map((r) => [r.s ?? 1])", undefined],
  ["rows.filter((r) => r.on === r.at || r.on?.getTime() === r.at?.getTime())", undefined],
  ["rows.concat(rows).sortBy('n')", undefined],
])("with declared columns, %s says: %s", async (calls, warning) => {
  folder.write("declared.csv", "on,at,n,s\n2024-01-01,2024-01-01,1,1\n");
  const table = (columns: string) => `from(csv({ columns: { ${columns} } }))`;
  const given = [table('on: "day", at: "date", n: "int", s: "string"'), table('n: "string"')];
  const said = await warningsAbout(`((rows, other) => ${calls})(${given})`, "declared.csv");
  expect(said).toEqual(warning ? expect.stringContaining(warning) : "");
});

const MEANT = { net: "decimal(9,2)", paid: "decimal(9,2)", at: "time(us)", on: "day" } as const;
const DECIMALS = "A Decimal is an object";

test.each([
  [".filter((r) => r.net === r.paid)", DECIMALS],
  [".filter((r) => r.paid != r.net.round(1))", DECIMALS],
  [".filter((r) => [0, 1].includes(r.net))", DECIMALS],
  [".map((r) => ({ ...r, open: r.net.minus(r.paid) })).filter((r) => 0 !== r.open)", DECIMALS],
  ['.aggregate((of) => ({ all: of.sum("net") })).filter((r) => r.all === 0)', DECIMALS],
  [".filter((r) => r.net == 0 || r.net < r.paid || r.net.compare(r.paid) === 0)", undefined],
  [".filter((r) => r.net !== undefined && r.net.toNumber() === 0)", undefined],
  ['.aggregate((of) => ({ n: of.average("net") })).filter((r) => r.n === 0)', undefined],
  ['.filter((r) => r.at <= "18:00")', "Write '18:00:00.000000'"],
  ['.filter((r) => "18:00:00" < r.at)', "Write '18:00:00.000000'"],
  ['.filter((r) => r.at >= "9:00")', "Write '09:00:00.000000'"],
  ['.filter((r) => ["18:00:00"].includes(r.at))', "Write '18:00:00.000000'"],
  ['.filter((r) => "18:00" > r.at && r.at >= "09:00" && r.at !== "12:00:00.000000")', undefined],
  ['.map((r) => monthIn("America/New_York", r.on))', "monthIn() sees the day before"],
  ['.map((r) => monthIn(r.at > "12:00:00.000000" ? "Asia/Tokyo" : "UTC", r.on))', undefined],
  ['.map((r) => [monthIn("Europe/Berlin", r.on), monthIn("UTC", r.on)])', undefined],
  ['.filter((r) => [new Date("2024-01-01")].includes(r.on))', "Two dates are two objects"],
  [".map((r) => ({ ...r, to: r.on })).filter((r) => r.on == r.to)", "so == never finds them"],
])("%s on exact types says: %s", async (calls, warning) => {
  folder.write("meant.csv", "net,paid,at,on\n1.10,1.10,18:00,2024-01-01\n");
  const table = `from(csv({ columns: ${JSON.stringify(MEANT)} }))`;
  const said = await warningsAbout(table + calls, "meant.csv");
  expect(said).toEqual(warning ? expect.stringContaining(warning) : "");
});

test.each([
  ["America/Chicago", "getMonth", "getMonth() sees the day before. Write getUTCMonth()"],
  ["America/Chicago", "getUTCMonth", undefined],
  ["Asia/Tokyo", "getMonth", undefined],
])("in %s, %s() of a day says: %s", async (zone, getter, warning) => {
  vi.stubEnv("TZ", zone);
  onTestFinished(() => void vi.unstubAllEnvs());
  const dataset = `from(parquet({ columns: { on: "date" } })).map((r) => r.on.${getter}())`;
  const said = await warningsAbout(dataset, "typed.parquet");
  expect(said).toEqual(warning ? expect.stringContaining(warning) : "");
});

test("a sum of wide decimals gets a warning if some of them are strings", async () => {
  const rows = [{ long: "123456789.0123456789", short: 1.5 }];
  const columns = { long: "decimal(38,10)", short: "decimal(38,10)" } as const;
  folder.write("wide.parquet", await tableOf(columns, rows));
  const said = (e: string) => warningsAbout(`from(parquet()).map((r) => [${e}])`, "wide.parquet");
  expect(await said("r.short + r.long")).toContain(
    'so + joins them. Declare the column as "decimal(38,10)"',
  );
  expect(await said('r.short + 1, r.long + " EUR", r.long * 2')).toBe("");
});

test.each([
  ["", ".map((r) => Object.values(r).length)", "Some files have no column 'late'"],
  ["", ".filter((r) => r.id).flatMap(({ id, ...r }) => Object.keys(r))", "no column 'late'"],
  ["", ".map((r) => ({ late: r.late })).map((r) => Object.keys(r).length)", undefined],
  ["", ".map(({ late, ...r }) => Object.keys(r).length)", undefined],
  ['{ columns: { late: "int?" }, others: true }', ".map((r) => Object.keys(r).length)", undefined],
])("on files with different columns, parquet(%s)%s says: %s", async (options, calls, warning) => {
  folder.write("grown/a.parquet", await tableOf({ id: "int32" }, [{ id: 1 }]));
  folder.write("grown/b.parquet", await tableOf({ id: "int32", late: "int32" }, [{ id: 2 }]));
  const said = await warningsAbout(`from(parquet(${options}))${calls}`, "grown");
  expect(said).toEqual(warning ? expect.stringContaining(warning) : "");
});

test.each([
  [".filter((r) => r.device.make === undefined)", "A missing 'device.make' is null"],
  [
    '.flatMap((r) => r.seen ?? []).map(({ make = "none" }) => make)',
    "missing 'seen[].make' is null",
  ],
  [".filter((r) => r.device.make === undefined || r.device.make === null)", undefined],
  [".filter((r) => r.device?.make !== undefined).map((r) => [r.device.make ?? 1])", undefined],
  [".filter((r) => r.device === undefined || r.device.make == null)", undefined],
  [".aggregate((of) => ({ median: of.quantile((r) => r.n * 2, 0.5) }))", "of.quantile() got NaN"],
  ['.aggregate((of) => ({ median: of.quantile("n", 0.5) }))', undefined],
  ['.groupBy("n").flatMap((_, all) => [{ n: all.length }])', "their length is undefined"],
  ['.groupBy("n").flatMap((_, all) => [{ n: Array.from(all).length }])', undefined],
])("with missing values, %s says: %s", async (calls, warning) => {
  const columns = { n: "int32", device: DEVICE, seen: { kind: "list", item: DEVICE } } as const;
  const rows = [1, null].map((n) => ({ n, device: { make: null }, seen: [{ make: null }] }));
  folder.write("nulls.parquet", await tableOf(columns, rows));
  const said = await warningsAbout(`from(parquet())${calls}`, "nulls.parquet");
  expect(said).toEqual(warning ? expect.stringContaining(warning) : "");
});
