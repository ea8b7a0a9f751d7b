import { expect, test } from "vitest";
import { ndjson } from "../json/ndjson.ts";
import { parquet } from "../parquet/parquet.ts";
import { columnIndexes } from "./columns.ts";

test("columnIndexes does not scan the names again for each column", () => {
  let reads = 0;
  const names = new Proxy(
    Array.from({ length: 500 }, (_, index) => `Column ${index}`),
    {
      get(target, key): unknown {
        reads++;
        return Reflect.get(target, key);
      },
    },
  );
  for (let at = 0; at < 500; at++) expect(columnIndexes(`column_${at}`, names)).toEqual([at]);
  expect(reads).toBeLessThan(3 * 500);
});

test.each([
  [["string"], /\[.*string.*\]\. Read a list or a struct as "json"/],
  [{ city: "string" }, /city.*\. Read a list or a struct as "json"/],
])("a reader that gets the nested type %j names it, and what to write", (type, message) => {
  const options = { columns: { a: type as never } };
  expect(() => parquet(options)).toThrow(message);
  expect(() => ndjson(options)).toThrow(message);
});
