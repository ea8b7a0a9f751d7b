/**
 * What the operators of a task have to do after its last record. They are added from the sinks
 * upwards and end in the reverse order, so that each can still pass records on to its readers.
 */

import { Calls } from "./calls.ts";
import type { FlowTask, Sink } from "./flow-task.ts";
import type { Edge, Profile } from "./profile.ts";

type Ending = Pick<Sink, "finish" | "discard">;

export class Endings {
  readonly #profile: Profile;
  readonly #all: Ending[] = [];
  readonly #edges = new Map<Ending, Edge>();

  constructor(profile: Profile) {
    this.#profile = profile;
  }

  add(ending: Ending): void {
    this.#all.push(ending);
  }

  /** The time of those that have no edge yet counts for this one. */
  assignTo(edge: Edge): void {
    for (const it of this.#all) if (!this.#edges.has(it)) this.#edges.set(it, edge);
  }

  async beginCalls(): Promise<void> {
    for (const ending of [...this.#all].reverse())
      if (ending instanceof Calls)
        await this.#profile.during(this.#edges.get(ending)!, () => ending.begin());
  }

  async finish({ progress }: FlowTask): Promise<void> {
    for (const ending of [...this.#all].reverse()) {
      // No record is to blame for what fails from here on, unless a call names it.
      progress.skipRecord();
      await this.#profile.during(this.#edges.get(ending)!, () => ending.finish?.());
    }
  }

  discard(): void {
    for (const ending of this.#all) ending.discard?.();
  }
}
