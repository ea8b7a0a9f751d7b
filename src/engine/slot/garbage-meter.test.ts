import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { GarbageMeter } from "./garbage-meter.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

describe("GarbageMeter", () => {
  it("has the collections since the attempt began, and no earlier ones", async () => {
    const meter = new GarbageMeter();
    meter.begin(performance.now());
    meter.tick(performance.now());
    collectGarbage();
    meter.end();
    await meter.settle();
    expect(meter.read(performance.now() + 10)).toBeGreaterThan(0);
    collectGarbage();
    meter.begin(performance.now());
    meter.end();
    await meter.settle();
    expect(meter.read(performance.now() + 10)).toBe(0);
  });

  it("listens ever less to a long attempt, and still knows its share", () => {
    // A thread that collects garbage for 1 ms in every 100 ms, and tells at the end.
    const pending: { startTime: number; duration: number }[] = [];
    let isListening = false;
    const meter = new GarbageMeter(() => ({
      observe: () => {
        isListening = true;
      },
      disconnect: () => {
        isListening = false;
      },
      takeRecords: () => pending.splice(0),
    }));
    const hourMs = 3_600_000;
    meter.begin(0);
    for (let nowMs = 0; nowMs < hourMs; nowMs += 100) {
      if (isListening) pending.push({ startTime: nowMs, duration: 1 });
      if (nowMs % 200 === 0) meter.tick(nowMs);
    }
    meter.end();
    expect(isListening).toBe(true);
    expect(pending.length).toBeLessThan(1000);
    const share = meter.read(hourMs) / hourMs;
    expect(share).toBeGreaterThan(0.008);
    expect(share).toBeLessThan(0.012);
  });
});
