/**
 * Connects the operators of one task. A record that is pushed into an operator is pushed on into
 * all that read it, until it is filtered out or reaches a sink. So a task is one loop, however many
 * calls the user has written. `batches/batch-ways.ts` has the same connections for batches.
 */

import { compiled } from "../../../base/compiled.ts";
import { isSwitchedOff } from "../../../kernels/slot-memory.ts";
import { STORE_ID } from "../../task/attempt-metrics.ts";
import type { TaskFiles } from "../../task/task-files.ts";
import type { Operator, OperatorOf } from "../physical/operators.ts";
import { usesOf } from "../physical/projections.ts";
import { BatchWays, type Collector } from "./batches/batch-ways.ts";
import { checkedTaker, leavesNoTrace, mayRetryAlone } from "./batches/careful-batches.ts";
import { type Branch, endsBatches, intoBranches, laterFunctions } from "./branches.ts";
import { Calls } from "./calls.ts";
import {
  CollectingSink,
  type Reading,
  readingAll,
  readingOf,
  takesCollected,
} from "./collect/collecting-sink.ts";
import { LoopCollector } from "./collect/loop-collector.ts";
import { drawSink } from "./draw.ts";
import { Endings } from "./endings.ts";
import { type FlowTask, type Push, type Sink, scopeOf, type TakeBatch } from "./flow-task.ts";
import { inferringSink, outputOf } from "./guessing-writer.ts";
import { BroadcastJoin } from "./join/broadcast-join.ts";
import { isFiltered, runtimeFilter } from "./join/runtime-filter.ts";
import { limitSink } from "./limit.ts";
import { FieldWatch, narrowPush } from "./narrow.ts";
import { narrowBatches } from "./narrow-batches.ts";
import { outputSink } from "./outputs.ts";
import { PacedResults } from "./paced-results.ts";
import { type Edge, Profile } from "./profile.ts";
import type { RecordUnits } from "./record-units.ts";
import { adviseOnSides, checkSides, withSides } from "./sides.ts";
import { bestSink } from "./sort/top-k.ts";
import type { WorkLink } from "./work.ts";

export interface FlowParts {
  readonly task: FlowTask;
  readonly links: readonly WorkLink[];
  readonly units: RecordUnits;
  /** Undefined for a sample, which writes nothing. */
  readonly files: TaskFiles | undefined;
  /** The sink that sends the records of an operator's parent `port` to the shuffle or a sample. */
  readonly shuffleSink?: (operator: Operator, port: number) => Sink;
  /** The summaries that the shuffle has brought for an output. */
  readonly shapesOf?: (output: number) => unknown[];
}

export class Flow {
  readonly profile = new Profile();
  readonly #parts: FlowParts;
  readonly #kinds: ReadonlySet<Operator["kind"]>;
  readonly #endings = new Endings(this.profile);
  /** The function that each measuring one calls, and its edge. */
  readonly #unmeasured = new Map<Push, readonly [Push, Edge]>();
  readonly #ways: BatchWays;
  /** See `batches/careful-batches.ts`. */
  readonly #isCareful: boolean;
  /** The one that was connected last. */
  #collecting: CollectingSink | undefined;
  #hasBranches = false;
  #paced: PacedResults | undefined;

