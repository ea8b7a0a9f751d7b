import { describe, expect, test } from "vitest";
import { fromStored, TRAVELLING, toStored } from "../../../base/settings.ts";
import { settingsFromWire, settingsToWire } from "./settings.ts";

const read = (map: Record<string, string>, fields = {}) =>
  settingsFromWire("job", new Map(Object.entries(map)), fields);

describe("the settings in a message", () => {
  test.each(TRAVELLING)("$name arrives, and is kept in a master's log", (row) => {
    const other = row.kind === "folder" ? "/cache" : "max" in row ? row.max : 0.25;
    const settings = { [row.name]: row.kind === "switch" ? false : other };
    expect(settingsFromWire("job", settingsToWire(settings))).toEqual(settings);
    expect(fromStored(toStored(settings))).toEqual(settings);
  });

  test("come from the fields that earlier versions send, before the map", () => {
    expect(read({ maxAttempts: "3" }, { attemptsMax: 2 })).toEqual({ maxAttempts: 2 });
    expect(toStored({ maxAttempts: 2 })).toEqual({ attemptsMax: 2 });
  });

  test("leave out what only a later version knows, and what does not travel", () => {
    expect(read({ later: "1", slots: "2" })).toEqual({});
  });

  test.each([
    [{ maxAttempts: "101" }, {}, "job.settings.maxAttempts is 101, which is not an integer"],
    [{ skipBadRecords: "" }, {}, "job.settings.skipBadRecords is NaN"],
    [{ backups: "1" }, {}, 'job.settings.backups is neither "true" nor "false"'],
    [{}, { attemptsMax: 0 }, "job.attempts_max is 0, which is not an integer from 1 to 100"],
    [{}, { slowStart: 2 }, "job.slow_start is 2, which is not from 0 to 1"],
  ])("%o and %o are refused", (map, fields, message) => {
    expect(() => read(map, fields)).toThrow(message);
  });
});
