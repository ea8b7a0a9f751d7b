/**
 * `emit.all` gives words to a kernel. Threads must still have the output of the sequential executor.
 * Without kernels it is a loop over `emit`, which `equality.test.ts` covers.
 */

import { test } from "vitest";
import { KEY_BYTES_MAX } from "../../src/base/limits.ts";
import { expectEqual } from "./support/equal-runs.ts";
import { jobFile } from "./support/run-folder.ts";

test.each([
  ["words of lines", "text()", "emit.all(words(line), line.length)"],
  ["words of bytes", 'text({ as: "bytes" })', "emit.all(words(line), line.length)"],
  ["words that were begun", "text()", "const all = words(line); all.next(); emit.all(all, 1)"],
  ["words of another text", "text()", "emit.all(words(line.toUpperCase()), 1)"],
  ["words twice", "text()", "const all = words(line); emit.all(all, 1); emit.all(all, 1)"],
  ["any keys", "text()", "emit.all(new Set(line), 2)"],
  ["no words, whose value nobody asks for", "text()", 'emit.all(words("-"), NaN)'],
  ["no words of a line", "text()", "emit.all(words(line), /\\p{L}/u.test(line) ? 1 : NaN)"],
  [
    "a word that is too long, and what is before it",
    "text()",
    "try { emit.all(words(line), 1) } catch {}",
  ],
  [
    "a word of bytes that is too long, and what is before it",
    'text({ as: "bytes" })',
    "try { emit.all(words(line), 1) } catch {}",
  ],
])("emit.all of %s", async (name, input, map) => {
  const lines = Array.from({ length: 400 }, (_, i) => {
    const letters = String.fromCharCode(97 + (i % 26), 97 + (i % 7));
    return `${letters.repeat((i % 6) + 1)} the-${letters}${i % 5 === 0 ? "é" : ""} a${"\r".repeat(i % 2)}\n`;
  });
  const tooLong = name.includes("too long") ? `the ${"z".repeat(KEY_BYTES_MAX + 1)} never\n` : "";
  const long = `-\n${"x".repeat(3000)} ${"word ".repeat(1200)}\n${tooLong}`;
  const digest = `reduce(_key, values, emit) {
    let digest = 0;
    for (const value of values) digest = (digest * 31 + value) % 1000003;
    emit(digest);
  },`;
  const xor = `combine: (a, b) => a ^ b,
  reduce(_key, values, emit) {
    emit([...values].reduce((a, b) => a ^ b));
  },`;
  for (const fold of ["combine: sum, reduce: sum,", "combine: max, reduce: max,", xor, digest]) {
    await expectEqual(
      jobFile({
        definition: `  input: ${input},
  intermediate: { key: string(), value: int() },
  map(_position, line, emit) {
    ${map};
  },
  ${fold}
`,
      }),
      lines.join("") + long,
      // A thousand splits of a word are too many.
      tooLong === "" ? 1024 : 1 << 16,
    );
  }
});
