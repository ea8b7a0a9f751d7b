import { expect, onTestFinished, test, vi } from "vitest";
import { DiskCalls } from "./disk-calls.ts";

/** Makes calls that take these times in this thread. Returns where each has run. */
async function placesOf(timesMs: readonly number[], onCall = () => {}) {
  let nowMs = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const [calls, places] = [new DiskCalls(), [] as string[]];
  const inThread = (ms: number) => {
    nowMs += ms;
    onCall();
    return "thread";
  };
  for (const ms of timesMs)
    places.push(
      await calls.call(
        () => inThread(ms),
        async () => "pool",
      ),
    );
  return places;
}

const times = (count: number, ms: number) => Array.from({ length: count }, () => ms);
const shareInThread = (places: string[]) =>
  places.filter((it) => it === "thread").length / places.length;

test("a few calls go to the pool, and many quick ones stay in the thread despite a pause", async () => {
  const places = await placesOf([...times(500, 0.01), 5, ...times(500, 0.01)]);
  expect([shareInThread(places.slice(0, 128)), shareInThread(places.slice(128))]).toEqual([0, 1]);
});

test("calls go to the pool while they are slow", async () => {
  const places = await placesOf([...times(1000, 0.01), ...times(2000, 1), ...times(1000, 0.01)]);
  expect(shareInThread(places.slice(1000, 3000))).toBeLessThan(0.02);
  expect(shareInThread(places.slice(3200))).toBe(1);
});

test("the thread handles other events between its calls", async () => {
  let [events, ended] = [0, false];
  const onEvent = () => {
    events++;
    if (!ended) setImmediate(onEvent);
  };
  const seen = new Set<number>();
  onEvent();
  await placesOf(times(2128, 0.05), () => void seen.add(events));
  ended = true;
  expect(seen.size).toBeGreaterThanOrEqual(9);
  expect(seen.size).toBeLessThan(15);
});
