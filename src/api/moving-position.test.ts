import { inspect } from "node:util";
import { expect, test } from "vitest";
import { fromLast, lastForm } from "../../test/support/forms.ts";
import { inputFile } from "../../test/support/input-bytes.ts";
import { structured } from "./codec/structured.ts";
import { MovingPosition } from "./moving-position.ts";

test("a position is copied, stored and shown with the fields that a job knows", () => {
  const position = new MovingPosition();
  position.moveToBlock(inputFile(200, { name: "a.txt", index: 2 }), 100);
  position.at = 7;
  const fields = { path: "a.txt", fileIndex: 2, offset: 107 };
  const codec = structured<unknown>();
  expect({ ...position }).toStrictEqual(fields);
  expect(structuredClone(position)).toStrictEqual(fields);
  expect(fromLast(codec, lastForm(codec, position))).toStrictEqual(fields);
  expect(JSON.parse(JSON.stringify(position))).toStrictEqual(fields);
  expect(Object.entries(position)).toStrictEqual(Object.entries(fields));
  expect(inspect(position)).toContain("path: 'a.txt', fileIndex: 2");
  position.afterMark = 107;
  expect({ ...position }).toHaveProperty("offset", 0);
});
