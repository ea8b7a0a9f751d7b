import { expect, test } from "vitest";
import { borderingFiles } from "./ruled-out-files.ts";

test("the bordering files are the first of the ruled-out folders nearest to those that are read", () => {
  const all = Array.from({ length: 200 }, (_, at) => ({ path: `/in/day=${at >> 1}/${at & 1}` }));
  const read = [...all.slice(0, 2), ...all.slice(120, 122)];
  const paths = borderingFiles(all as never, read as never).map(({ path }) => path);
  expect(paths).toHaveLength(32);
  expect(paths.slice(0, 6)).toEqual([1, 59, 61, 2, 58, 62].map((day) => `/in/day=${day}/0`));
});
