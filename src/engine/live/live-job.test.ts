import { expect, test } from "vitest";
import { recordCalls } from "../../api/record-calls.ts";
import * as plain from "../../index.ts";
import { liftAll } from "../query/expressions/lift.ts";
import { print } from "../query/expressions/print.ts";
import { liveJob } from "./live-job.ts";

const { csv, from } = recordCalls({ ...plain }) as unknown as typeof plain;

test("captured values are constants of one run, unless a function of the job may change any", async () => {
  let least = 1;
  const isLarge = (n: number) => n > least;
  const f = (row: { n: number }) => isLarge(row.n);
  const rows = from(csv({ columns: { n: "int" } })).filter(f);
  const printed = async (job: { kind: string }) => {
    const { bundle } = liveJob(job, "/");
    return print((await liftAll([f], { bundle, remember: (_, compute) => compute() })).get(f)!);
  };
  expect(await printed(rows)).toBe("n > 1");
  least = 2;
  expect(await printed(rows.aggregate((of) => ({ n: of.count(f) })))).toBe("n > 2");
  expect(await printed(rows.aggregate((of) => ({ n: of.sum(() => least++) })))).toBe("opaque(n)");
});
