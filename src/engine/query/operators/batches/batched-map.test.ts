import { expect, test } from "vitest";
import { type Batch, rowRange, valueAt } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { ProgressCells } from "../../../task/progress.ts";
import { INPUT } from "../../expressions/expression.ts";
import { returnedBy } from "../../expressions/field-uses.ts";
import { liftAlone } from "../../expressions/lift-alone.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder } from "../encoding/record-encoder.ts";
import { BatchedMap } from "./batched-map.ts";
import { ColumnDecoder } from "./column-decoder.ts";

const ROWS = rowRange(0, 100);

test.each([
  ["texts", (row: { size: number }) => "x".repeat(row.size)],
  ["lists", (row: { size: number }) => new Array(row.size / 32)],
])("a map stops when its %s are large", (_, f) => {
  const values = new Float64Array(ROWS.length).fill(2 ** 20);
  const columns = [{ kind: "number", values, mayLack: false } as const];
  const batch: Batch = { names: ["size"], columns, rows: ROWS };
  const options = { progress: new ProgressCells(), id: 0, scope: undefined, isLast: true };
  const map = new BatchedMap(
    [{ f, returned: returnedBy(liftAlone(f, [INPUT]))!, isPure: true, isRepeatable: false }],
    options,
  );
  expect(map.columnsOf(batch, 0)!.rows).toEqual(rowRange(0, 5));
});

test("a batch that has failed leaves nothing behind", () => {
  const f = (row: { size: number }) => (row.size > 0 ? row.size : "XL".repeat(row.size + 1));
  const options = { progress: new ProgressCells(), id: 0, scope: undefined, isLast: true };
  const map = new BatchedMap(
    [{ f, returned: returnedBy(liftAlone(f, [INPUT]))!, isPure: true, isRepeatable: false }],
    options,
  );
  const resultsOf = (...sizes: number[]) => {
    const columns = [{ kind: "number", values: Float64Array.from(sizes), mayLack: false } as const];
    const found = map.columnsOf({ names: ["size"], columns, rows: rowRange(0, sizes.length) }, 0)!;
    return sizes.map((_, row) => valueAt(found.columns[0]!, row));
  };
  expect(() => resultsOf(0, 0, -2)).toThrow(RangeError);
  expect(resultsOf(40, 0)).toEqual([40, "XL"]);
});

test("a large value that all rows repeat is not held for each", () => {
  const [encoder, writer, columns] = [new RecordEncoder(), new ByteWriter(), new ColumnDecoder()];
  const value = ["x".repeat(100_000)];
  encoder.write(writer, value, {});
  columns.begin(writer.bytes, ROWS);
  const column = columns.read(new RecordDecoder(encoder.shapes), false);
  const given = Array.from(ROWS, (row) => valueAt(column, row));
  const held = given.filter((each, row) => each === valueAt(column, row));
  expect(held.length).toBeLessThan(25);
  expect([valueAt(column, 0), valueAt(column, 99)]).toEqual([value, value]);
});
