import * as crypto from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { quickCreateHash } from "./quick-hash.ts";

const createHash = vi.fn(crypto.createHash);
const quick = quickCreateHash({ ...crypto, createHash })!;

const text = fc.string({ unit: fc.constantFrom("a", "é", "f0", "\0", "\ud83d", "\ude00") });
const encoding = fc.constantFrom(undefined, "hex", "base64", "base64url", "utf8", "latin1", "?");
const call = fc.oneof(
  fc.tuple(fc.constant("update"), text),
  fc.tuple(fc.constant("update"), fc.oneof(text, fc.uint8Array(), fc.constant(7)), encoding),
  fc.tuple(fc.constant("digest"), encoding),
  fc.tuple(fc.constant("copy")),
);

function outcomeOf<T>(run: () => T): T | string {
  try {
    return run();
  } catch (error) {
    return String(error);
  }
}

test("quickCreateHash gives the results and errors of createHash", async () => {
  const algorithm = fc.constantFrom("md5", "sha1", "sha256", "sha512", "SHA224", "none");
  const property = fc.property(algorithm, fc.array(call, { maxLength: 5 }), (name, calls) => {
    const outcomesOf = (create: typeof quick) => {
      const hash = outcomeOf(() => create(name));
      if (typeof hash === "string") return hash;
      return calls.map(([method, ...args]) =>
        outcomeOf(() => {
          const result = Reflect.apply(hash[method], hash, args);
          return result === hash || (method === "copy" ? result.digest("hex") : result);
        }),
      );
    };
    expect(outcomesOf(quick)).toEqual(outcomesOf(crypto.createHash));
  });
  await fc.assert(property, { numRuns: 3000 });
});

test("the digest of one string makes no real Hash", () => {
  createHash.mockClear();
  expect(quick("md5").update("a").digest("hex")).toBe("0cc175b9c0f1b6a831c399e269772661");
  expect(createHash).not.toHaveBeenCalled();
});

test("its object is a Hash, and a stream", async () => {
  const hash = quick("sha1").update("a");
  expect(hash).toBeInstanceOf(crypto.Hash);
  const piped = await buffer(Readable.from(["b", "c"]).pipe(hash));
  expect(piped.toString("hex")).toBe(crypto.hash("sha1", "abc"));
});
