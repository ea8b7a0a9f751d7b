import { expect, test } from "vitest";
import { attemptNumber, jobId, taskIndex } from "../../../base/ids.ts";
import { Recorded, SessionRequest } from "../generated/sheaf/v1/worker.ts";
import { attemptToWire } from "./attempt.ts";
import { messageCodec } from "./message-codec.ts";

const texts = messageCodec<string, Recorded>(
  Recorded,
  (text) => ({
    attempts: [
      attemptToWire({
        job: jobId(text),
        phase: "sample",
        task: taskIndex(0),
        attempt: attemptNumber(0),
      }),
    ],
  }),
  ({ attempts }) => attempts[0]!.jobId,
);

test("the bytes of a message do not change while others of any size are written", () => {
  const long = "x".repeat(100_000);
  const messages = ["first", long, "second", "third"].map(
    (text) => [text, texts.encode(text)] as const,
  );
  for (const [text, bytes] of messages) expect(texts.decode(bytes)).toBe(text);
});

test("a message that cannot be written does not affect the next one", () => {
  const broken = messageCodec<number, SessionRequest>(
    SessionRequest,
    (sequence) => ({
      term: 7,
      incarnation: "life",
      message: { $case: "pong", value: { sequence } },
    }),
    () => 0,
  );
  expect(() => broken.encode(-1.5)).toThrow();
  expect(texts.decode(texts.encode("whole"))).toBe("whole");
});
