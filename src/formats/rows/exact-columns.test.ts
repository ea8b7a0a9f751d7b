import { expect, test } from "vitest";
import { exactColumn } from "./exact-columns.ts";

test("exactColumn accepts a UUID with any one byte changed only if it still is one in lower case", () => {
  const wrong: string[] = [];
  for (let change = 0; change < 36 * 256; change++) {
    const bytes = Buffer.from("09af90fa-0f9a-a9f0-f0a9-9a0f09afaf90");
    bytes[change >> 8] = change & 255;
    const [text, places] = [bytes.toString("latin1"), Int32Array.of(0, -1, 0, 36)];
    const column = exactColumn({ kind: "text", bytes, places, at: () => text }, "uuid");
    if (!column === /^[\da-f]{8}(-[\da-f]{4}){4}[\da-f]{8}$/.test(text)) wrong.push(text);
  }
  expect(wrong).toEqual([]);
});
