/**
 * Connects the operators of one task. A record that is pushed into an operator is pushed on into
 * all that read it, until it is filtered out or reaches a sink. So a task is one loop, however many
 * calls the user has written.
 *
 * A batch of columns goes on as a batch for as long as the operators can take one, and from there
 * on as records.
 */

import type { Batch } from "../../api/batch.ts";
import { isSwitchedOff } from "../../kernels/slot-memory.ts";
import type { Operator } from "../graph/operators.ts";
import type { TaskFiles } from "../task/task-files.ts";
import { narrowLoop, recordsLoop } from "./batches/batch-loops.ts";
import { bestSink } from "./best.ts";
import { Calls } from "./calls.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import { type FlowTask, makerOf, type Push, type Sink } from "./flow-task.ts";
import { broadcastJoin } from "./joins.ts";
import { FieldWatch, narrowBatches, narrowPush } from "./narrow.ts";
import { outputSink, shapesSink } from "./outputs.ts";
import type { RecordUnits } from "./record-units.ts";
import { sideValues } from "./sides.ts";
import type { WorkLink } from "./work.ts";

export interface FlowParts {
  readonly task: FlowTask;
  readonly links: readonly WorkLink[];
  readonly units: RecordUnits;
  /** Undefined for a sample, which writes nothing. */
  readonly files: TaskFiles | undefined;
  /** The sink that sends the records of an operator's parent `port` through the shuffle. */
  readonly shuffleSink?: (operator: Operator, port: number) => Sink;
}

/** What has to be done after the last record. */
type Ending = Pick<Sink, "finish" | "discard">;

/** Takes the records of a batch, whose row 0 has the ordinal `base`. */
export type TakeBatch = (batch: Batch, base: number) => void;

export class Flow {
  readonly #parts: FlowParts;
  /** Each comes before those that push into it. */
  readonly #endings: Ending[] = [];
  /** By the function that takes an operator's records: what may take a batch in its place. */
  readonly #takers = new Map<Push, NonNullable<Sink["takeBatch"]>>();
  #hasBranches = false;

  constructor(parts: FlowParts) {
    this.#parts = parts;
  }

