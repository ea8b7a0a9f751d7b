import { expect, it } from "vitest";
import type { SlotRequest } from "./slot-message.ts";
import { ValueBroker } from "./value-broker.ts";

const value = { bytes: 8 };

/** Slots that note what their threads are told. */
function slotsOf(shared: ValueBroker, told: string[]) {
  return ["a", "b", "c"].map((name) => ({
    postMessage(request: SlotRequest) {
      told.push(`${name} ${"value" in request && request.value === value ? "gets" : "makes"}`);
    },
    send(type: "shared-wanted" | "shared-failed" | "shared-made") {
      shared.handle(this, { type, key: "table", value }, this);
    },
  }));
}

it("one slot makes a value, and those that wait or come later get it", () => {
  const [shared, told] = [new ValueBroker(), [] as string[]];
  const [a, b, c] = slotsOf(shared, told);
  for (const slot of [a!, b!]) slot.send("shared-wanted");
  a!.send("shared-made");
  shared.release(a!);
  c!.send("shared-wanted");
  expect(told).toEqual(["a makes", "b gets", "c gets"]);
});

it("the next slot makes a value whose maker has failed or died", () => {
  const [shared, told] = [new ValueBroker(), [] as string[]];
  const [a, b, c] = slotsOf(shared, told);
  for (const slot of [a!, b!, c!]) slot.send("shared-wanted");
  a!.send("shared-failed");
  shared.release(a!);
  expect(told).toEqual(["a makes", "b makes"]);
  shared.release(b!);
  expect(told).toEqual(["a makes", "b makes", "c makes"]);
});

it("a value that no slot uses is dropped", () => {
  const [shared, told] = [new ValueBroker(), [] as string[]];
  const [a, b] = slotsOf(shared, told);
  a!.send("shared-wanted");
  a!.send("shared-made");
  shared.release(a!);
  b!.send("shared-wanted");
  expect(told).toEqual(["a makes", "b makes"]);
});
