/**
 * `sheaf peek`: shows how a job would read files: their format, the columns with their types, the
 * first records, and the line of TypeScript that reads them.
 */

import { isAbsolute, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import type { InputFile } from "../../api/input.ts";
import { jsonText } from "../../api/json/json-text.ts";
import { messageOf, usage } from "../../base/error.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { typeName } from "../../types/type-names.ts";
import type { Dependencies } from "../dependencies.ts";
import { type Line, span } from "../display/line.ts";
import { tableLines, writeLines } from "../display/table.ts";
import { EXIT_DONE, EXIT_USAGE } from "../exit-code.ts";
import { readCount } from "../flags/flag-values.ts";
import { filesToPeek, type NamedFindings, peekFurther } from "./peek-file.ts";
import type { Findings, ReadFlags } from "./peeked-file.ts";
import { suggestedKind } from "./peeked-file.ts";

export interface PeekFlags extends ReadFlags {
  readonly records?: string;
}

const RECORDS_DEFAULT = 3;
/** Only this many files are shown, because the files of a folder are usually alike. */
const FILES_MAX = 5;
/** A longer value of a column is cut. */
const VALUE_CHARS_MAX = 24;
const LINE_CHARS_MAX = 200;

/** Runs the command and returns the exit code. */
export async function peekCommand(
  patterns: readonly string[],
  flags: PeekFlags,
  dependencies: Dependencies,
): Promise<number> {
  const count = readCount("--records", flags.records, 0, 100) ?? RECORDS_DEFAULT;
  const shown = { count, given: flags };
  if (patterns.length === 0) throw usage("Name a file to look at: sheaf peek FILE...");
  if (!patterns.includes("-")) return await showFiles(patterns, shown, dependencies);
  const { withStandardInput } = await import("../run/standard-input.ts");
  const copying = {
    onWait: () => dependencies.stderr.write("Reading standard input, to its end.\n"),
    example: "unzip -p FILE | sheaf peek -",
  };
  return await withStandardInput(copying, dependencies, async (copy) => {
    const inputs = patterns.map((pattern) => (pattern === "-" ? copy.url : pattern));
    return await showFiles(inputs, shown, dependencies, copy);
  });
}

interface Shown {
  readonly count: number;
  readonly given: ReadFlags;
}

/** The temporary copy of standard input. `shown` replaces its path in a message. */
interface InputCopy {
  readonly url: string;
  readonly shown: (text: string) => string;
}

async function showFiles(
  patterns: readonly string[],
  shown: Shown,
  { cwd, stdout, env }: Dependencies,
  copy?: InputCopy,
): Promise<number> {
  let refusal: string | undefined;
  const files = await filesToPeek(patterns, cwd, (message) => {
    refusal = message;
  });
  const found: (Findings | undefined)[] = [];
  for (const file of files.slice(0, FILES_MAX)) {
    // What was typed may also choose among the files of an archive.
    const isOnly = patterns.length === 1 && files.length === 1 && copy === undefined;
    const path = isOnly ? patterns[0] : pathOf(file, cwd, copy);
    for (const { lines, text, findings } of await shownTables(file, shown, path)) {
      writeLines(stdout, env, found.length === 0 ? lines : [[], ...lines]);
      stdout.write(copy?.shown(text) ?? text);
      found.push(findings);
    }
  }
  const more = files.length - FILES_MAX;
  if (files.length === 0) stdout.write("All files are empty.\n");
  if (more > 0) stdout.write(`and ${counted(more, "more file")}\n`);
  if (refusal !== undefined) stdout.write(`\nA run would fail: ${spellOneLine(refusal)}\n`);
  else if (patterns.length === 1 && files.length > 1 && copy === undefined && areOneTable(found)) {
    writeLines(stdout, env, [
      [],
      [span(`all ${counted(files.length, "file")} as one table`, "strong")],
    ]);
    stdout.write(indented(await tableProgram(patterns[0]!, cwd, shown.given).catch(messageOf)));
  }
  const lacksSheet = shown.given.sheet !== undefined && found.includes(undefined);
  return lacksSheet ? EXIT_USAGE : EXIT_DONE;
}

/** Whether the files have one format with declared columns, and share most of these. */
function areOneTable([first, ...others]: readonly (Findings | undefined)[]): boolean {
  if (first?.columns === undefined || !/^(csv|parquet|arrow)$/.test(first.format)) return false;
  const names = new Set(first.columns.map(({ name }) => name));
  return others.every((it) => {
    // The files of a table may differ in their order, so its columns must be found by name.
    if ([first, it].some((each) => each?.columns?.some(({ place }) => place))) return false;
    const shared = it?.columns?.filter(({ name }) => names.has(name)) ?? [];
    return it?.format === first.format && shared.length > names.size / 2;
  });
}

/** Reads all files as `sheaf eval` does. */
async function tableProgram(path: string, cwd: string, given: ReadFlags): Promise<string> {
  const { evalInput } = await import("../eval/eval-input.ts");
  return programOf(await evalInput([path], cwd, false, given), path);
}

function programOf(
  { format, call, after = "" }: Pick<Findings, "format" | "call" | "after">,
  path: string | undefined,
): string {
  const options = path === undefined ? "" : `, { path: ${JSON.stringify(path)} }`;
  const names = ["from", format].sort().join(", ");
  return `import { ${names} } from "sheaf";\nexport default from(${call}${options})${after};`;
}

/** The `path` with which `from()` finds the file. Standard input has none. */
function pathOf({ path }: InputFile, cwd: string, copy?: InputCopy): string | undefined {
  if (!isAbsolute(path)) return path;
  if (pathToFileURL(path).href === copy?.url) return undefined;
  const below = relative(cwd, path).replaceAll(sep, "/");
  // A name such as "-" or "~" would mean something else.
  return below.startsWith("../") ? path : below.replace(/^[-~]/, "./$&");
}

/** The output for one file. `lines` may be cut at the terminal's width; `text` is never cut. */
interface ShownFile {
  readonly lines: readonly Line[];
  readonly text: string;
  readonly findings?: Findings;
}

/** A workbook with several tables is shown sheet by sheet. */
async function shownTables(file: InputFile, shown: Shown, path?: string): Promise<ShownFile[]> {
  const whole = await shownFile(file, shown, path);
  const sheets = whole.findings?.sheets ?? [];
  const tables: ShownFile[] = [];
  for (const sheet of sheets.slice(0, FILES_MAX))
    tables.push(await shownFile(file, { ...shown, given: { ...shown.given, sheet } }, path));
  const more = sheets.slice(FILES_MAX).map((name) => JSON.stringify(name));
  if (more.length > 0)
    tables.push({ lines: [], text: indented(`--sheet shows the others: ${more.join(", ")}`) });
  return tables.length > 0 ? tables : [whole];
}

async function shownFile(
  file: InputFile,
  { count, given }: Shown,
  path?: string,
): Promise<ShownFile> {
  const title = [span(spellOneLine(file.name), "strong"), span(`  ${sizeInWords(file.sizeBytes)}`)];
  let findings: NamedFindings;
  try {
    findings = await peekFurther(file, given);
  } catch (error) {
    return { lines: [title], text: indented(messageOf(error)) };
  }
  const { name, facts, question, sampled } = findings;
  const sample =
    sampled && `The types fit the first ${counted(sampled, "record")}; --stats reads all.`;
  const notes = [question, sample].map((note) => (note ? `\n${indented(note)}` : ""));
  const found = [...(name === file.name ? [] : [name]), ...facts];
  const summary = span(spellOneLine(found.map((fact) => `, ${fact}`).join("")));
  const program = programOf(findings, path);
  return {
    findings,
    lines: [[...title, summary], ...shownRecords(findings, count)],
    text: `${notes.join("")}\n${indented(program)}`,
  };
}

function indented(text: string): string {
  const lines = text.split("\n").map((line) => `  ${spellOneLine(line)}\n`);
  return lines.join("");
}

function shownRecords({ columns, records }: Findings, count: number): Line[] {
  const shown = records.slice(0, count);
  if (columns === undefined) {
    return shown.map((record) => {
      const text = typeof record === "string" ? record : jsonText(record);
      return [span(`  ${spellOneLine(text.slice(0, LINE_CHARS_MAX))}`)];
    });
  }
  const hasTypes = columns.some(({ type }) => type !== undefined);
  const titles = [
    "column",
    "type",
    ...shown.map((_, index) => `record ${index + 1}`),
    ...(hasTypes ? ["stored as"] : []),
  ];
  const rows = columns.map(({ name, type }, index) => [
    name,
    cut(suggestedKind(columns[index]!)),
    ...shown.map((record) => cut(valueText(fieldOf(record as object, name)))),
    ...(hasTypes ? [type ? typeName(type) : ""] : []),
  ]);
  return tableLines(
    titles.map((title) => ({ title })),
    rows,
    "  ",
  );
}

function fieldOf(record: object, name: string): unknown {
  return Object.hasOwn(record, name) ? (record as Record<string, unknown>)[name] : undefined;
}

function valueText(value: unknown): string {
  if (value === undefined) return "";
  return typeof value === "string" ? value : jsonText(value);
}

function cut(text: string): string {
  return text.length <= VALUE_CHARS_MAX ? text : `${text.slice(0, VALUE_CHARS_MAX - 1)}…`;
}
