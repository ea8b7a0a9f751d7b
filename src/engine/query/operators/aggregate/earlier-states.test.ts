import { expect, test } from "vitest";
import type { RecordSource } from "../../../shuffle/record-source.ts";
import { ProgressCells } from "../../../task/progress.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import type { FlowTask } from "../flow-task.ts";
import { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import { aggregateReducer } from "./final-rows.ts";

/**
 * The keys and values that format 3 has for four map tasks with one row each. Their values are 1, 2,
 * 2 and 3, and for `countDistinct` "x1", "x2", "x2" and 3.
 */
const RECORDS = [
  ...[40, 41, 42, 43].map((task) => `0001 ${task}5b5d`),
  "803061000004 4007016140404041000000000000f03f41424140",
  "803061000004 4107016140404041000000000000004041424240",
  "803061000004 4207016140404041000000000000004041424240",
  "803061000004 4307016140404041000000000000084041424340",
  "8030610001190c04 43",
  ...["80306100013078310004 40", "80306100013078320004 41", "80306100013078320004 42"],
  ...["803061000204 4041", "803061000204 4142", "803061000204 4242", "803061000204 4343"],
];

function sourceOf(lines: string[]) {
  const source = {
    keyStart: 0,
    valueStart: 0,
    next() {
      const [key, value] =
        lines
          .shift()
          ?.split(" ")
          .map((it) => Buffer.from(it, "hex")) ?? [];
      Object.assign(source, {
        keyBytes: key,
        keyEnd: key?.length,
        valueBytes: value,
        valueEnd: value?.length,
      });
      return key !== undefined;
    },
  };
  return source as RecordSource;
}

test("aggregateReducer reads the shuffle of a task that format 3 has kept for a replay", () => {
  const progress = new ProgressCells();
  const task = { progress, spec: { memoryBytes: 2 ** 24 }, work: { shuffles: [0] } };
  const measures = ["countDistinct", "list", "quantile", "sum"].map((kind) => ({
    kind,
    name: kind,
    share: 0.5,
  }));
  const operator = { descending: [], grouping: { names: ["k"] }, measures };
  const reducer = aggregateReducer(
    task as unknown as FlowTask,
    operator as unknown as OperatorOf<"aggregate">,
  );
  const groups = new ShuffleGroups(
    { records: sourceOf([...RECORDS]), batches: undefined },
    progress,
  );
  groups.nextGroup();
  expect([...reducer.reduce(groups)]).toEqual([
    { k: "a", countDistinct: 3, list: [1, 2, 2, 3], quantile: 2, sum: 8 },
  ]);
  expect(groups.nextGroup()).toBe(false);
});
