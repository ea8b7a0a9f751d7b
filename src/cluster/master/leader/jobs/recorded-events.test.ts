import { expect, test } from "vitest";
import { MESSAGE_CHARS_MAX } from "../../../rpc/limits.ts";
import { eventFromWire, eventToWire } from "../../../rpc/wire/event.ts";
import { boundedEvent } from "./recorded-events.ts";

const message = "€".repeat(MESSAGE_CHARS_MAX + 1);

test.each([
  { type: "warning", message } as const,
  { type: "job-ended", ok: false, error: { code: "USER_CODE", message } } as const,
])("clients take an event of type $type, however much it says", (said) => {
  const event = boundedEvent(said);
  const numbered = { sequence: 1, timeMs: 0, event, worker: undefined };
  expect(eventFromWire("event", eventToWire(numbered)).event).toEqual(event);
});
