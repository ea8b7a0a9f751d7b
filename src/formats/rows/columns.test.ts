import { expect, test } from "vitest";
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
