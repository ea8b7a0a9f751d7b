/**
 * The standard health service of gRPC. It tells load balancers, Kubernetes and people whether a
 * server and each of its services can answer. It needs no certificate and no token.
 *
 * We do not use the package grpc-health-check, because it needs a second library for protocol
 * buffers, and the code to use it would be longer than this file.
 */

import { SheafError } from "../../../base/error.ts";
import { contract } from "../contract.ts";
import {
  HealthCheckRequest,
  HealthCheckResponse,
  HealthCheckResponse_ServingStatus,
  HealthDefinition,
} from "../generated/grpc/health/v1/health.ts";
import { OutgoingQueue } from "../outgoing-queue.ts";
import { type Service, service } from "../server/serve.ts";
import { choice, numberOf, text } from "../wire/checks.ts";
import { messageCodec } from "../wire/message-codec.ts";

/** The state of a service. */
export type Health = "serving" | "not-serving" | "unknown-service";

const STATUSES: Readonly<Record<Health, HealthCheckResponse_ServingStatus>> = {
  serving: HealthCheckResponse_ServingStatus.SERVING,
  "not-serving": HealthCheckResponse_ServingStatus.NOT_SERVING,
  "unknown-service": HealthCheckResponse_ServingStatus.SERVICE_UNKNOWN,
};

export const healthService = contract(HealthDefinition, "anyone", {
  check: healthMethod(),
  watch: healthMethod(),
});

function healthMethod() {
  return {
    request: messageCodec<string, HealthCheckRequest>(
      HealthCheckRequest,
      (name) => ({ service: name }),
      (wire) => text("service", wire.service),
    ),
    answer: messageCodec<Health, HealthCheckResponse>(
      HealthCheckResponse,
      (health) => ({ status: numberOf(health, STATUSES) }),
      (wire) => choice("status", wire.status, STATUSES),
    ),
  };
}

/** How many changes may wait to be sent to one watcher. */
const CHANGES_MAX = 16;
const WATCHERS_MAX = 100;

/** The state of a server's services. The server's owner calls `set` when a state changes. */
export class HealthRegister {
  readonly #healths = new Map<string, Health>();
  readonly #watchers = new Set<{ name: string; changes: OutgoingQueue<Health> }>();

  /**
   * The name "" stands for the whole server, which serves from the start. Other services are
   * unknown until `set` is called.
   */
  constructor() {
    this.#healths.set("", "serving");
  }

  set(name: string, health: "serving" | "not-serving"): void {
    if (this.#healths.get(name) === health) return;
    this.#healths.set(name, health);
    for (const watcher of this.#watchers) {
      // If too many changes wait for a watcher, its call ends. It may call `watch` again.
      if (watcher.name === name && !watcher.changes.push(health)) watcher.changes.end();
    }
  }

  /** The health service itself. */
  service(): Service {
    return service(healthService, {
      check: async (name) => {
        const health = this.#healths.get(name);
        if (health !== undefined) return health;
        throw new SheafError("NOT_FOUND", `There is no service "${name}" here.`);
      },
      watch: (name, { signal }) => this.#watch(name, signal),
    });
  }

  async *#watch(name: string, signal: AbortSignal): AsyncGenerator<Health> {
    if (this.#watchers.size >= WATCHERS_MAX) {
      throw new SheafError("LIMIT_REACHED", `There are already ${WATCHERS_MAX} watchers.`);
    }
    const changes = new OutgoingQueue<Health>(CHANGES_MAX);
    const watcher = { name, changes };
    this.#watchers.add(watcher);
    signal.addEventListener("abort", () => changes.end(), { once: true });
    try {
      yield this.#healths.get(name) ?? "unknown-service";
      yield* changes;
    } finally {
      this.#watchers.delete(watcher);
    }
  }
}
