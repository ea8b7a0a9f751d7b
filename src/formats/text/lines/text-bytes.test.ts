/** Tests files whose lines end in CR alone, as old Macs and Excel for Mac write them. */

import { gzipSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { cutAt, readAll, splitOf } from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import type { InputFormat, Split } from "../../../api/input.ts";
import { HEAD_BYTES } from "../../../files/read/file-head.ts";
import { ndjson } from "../../json/ndjson.ts";
import { text } from "../text.ts";

async function valuesOf(format: InputFormat<unknown, unknown>, splits: Split[]): Promise<unknown> {
  const seen = await readAll(splits, (split) => format.open(split));
  return seen.map(({ value }) => value);
}

describe("a file whose lines end in CR alone", () => {
  test("has a record for each line, with every format that reads lines", async () => {
    using folder = new InputFolder({
      "a.csv": "day,word\rMon,area\r\rTue,é",
      "b.json": '{"a":1}\r{"a":2}\r',
    });
    const lines = ["day,word", "Mon,area", "", "Tue,é"];
    const split = folder.split("a.csv");
    expect(await valuesOf(text(), [split])).toEqual(lines);
    expect(await valuesOf(text({ as: "bytes" }), [split])).toEqual(lines);
    expect(await valuesOf(text({ matching: /^\w+,/ }), [split])).toEqual(
      lines.filter((line) => line !== ""),
    );
    const whole = ["day,word\rMon,area\r\rTue,é"];
    expect(await valuesOf(text({ exact: true }), [split])).toEqual(whole);
    expect(await valuesOf(text({ as: "bytes", exact: true }), [split])).toEqual(whole);
    expect(await valuesOf(ndjson(), [folder.split("b.json")])).toHaveLength(2);
  });

  test("may continue with other line ends: each ends a line, wherever the file is split", async () => {
    const mac = "an old line\r".repeat(Math.ceil(HEAD_BYTES / 12) + 1);
    const content = `${mac}\rnew\r\n\r\nlines\nlast\r`;
    using folder = new InputFolder({ a: content, "a.gz": gzipSync(content) });
    const lines = [...mac.split("\r").slice(0, -1), "", "new", "", "lines", "last"];
    const file = folder.file("a");
    expect(await valuesOf(text(), [splitOf(folder.file("a.gz"))])).toEqual(lines);
    for (let cut = mac.length - 1; cut < content.length; cut++) {
      for (const format of [text(), text({ as: "bytes" })]) {
        const seen = await valuesOf(format, cutAt(file, [100, cut]));
        expect(seen, `cut at ${cut}`).toEqual(lines);
      }
    }
  });
});

describe("a file whose first lines end in LF", () => {
  const names = ["Anna", "Bernd", "Clara", "Dora", "Emil", "Frida", "Gustav"];
  const rows = Array.from({ length: 500 }, (_, at) => `${names[at % 7]},${names[at % 5]},${at}`);
  const numbers = Array.from({ length: 900 }, (_, at) => `${at},${at * 3},1.5`);

  test.each([
    ["text of an old Mac", rows],
    ["a table of numbers of an old Mac", numbers],
  ])("has one bad record for %s that follows", async (_name, lines) => {
    using folder = new InputFolder({ a: `one\ntwo\n${lines.join("\r")}\r` });
    const bad = ["one", "two", "RECORD_INVALID"];
    for (const format of [text(), text({ as: "bytes" }), text({ matching: /./ })]) {
      const seen = await readAll([folder.split("a")], (split) => format.open(split));
      expect(seen.map(({ value, error }) => value ?? error)).toEqual(bad);
    }
    expect(await valuesOf(text({ exact: true }), [folder.split("a")])).toHaveLength(3);
  });

  test.each([
    ["tqdm", (at: number) => `${at}%|#   | ${at}/900 [00:0${at % 9}<00:03, 29.${at % 7}it/s]`],
    [
      "curl",
      (at: number) => `  ${at % 100} 1256M    0 34.${at}M    0     0  10.2M      0  0:02:03`,
    ],
    [
      "ffmpeg",
      (at: number) => `frame=  ${at} fps= 25 q=28.0 size=    ${at}kB time=00:00:0${at % 9}`,
    ],
    ["a download", (at: number) => `Downloading package-${names[at % 7]} ${at} of 900`],
    ["a count", (at: number) => `${at},000`],
  ])("has one line for the progress of %s, which contains CRs", async (_name, show) => {
    const line = Array.from({ length: 900 }, (_, at) => show(at)).join("\r");
    using folder = new InputFolder({ a: `begin\n${line}\nend\n` });
    for (const format of [text(), text({ as: "bytes" })]) {
      expect(await valuesOf(format, [folder.split("a")])).toEqual(["begin", line, "end"]);
    }
  });
});
