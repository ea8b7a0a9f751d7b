import { cpSync, renameSync } from "node:fs";
import { run } from "sheaf";
import { expect, test } from "vitest";
import { jobFile, RunFolder } from "../../../test/integration/support/run-folder.ts";
import { verifyOutputFile } from "./verify-output.ts";

test("a file is whole if its run died before it published the manifest", async () => {
  const definition = `input: text(), intermediate: { key: string(), value: int() },
  map: (_position, line, emit) => emit(line, 1), reduce: sum,`;
  using folder = new RunFolder({ old: "a\n", new: "b\nc\n", "job.ts": jobFile({ definition }) });
  const options = { output: "r.txt", oneFile: true, overwrite: true, cwd: folder.path };
  await run("job.ts", { ...options, inputs: ["old"] });
  renameSync(folder.at(".r.txt.sheaf"), folder.at("old-manifest"));
  await run("job.ts", { ...options, inputs: ["new"] });
  cpSync(folder.at(".r.txt.sheaf"), folder.at("..r.txt.sheaf.sheaf-1/new"), { recursive: true });
  cpSync(folder.at("old-manifest"), folder.at(".r.txt.sheaf"), { recursive: true });
  expect(verifyOutputFile(folder.at("r.txt")).problems).toEqual([]);
  folder.write("r.txt", "changed");
  expect(verifyOutputFile(folder.at("r.txt")).problems).toHaveLength(1);
});
