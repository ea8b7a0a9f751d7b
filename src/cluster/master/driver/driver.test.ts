import { expect, test, vi } from "vitest";
import { Driver } from "./driver.ts";
import { DriverMemory } from "./driver-memory.ts";
import type { DriverData, FromDriver } from "./driver-message.ts";
import { DriverThreads } from "./driver-threads.ts";

vi.mock("node:worker_threads", () => ({
  getEnvironmentData: () => undefined,
  setEnvironmentData: () => undefined,
  Worker: class {
    constructor() {
      throw new Error("Worker initialization failure: EAGAIN");
    }
  },
}));

test("only the job fails if the system cannot start a thread for its driver", async () => {
  const data = { spec: { environment: {} } } as unknown as DriverData;
  const heard = await new Promise<FromDriver>((resolve) => {
    const driver = new Driver(data, new DriverThreads(new DriverMemory()), resolve);
    driver.stop();
  });
  const message =
    "The job failed while it was planned: no thread could be started for its driver: " +
    "Worker initialization failure: EAGAIN.";
  const error = { code: "THREAD_DIED", message };
  expect(heard).toEqual({ type: "event", event: { type: "job-ended", ok: false, error } });
});
