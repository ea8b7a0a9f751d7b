/** Writes tar archives, and reads input as a map task does, for the tests of archives. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import type { InputFormat } from "../../src/api/input.ts";
import type { SheafError } from "../../src/base/error.ts";
import { planInput } from "../../src/engine/plan/input/plan-input.ts";
import { planSplits } from "../../src/engine/plan/input/plan-splits.ts";
import { openReader } from "../../src/engine/task/read/open-reader.ts";
import type { InputFolder } from "./input-folder.ts";

type Format = InputFormat<unknown, unknown>;

/** The path and the value of each record, or the code of its error. */
export async function read(
  format: Format,
  folder: InputFolder,
  { isLenient = false, isPlanned = true, inputs = ["."] } = {},
): Promise<string[]> {
  const found = isPlanned ? await planInput(inputs, folder.path) : await folder.find(".");
  const splits = planSplits(found, { splittable: format.splittable, splitBytes: 700, slots: 1 });
  const seen: string[] = [];
  for (const split of splits) {
    const reader = isLenient
      ? openReader(format, split, { onAlive() {} })
      : openReader(format, split);
    while (await reader.fill()) {
      for (;;) {
        try {
          if (!reader.next()) break;
          seen.push(`${reader.position.path}: ${JSON.stringify(reader.value)}`);
        } catch (error) {
          seen.push(`${reader.position.path}: ${(error as SheafError).code}`);
        }
      }
    }
    reader.close();
  }
  return seen;
}

/** An archive by the program tar of these files of a folder, in this order. */
export function tarOf(folder: InputFolder, names: readonly string[], ...flags: string[]): Buffer {
  execFileSync("tar", [...flags, "-cf", folder.at("all.tar"), "-C", folder.path, ...names]);
  return readFileSync(folder.at("all.tar"));
}
