import { expect, it } from "vitest";
import type { SlotRequest } from "./slot-message.ts";
import { ValueBroker } from "./value-broker.ts";

const value = { bytes: 8 };

/** Slots that note what their threads are told. */
function slotsOf(shared: ValueBroker, told: string[]) {
  return ["a", "b", "c"].map((name) => ({
    postMessage(request: SlotRequest) {
      if (request.type !== "shared") return;
      const offer = request.isWanted ? "shares" : "keeps";
      told.push(`${name} ${"isWanted" in request ? offer : request.value ? "gets" : "makes"}`);
    },
    send(type: "shared-wanted" | "shared-offered" | "shared-failed" | "shared-made") {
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

it("a slot keeps a value to itself only while no other one has asked", () => {
  const told: string[] = [];
  for (const slot of slotsOf(new ValueBroker(), told).slice(0, 2)) {
    slot.send("shared-wanted");
    slot.send("shared-offered");
  }
  expect(told).toEqual(["a makes", "a keeps", "b makes", "b shares"]);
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
