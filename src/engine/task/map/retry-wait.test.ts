import { expect, test } from "vitest";
import { SheafError } from "../../../base/error.ts";
import { retryWaitMs } from "./retry-wait.ts";

const failed = (cause: unknown): Error => new Error("failed", { cause });
const answer = (status: number, after?: string): Response =>
  new Response("", { status, headers: after === undefined ? {} : { "retry-after": after } });

test.each<[string, unknown, number | undefined]>([
  ["a wait that doubles with each failure", new Error("lost"), 2000],
  ["a connection that fails in fetch", new TypeError("fetch failed", { cause: "reset" }), 2000],
  ["anything that is thrown", "busy", 2000],
  ["a server that fails", failed(answer(500)), 2000],
  ["the seconds of Retry-After", failed(answer(503, "7")), 7000],
  ["a date that has passed", failed(answer(429, "Wed, 21 Oct 2015 07:28:00 GMT")), 0],
  ["a header of a library", { response: { status: 503, headers: { "Retry-After": "3" } } }, 3000],
  ["the time in the job's own error", Object.assign(new Error("busy"), { retryAfter: 1.5 }), 1500],
  ["an invalid Retry-After", failed(answer(503, "soon")), 2000],
  ["no retry if the wait is longer than an hour", failed(answer(503, "86400")), undefined],
  ["no retry for the status 404", failed(answer(404, "1")), undefined],
  ["no retry for a mistake in the code", new TypeError("x is not a function"), undefined],
  ["no retry for an undefined name", new ReferenceError("x is not defined"), undefined],
  ["no retry for a value that a codec refuses", new SheafError("VALUE_INVALID", "no"), undefined],
])("retryWaitMs: %s", (_what, thrown, expected) => {
  expect(retryWaitMs(thrown, 2, 0.999999)).toBe(expected);
});