  constructor(parts: FlowParts) {
    this.#parts = parts;
    this.#kinds = new Set(parts.links.map(([, to]) => parts.task.graph.operators[to]!.kind));
    this.#isCareful = parts.units.isGuarded || this.mayPause;
    this.#ways = new BatchWays(
      parts.task.progress,
      this.#isCareful ? parts.units.eachOf : undefined,
    );
  }

  /**
   * Connects all that reads an operator, and returns the function that takes its records. The runs
   * of a stored operator are not written again.
   */
  async from(operator: Operator, isStored = false): Promise<Push> {
    const { task, links, files, shapesOf } = this.#parts;
    const branches: Branch[] = [];
    const known = this.#ways.nearest.length;
    const output = isStored ? -1 : outputOf(task, operator);
    if (output !== -1 && files !== undefined) {
      const open = () => files.open(output, task.work.outputs[output]!.location);
      const to = operator.id + (operator.kind === "write" ? 0 : STORE_ID);
      const connect = async (edge: Edge) => {
        const shuffled = operator.kind === "write" ? shapesOf?.(operator.output) : undefined;
        const reading = readingAll(operator.id + STORE_ID);
        const collecting = (sink: Sink) => this.#collectingFor(sink, reading, edge);
        const sink = await outputSink(task, operator, open, collecting, shuffled);
        const push = this.#entryOf(sink);
        if (sink instanceof CollectingSink || !sink.takeBatch) return push;
        if (!sink.firstPiece) return this.#collected(reading, push);
        return this.#ways.add(push, this.#ways.changing(operator, sink.firstPiece, push));
      };
      branches.push({ push: await this.#measured(operator.id, to, connect) });
    }
    for (const [from, to, port] of links) {
      if (from !== operator.id) continue;
      const reader = task.graph.operators[to]!;
      const connect = (edge: Edge) => this.#into(reader, port, edge);
      branches.push({ push: await this.#measured(from, to, connect), reader });
    }
    const takesTurns = endsBatches(this.#parts, operator);
    // A collector would hold records back from their turn.
    if (takesTurns) this.#ways.nearest.length = known;
    this.#ways.collectors.set(operator.id, this.#ways.nearest.slice(known));
    if (takesTurns) for (const { push } of branches) this.#ways.remove(push);
    if (branches.length === 1) return branches[0]!.push;
    this.#hasBranches = true;
    const all = intoBranches(this.#parts, operator, branches);
    if (all.changesShared) this.#parts.units.saveHeld();
    const needsRecords = task.spec.reportsNondeterminism === true || this.#isCareful;
    if (needsRecords || !branches.some(({ push }) => this.#ways.takerOf(push))) return all.push;
    const takes = all.ordered.map(({ push }) => this.#ways.into(push, operator));
    this.#ways.add(all.push, (batch, base) => {
      if (!all.share(batch)) return false;
      for (const take of takes) take(batch, base);
      return true;
    });
    // Records that are stored beside their shapes are collected once for both.
    if (branches.some(({ reader }) => reader && reader.kind !== "shapes")) return all.push;
    const push = this.#collected(readingAll(operator.id), all.push);
    this.#ways.collectors.set(operator.id, this.#ways.nearest.slice(known));
    return push;
  }

  /** Connects an operator, and counts its rows and its time. */
  async #measured(from: number, to: number, connect: (edge: Edge) => Promise<Push>): Promise<Push> {
    const { profile } = this;
    const edge = profile.edge(from, to);
    const push = await profile.during(edge, () => connect(edge));
    this.#endings.assignTo(edge);
    const [counting, take] = [
      edge.isCounted ? push : profile.pushing(edge, push),
      this.#ways.takerOf(push),
    ];
    this.#unmeasured.set(counting, [push, edge]);
    return this.#ways.add(counting, take && profile.taking(edge, take));
  }

  /** The way of an operator's batches into `push`. Undefined if the task needs single records. */
  batchesInto(push: Push, operator: Operator): TakeBatch | undefined {
    const mayBatch = this.#allowsBatches && !endsBatches(this.#parts, operator);
    return mayBatch ? this.#ways.into(push, operator) : undefined;
  }

  /** Those that may hold the results of a function while it is called again. */
  collectorsAfter(operator: Operator): readonly Collector[] {
    const { arePure } = laterFunctions(this.#parts, operator);
    return arePure ? this.#ways.collectors.get(operator.id)! : [];
  }

  get #allowsBatches(): boolean {
    const { task, units } = this.#parts;
    // A reduce skips whole groups, and a record that has crashed a thread is known by its ordinal.
    if (units.isGuarded && (task.spec.kind !== "map" || task.spec.skip.length > 0)) return false;
    return (
      !task.watcher && !task.work.writesRuns && !isSwitchedOff() && compiled([], "") !== undefined
    );
  }

  async #into(operator: Operator, port: number, edge: Edge): Promise<Push> {
    const push = await this.#operatorPush(operator, port, edge);
    const watch = FieldWatch.of(operator, port);
    if (watch === undefined) return push;
    this.#endings.add({ finish: () => watch.finish(this.#parts.task) });
    const take = this.#ways.takerOf(push);
    return this.#ways.add(
      watch.before(push, operator.id),
      take && ((batch, base) => watch.seesAll(batch) && take(batch, base)),
    );
  }

  async #operatorPush(operator: Operator, port: number, edge: Edge): Promise<Push> {
    const { task, units, files } = this.#parts;
    if (task.work.shuffles.includes(operator.id) || (operator.kind === "shapes" && !files))
      return await this.#shufflePush(operator, port, edge);
    const readers = await this.from(operator);
    const next = task.watcher?.after(operator, readers) ?? readers;
    switch (operator.kind) {
      case "map":
      case "flatMap":
      case "filter":
        return await this.#narrowPush(operator, next, edge);
      case "calls":
        return this.#entryOf(
          new Calls(task, operator, await withSides({}, task, operator.sides), units, next),
        );
      case "join":
        if (operator.isRuntimeFilter) return await this.#filterPush(operator, port, next);
        return await this.#joinPush(operator, port, next);
      case "draw": {
        const { drawAll, ...sink } = drawSink(task, operator.seed, next);
        const taker = this.#isCareful ? undefined : this.#ways.changing(operator, drawAll, next);
        return this.#ways.add(this.#entryOf(sink), taker);
      }
      case "limit":
        return this.#entryOf(limitSink(operator, next, () => this.#stopReading()));
      case "best": {
        const isStored = task.work.outputs.some(({ id }) => id === operator.id);
        const { mayBeBest, ...sink } = bestSink(operator, next, !isStored && !this.#isCareful);
        const push = this.#entryOf(sink);
        return this.#ways.add(push, this.#ways.changing(operator, mayBeBest, push));
      }
      case "shapes": {
        const sink = await inferringSink(task, operator, files, next);
        return this.#collected(readingAll(operator.id), this.#entryOf(sink));
      }
      default:
        return next;
    }
  }

  async #joinPush(operator: OperatorOf<"join">, port: number, next: Push): Promise<Push> {
    const [ways, join] = [this.#ways, await BroadcastJoin.open(this.#parts, operator, port)];
    const [push, takeNext] = [join.joining(next, this.#parts.units), ways.into(next, operator)];
    this.#endings.add(join);
    if (this.#isCareful && join.repeats) return push;
    ways.add(push, (batch, base) => join.joinBatch(batch, base, takeNext));
    return this.#collected(readingOf(operator, port), push);
  }

  #collected(reading: Reading, push: Push): Push {
    if (this.#isCareful || !this.#allowsBatches) return push;
    this.#collecting = new LoopCollector(this.#parts.task.progress, reading, this.#ways, push).sink;
    return this.#collecting.push;
  }

  async #shufflePush(operator: Operator, port: number, edge: Edge): Promise<Push> {
    const { task, shuffleSink } = this.#parts;
    const sink = shuffleSink!(operator, port);
    const reading = task.spec.kind === "map" && "picked" in operator && readingOf(operator, port);
    const next = this.#entryOf(this.#collectingFor(sink, reading, edge));
    const hasFilter = operator.kind === "join" && isFiltered(task.work, operator, port);
    edge.isCounted &&= !hasFilter;
    return hasFilter ? await this.#filterPush(operator, port, next) : next;
  }

  /** Collects the single records that come along an edge, if its sink takes batches. */
  #collectingFor(sink: Sink, reading: Reading | false, edge: Edge): Sink {
    // An aggregate takes no batches without WebAssembly, or without room for its table.
    const mayCollect = reading && this.#allowsBatches && takesCollected(sink);
    this.#collecting = undefined;
    if (mayCollect) this.#collecting = new CollectingSink(this.profile.sink(edge, sink), reading);
    edge.isCounted = mayCollect;
    return this.#collecting ?? sink;
  }

  async #filterPush(join: OperatorOf<"join">, port: number, next: Push): Promise<Push> {
    const { push, change } = await runtimeFilter(this.#parts.task, join, port, next);
    return this.#ways.add(push, this.#ways.changing(join, change, next));
  }

  async #narrowPush(
    operator: OperatorOf<"map" | "flatMap" | "filter">,
    next: Push,
    edge: Edge,
  ): Promise<Push> {
    const [{ task }, ways] = [this.#parts, this.#ways];
    const scope = await withSides(scopeOf(task, operator.site), task, operator.sides);
    const sink = this.#collecting;
    const [entry, outgoing] = this.#unmeasured.get(next) ?? [];
    const takeWords = outgoing && sink?.entry === entry ? sink?.wordsTaker(outgoing) : undefined;
    const { pacer } = task.progress;
    if (pacer && operator.kind === "flatMap") this.#paced ??= new PacedResults(pacer);
    const plain = narrowPush(
      operator,
      scope,
      next,
      { profile: this.profile, edge },
      takeWords,
      this.#paced,
    );
    const picks = operator.getters && sink?.push === next;
    const push = picks ? sink.picking(task.graph, operator, plain) : plain;
    const uses = usesOf(task.graph, operator);
    const asRecords = ways.asRecords(operator.id, push, uses);
    const needsCare = this.#isCareful && !leavesNoTrace(task.graph, operator);
    // In the caller's thread, a record is tried only once.
    if (needsCare && (this.mayPause || pacer || !mayRetryAlone(task.graph, operator)))
      return ways.add(push, uses && asRecords);
    const looksUp = operator.sides.some(({ node }) => node.kind === "map");
    const mayPay = operator.kind === "filter" || looksUp || ways.takerOf(next) !== undefined;
    const later = mayPay && laterFunctions(this.#parts, operator);
    const stages = later && narrowBatches(task, operator, scope, later, this.profile, needsCare);
    if (!stages || stages.length === 0) return ways.add(push, uses && asRecords);
    return ways.add(push, ways.staged(operator, stages, next, asRecords));
  }

  /** Set if a `flatMap` may pause: no other operator gives several records for one. */
  get paced(): PacedResults | undefined {
    const kinds = this.#kinds;
    return this.#hasBranches || kinds.has("join") || kinds.has("calls") ? undefined : this.#paced;
  }

  #stopReading(): void {
    const { task, units } = this.#parts;
    if (this.#hasBranches || task.spec.kind !== "map") return;
    units.isDone = true;
    if (!this.#kinds.has("calls"))
      units.neededRecords = task.progress.read().ordinal + 1 || Infinity;
  }

  #entryOf(sink: Sink): Push {
    this.#endings.add(sink);
    const [{ units }, take] = [this.#parts, sink.takeBatch?.bind(sink)];
    return this.#ways.add(
      units.entryOf(sink),
      take && units.isGuarded ? checkedTaker(sink, take) : take,
    );
  }

  /** Whether the loop may have to wait for calls, or may end before its input does. */
  get mayPause(): boolean {
    return this.#kinds.has("calls") || this.#kinds.has("limit");
  }

  /** So many records wait anyway, for one call of a `mapBatches` in this task. */
  get callRecordsMax(): number {
    const readers = this.#parts.links.map(([, to]) => this.#parts.task.graph.operators[to]!);
    return Math.max(0, ...readers.map((it) => (it.kind === "calls" && it.batchRecords) || 0));
  }

  /** Begins the calls that records are waiting for. */
  async beginCalls(): Promise<void> {
    await this.#endings.beginCalls();
    this.#parts.units.mustWait = false;
  }

  /** Passes on what operators still hold, and completes the files. */
  async finish(): Promise<void> {
    await this.#endings.finish(this.#parts.task);
    checkSides(this.#parts.task);
  }

  /** The task ends with this error. */
  discard(error: unknown): void {
    adviseOnSides(this.#parts.task, error);
    this.#endings.discard();
  }
}
