import { expect, test } from "vitest";
import { definedIn, rememberDefinition } from "../api/defined-in.ts";
import { SheafError } from "./error.ts";

/** Loads a module again, as another copy of Sheaf would. */
const copyOf = async <T>(path: string): Promise<T> => (await import(`${path}?another-copy`)) as T;

test("a job that was defined with one copy of Sheaf runs with another", async () => {
  const copy = await copyOf<typeof import("../api/defined-in.ts")>("../api/defined-in.ts");
  expect(copy.rememberDefinition).not.toBe(rememberDefinition);
  const define = (job = {}): object => {
    rememberDefinition(job, define);
    return job;
  };
  const job = define();
  expect(definedIn(job)).toContain("one-in-process.test");
  expect(copy.definedIn(job)).toBe(definedIn(job));
});

test("an error of one copy is a SheafError for the other, and other errors are not", async () => {
  const copy = await copyOf<typeof import("./error.ts")>("./error.ts");
  expect(copy.SheafError).not.toBe(SheafError);
  class Special extends SheafError {}
  const error = new copy.SheafError("USAGE", "wrong");
  expect(error instanceof SheafError).toBe(true);
  expect(new Special("USAGE", "wrong") instanceof copy.SheafError).toBe(true);
  expect(error instanceof Special).toBe(false);
  expect(new Special("USAGE", "wrong") instanceof Special).toBe(true);
  for (const other of [new Error("wrong"), { name: "SheafError" }, null, "SheafError"])
    expect((other as unknown) instanceof SheafError).toBe(false);
});