  /**
   * Connects all that reads an operator, and returns the function that takes its records. The runs
   * of a stored operator are not written again.
   */
  async from(operator: Operator, isStored = false): Promise<Push> {
    const { task, links, files } = this.#parts;
    const pushes: Push[] = [];
    const output = isStored ? -1 : task.work.outputs.findIndex(({ id }) => id === operator.id);
    if (output !== -1 && files !== undefined) {
      const open = () => files.open(output, task.work.outputs[output]!.location);
      pushes.push(this.#entryOf(await outputSink(task, operator, open)));
    }
    for (const [from, to, port] of links) {
      if (from === operator.id) pushes.push(await this.#into(task.graph.operators[to]!, port));
    }
    if (pushes.length === 1) return pushes[0]!;
    this.#hasBranches = true;
    if (task.spec.reportsNondeterminism === true) return withCopies(pushes, operator);
    return (record) => {
      for (const push of pushes) push(record);
    };
  }

  /** The way of an operator's batches into `push`. Undefined if the task needs single records. */
  batchesInto(push: Push, operator: Operator): TakeBatch | undefined {
    const { task, units } = this.#parts;
    if (units.isGuarded || this.mayPause || task.watcher || isSwitchedOff()) return undefined;
    const take = this.#takers.get(push);
    const asRecords = recordsLoop(task.progress, operator.id, push);
    return (batch, base) => {
      if (batch.rows.length > 0 && take?.(batch, base) !== true) asRecords(batch, base);
    };
  }

  /** Notes that `push` can take a batch, of which `change` makes the batch for `next`. */
  #passing(
    push: Push,
    [operator, next]: readonly [Operator, Push],
    change: (batch: Batch, base: number) => Batch | undefined,
  ): Push {
    const takeNext = this.batchesInto(next, operator);
    this.#takers.set(push, (batch, base) => {
      const changed = change(batch, base);
      if (changed !== undefined) takeNext!(changed, base);
      return changed !== undefined;
    });
    return push;
  }

  async #into(operator: Operator, port: number): Promise<Push> {
    const push = await this.#operatorPush(operator, port);
    const { fields } = operator.reads[port]!;
    if (fields.length === 0) return push;
    const watch = new FieldWatch(fields, operator.calls[0]?.site ?? operator.site);
    this.#endings.push({ finish: () => watch.finish(this.#parts.task) });
    const [watched, take] = [watch.before(push), this.#takers.get(push)];
    if (take !== undefined)
      this.#takers.set(watched, (batch, base) => watch.seesAll(batch) && take(batch, base));
    return watched;
  }

  async #operatorPush(operator: Operator, port: number): Promise<Push> {
    const { task, units, shuffleSink } = this.#parts;
    if (task.work.shuffles.includes(operator.id))
      return this.#entryOf(shuffleSink!(operator, port));
    const readers = await this.from(operator);
    const next = task.watcher?.after(operator, readers) ?? readers;
    // No row is made for a sink that can pick its values from the record.
    const last = this.#endings.at(-1) as Partial<Sink> | undefined;
    const getters = operator.kind === "map" && last?.push === next ? operator.getters : undefined;
    const fused = getters && last!.fused?.(getters);
    if (fused !== undefined) {
      const take = this.#takers.get(next);
      if (take !== undefined) this.#takers.set(fused, take);
      return fused;
    }
    switch (operator.kind) {
      case "map":
      case "flatMap":
      case "filter": {
        const sides = await sideValues(task, operator.sides);
        const scope = { count: task.context.count, ...sides };
        const push = narrowPush(operator, scope, next);
        const change = narrowBatches(task, operator, scope);
        if (change !== undefined) return this.#passing(push, [operator, next], change);
        const uses = task.graph.uses.get(operator.f);
        if (uses !== undefined && operator.kind !== "filter")
          this.#takers.set(push, narrowLoop(task.progress, operator.id, push, uses));
        return push;
      }
      case "calls":
        return this.#entryOf(
          new Calls(task, operator, await sideValues(task, operator.sides), units, next),
        );
      case "join": {
        const { push, finish, narrow } = await broadcastJoin(task, operator, port, next);
        const isFilter = operator.how === "semiJoin" || operator.how === "antiJoin";
        this.#endings.push({ finish });
        // Of an inner join, the rows with a match come again, as records.
        return this.#passing(push, [operator, isFilter ? next : (record) => push(record)], narrow);
      }
      case "limit":
        return this.#entryOf(this.#limitSink(operator.count, operator, next));
      case "best":
        return this.#entryOf(bestSink(operator, next));
      case "shapes":
        return this.#entryOf(shapesSink(task, operator, next));
      default:
        return next;
    }
  }

  #limitSink(count: number, operator: Operator, next: Push): Sink {
    const copier = new RecordCopier();
    const { task, units } = this.#parts;
    let left = count;
    return {
      check: (record) => void copier.check(record, makerOf(operator)),
      push: (record) => {
        if (left-- > 0) next(record);
        if (left <= 0 && !this.#hasBranches && task.spec.kind === "map") units.isDone = true;
      },
    };
  }

  #entryOf(sink: Sink): Push {
    this.#endings.push(sink);
    const push = this.#parts.units.entryOf(sink);
    if (sink.takeBatch !== undefined) this.#takers.set(push, sink.takeBatch.bind(sink));
    return push;
  }

  /** Whether the loop may have to wait for calls, or may end before its input does. */
  get mayPause(): boolean {
    const { links, task } = this.#parts;
    return links.some(([, to]) => ["calls", "limit"].includes(task.graph.operators[to]!.kind));
  }

  /** Begins the calls that records are waiting for. */
  async beginCalls(): Promise<void> {
    for (const ending of [...this.#endings].reverse())
      if (ending instanceof Calls) await ending.begin();
    this.#parts.units.mustWait = false;
  }

  /** Passes on what operators still hold, and completes the files. */
  async finish(): Promise<void> {
    for (const ending of [...this.#endings].reverse()) {
      // No record is to blame for what fails from here on, unless a call names it.
      this.#parts.task.progress.skipRecord();
      await ending.finish?.();
    }
  }

  discard(): void {
    for (const ending of this.#endings) ending.discard?.();
  }
}

/**
 * For an audit: gives each branch a record of its own. If a function changes a record that another
 * branch reads, the result then differs from that of the task's first run.
 */
function withCopies(pushes: readonly Push[], operator: Operator): Push {
  const copier = new RecordCopier();
  const copyOf = (record: unknown): unknown => {
    try {
      return copier.copy(record, operator.site);
    } catch {
      // Within a task, a record may be any value.
      return record;
    }
  };
  return (record) => {
    for (const push of pushes) push(copyOf(record));
  };
}
