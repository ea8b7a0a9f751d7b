import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { pathText, portableName, portablePath, systemPath, textOfBytes } from "./path-bytes.ts";

/** Bytes of a path: text and stray bytes in any mixture, no NUL. */
const anyBytes = fc
  .array(
    fc.oneof(
      fc.string({ unit: "grapheme", maxLength: 3 }).map((text) => Buffer.from(text)),
      fc.uint8Array({ min: 1, maxLength: 3 }).map((bytes) => Buffer.from(bytes)),
      fc.constantFrom("%", "%E9", "é", "\ufffd", "\ud83d\ude00").map((text) => Buffer.from(text)),
    ),
    { maxLength: 6 },
  )
  .map((pieces) => Buffer.concat([Buffer.from("/"), ...pieces]));

function bytesOf(path: string): Buffer {
  return Buffer.from(systemPath(path) as Buffer);
}

describe("a path whose bytes are not UTF-8", () => {
  test("converts to both forms and back without a change", async () => {
    await fc.assert(
      fc.property(anyBytes, (bytes) => {
        const text = textOfBytes(bytes);
        const portable = portablePath(text);
        expect(Buffer.from(portable).toString()).toBe(portable);
        expect(bytesOf(text).equals(bytes)).toBe(true);
        expect(bytesOf(portable).equals(bytes)).toBe(true);
        expect(pathText(portable)).toBe(text);
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  test("is sent as a file: URL, and any other path as it is", () => {
    const latin1 = textOfBytes(Buffer.from("/100%/été/caf\xe9.txt", "latin1"));
    expect(portablePath(latin1)).toBe("file:///100%25/%E9t%E9/caf%E9.txt");
    expect(portableName(latin1.slice(6))).toBe("%E9t%E9/caf%E9.txt");
    for (const path of ["/100%/été/caf%E9.txt", "/\ufffd", "/😀"]) {
      expect(portablePath(path)).toBe(path);
      expect(systemPath(path)).toBe(path);
    }
  });

  test.runIf(process.platform === "linux")("opens the file", () => {
    const folder = mkdtempSync(join(tmpdir(), "sheaf-bytes-"));
    try {
      writeFileSync(Buffer.concat([Buffer.from(`${folder}/caf`), Buffer.of(0xe9)]), "coffee");
      const [name] = readdirSync(folder, { encoding: "buffer" });
      const path = portablePath(`${folder}/${textOfBytes(name!)}`);
      expect(path).toBe(`file://${folder}/caf%E9`);
      expect(readFileSync(systemPath(path), "utf8")).toBe("coffee");
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
