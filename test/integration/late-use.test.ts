/**
 * A function uses its arguments after its call has ended, or a second time, mostly in async code
 * that nothing awaits. The run must fail and say where, because the output would be wrong.
 */

import { describe, expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";
import {
  failedAttempts,
  failJob,
  failOnce,
  runJob,
  STRINGS_TO_INTS,
  textJob,
  WORDS,
} from "./support/text-job.ts";

describe("a function uses its arguments after its call has ended", () => {
  const FORGOTTEN_AWAIT = `
  async map(_position, line, emit) {
    line.split(" ").forEach(async (word) => {
      await new Promise((resolve) => setTimeout(resolve, 2));
      emit(word, 1);
    });
    await null;
  },
  reduce: sum,`;

  test.each([
    ["an async function inside forEach", FORGOTTEN_AWAIT],
    [
      "an async function that nobody awaits",
      `
  map(_position, line, emit) {
    void (async () => { await null; emit(line, 1); })();
  },
  reduce: sum,`,
    ],
  ])("emit of map: %s", async (_what, functions) => {
    using folder = new RunFolder({
      "job.ts": textJob(STRINGS_TO_INTS + functions),
      "in/text.txt": "a b\n".repeat(400),
    });
    for (const skipBadRecords of [0, 5]) {
      const failed = await folder.fail({ skipBadRecords });
      const { message } = failed.error;
      expect(message).toContain("emit() was called after map had returned");
      expect(message).toContain("await everything that it starts");
      expect(message).toMatch(/> +\d+ \| .*emit\(/);
      // The code is wrong and not a record, and another attempt would fail too.
      expect(message).not.toContain("The record:");
      expect(failedAttempts(failed).filter((line) => line.endsWith("last"))).toHaveLength(1);
      expect(failedAttempts(failed).length).toBeLessThanOrEqual(2);
    }
  });

  test("emit of map, whose error is caught", async () => {
    const failed = await failJob(`${STRINGS_TO_INTS}
  map(_position, line, emit) {
    const later = async () => { await null; emit(line, 1); };
    later().catch(() => {});
  },
  reduce: sum,`);
    expect(failed.error.message).toMatch(/^emit\(\) was called 3 times after map or reduce/);
  });

  test("a warning appears once if something still runs after the waiting time", async () => {
    const ran = await runJob(
      `${STRINGS_TO_INTS}
  map(_position, line, emit) {
    setTimeout(() => emit(line, 1), 60_000);
  },
  reduce: sum,`,
      { slots: 1 },
    );
    const warnings = ran.events.filter(({ type }) => type === "warning");
    expect(warnings).toHaveLength(1);
    expect(warnings[0]).toMatchObject({
      message: expect.stringMatching(/map functions have returned.*still running \(Timeout\)/),
    });
  });

  test("values and emit of reduce, by an async function that nobody awaits", async () => {
    const failed = await failJob(`${STRINGS_TO_INTS}
${WORDS}
  async reduce(_key, values, emit) {
    void (async () => { for (const v of values) { await null; await null; await null; emit(v); } })();
  },`);
    expect(failed.error.message).toContain("after reduce had returned");
    expect(failed.error.message).toMatch(/> 7 \|/);
  });

  test("values, when reduce returned before it read them", async () => {
    const failed = await failJob(`${STRINGS_TO_INTS}
${WORDS}
  reduce(_key, values, emit) {
    void Promise.resolve().then(() => { for (const v of values) emit(v); });
  },`);
    expect(failed.error.message).toContain("values of a key were read after reduce had returned");
  });

  test("values, a second time", async () => {
    for (const inline of [false, true]) {
      const failed = await failOnce(
        `${STRINGS_TO_INTS}
${WORDS}
  reduce(_key, values, emit) {
    const count = [...values].length;
    for (const v of values) emit(v / count);
  },`,
        { inline },
      );
      expect(failed.error.code).toBe("USER_CODE");
      expect(failed.error.message).toContain("values of a key can be iterated only once");
      expect(failed.error.message).toMatch(/> +8 \| {5}for \(const v of values\)/);
    }
  });
});
