import { expect, test } from "vitest";
import { placesOfPiece } from "./block-places.ts";

const node = (host: string, rack = "/default-rack") => ({ host, rack });
const BLOCKS = [
  { start: 0, end: 100, nodes: [node("a", "/r1"), node("b", "/r1")] },
  { start: 100, end: 200, nodes: [node("b", "/r1"), node("c")] },
];

test.each([
  [0, 100, ["a", "/r1", "b"]],
  [90, 190, ["/r1", "b", "c"]],
  [200, 300, []],
])("placesOfPiece names those with half of the bytes from %i to %i", (start, end, names) => {
  expect(placesOfPiece(BLOCKS, { path: "", start, end })).toEqual(names);
});
