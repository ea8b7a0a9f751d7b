/**
 * Counts the rows and the time of each operator in an attempt. Batches are timed exactly. Single
 * records are sampled, the more rarely the quicker they are, because reading the clock takes longer
 * than many functions.
 *
 * What always holds: an operator's time does not include that of the operators which it feeds.
 */

import type { ScanFilter } from "../../../api/scan.ts";
import { ownCopy } from "../../../base/compiled.ts";
import { monotonicMs } from "../../../base/monotonic-ms.ts";
import { OPERATORS_MAX, type OperatorMetrics, STORE_ID } from "../../task/attempt-metrics.ts";
import type { Taker } from "./batches/batch-ways.ts";
import type { BatchSink } from "./collect/collecting-sink.ts";
import type { Push } from "./flow-task.ts";

/** An operator is sampled about once in this much of its time. */
const SAMPLE_MS = 0.25;
/** A sample may include a garbage collection, or a time in which the thread did not run. */
const EXTRAPOLATED_MS_MAX = 8 * SAMPLE_MS;
/** A prime, so that samples do not fall in step with the batches that a later operator collects. */
const STRIDE_MAX = 1021;

/** Of the records that one operator gives to another. The time is that of the receiver. */
export class Edge {
  readonly from: number;
  readonly to: number;
  /** Set if the receiver measures its single records itself. */
  isCounted = false;
  rows = 0;
  ms = 0;
  /** How many records the next sample stands for, and how many of them have yet to come. */
  stride = 1;
  left = 1;
  /** Of the timed record: its start, the cost of reading the clock, and the calls until then. */
  beganMs = 0;
  readingMs = 0;
  calledMs = 0;

  constructor(from: number, to: number) {
    this.from = from;
    this.to = to;
  }

  get allRows(): number {
    return this.rows + this.stride - this.left;
  }
}

export interface Meter {
  readonly profile: Profile;
  readonly edge: Edge;
}

export class Profile {
  /** The edge whose record is being timed. Later operators must then report their time too. */
  sampling: Edge | undefined;
  readonly scan: ScanFilter["counts"] = { skippedRows: 0, skippedGroups: 0, groups: 0 };
  readonly #edges: Edge[] = [];
  readonly #beganMs = monotonicMs();
  /** The time of all edges, and that of the timed calls which have ended. */
  #attributedMs = 0;
  #calledMs = 0;

  edge(from: number, to: number): Edge {
    return this.#edges[this.#edges.push(new Edge(from, to)) - 1]!;
  }

  /** Counts rows that an operator has dropped for the filter after it. */
  countDropped(from: number, rows: number): void {
    this.#edges.findLast((it) => it.from === from)!.rows += rows;
  }

  pushing(edge: Edge, push: Push): Push {
    return ownCopy(`${edge.from} ${edge.to}`, counting)(this, edge, push);
  }

  /** If the record throws, `leave` is not called, and the edge's next record is timed. */
  enter(edge: Edge): void {
    this.sampling ??= edge;
    edge.calledMs = this.#calledMs;
    const clockMs = monotonicMs();
    edge.beganMs = monotonicMs();
    edge.readingMs = edge.beganMs - clockMs;
  }

  leave(edge: Edge): void {
    const tookMs = monotonicMs() - edge.beganMs;
    const ownMs = Math.max(0, tookMs - edge.readingMs - (this.#calledMs - edge.calledMs));
    this.#calledMs = edge.calledMs + tookMs + 2 * edge.readingMs;
    if (this.sampling === edge) this.sampling = undefined;
    if (edge.left > 0) return;
    this.#charge(edge, ownMs + Math.min(ownMs * (edge.stride - 1), EXTRAPOLATED_MS_MAX));
    edge.rows = edge.allRows;
    edge.stride = Math.min(2 * edge.stride + 1, STRIDE_MAX, Math.ceil(SAMPLE_MS / ownMs)) | 0;
    edge.left = edge.stride;
  }

  taking(edge: Edge, take: Taker): Taker {
    return (batch, base) => {
      const rowsAfter = edge.allRows + batch.rows.length;
      const end = this.#begin(edge);
      const isTaken = take(batch, base);
      end();
      if (isTaken) edge.rows += rowsAfter - edge.allRows;
      return isTaken;
    };
  }

  /** Measures the sink at the end of an edge, but for its ending. */
  sink({ from, to }: Edge, sink: BatchSink): BatchSink {
    const edge = this.edge(from, to);
    return {
      check: (record) => sink.check(record),
      push: this.pushing(edge, sink.push),
      takeBatch: this.taking(edge, sink.takeBatch.bind(sink)) as BatchSink["takeBatch"],
      finish: () => sink.finish?.(),
      discard: () => sink.discard?.(),
    };
  }

  async during<T>(edge: Edge, work: () => T): Promise<Awaited<T>> {
    const end = this.#begin(edge);
    const result = await work();
    end();
    return result;
  }

  /** Times some work exactly, until the returned function is called. */
  #begin(edge: Edge): () => void {
    const beganMs = monotonicMs();
    const attributedMs = this.#attributedMs;
    const calledMs = this.#calledMs;
    return () => {
      const tookMs = monotonicMs() - beganMs;
      this.#charge(edge, tookMs - (this.#attributedMs - attributedMs));
      this.#calledMs = calledMs + tookMs;
    };
  }

  #charge(edge: Edge, ms: number): void {
    edge.ms += ms;
    this.#attributedMs += ms;
  }

  /** The remaining time is that of `roots`, which make the attempt's records. */
  metrics(roots: readonly number[]): OperatorMetrics[] {
    const [edges, elapsedMs] = [this.#edges, monotonicMs() - this.#beganMs];
    const restMs = (elapsedMs - this.#attributedMs) / roots.length;
    const all = [...new Set([...roots, ...edges.map(({ to }) => to)])].map((id) => {
      const own = edges.filter(({ to }) => to === id);
      const ms = own.reduce((sum, edge) => sum + edge.ms, roots.includes(id) ? restMs : 0);
      const outgoing = id >= STORE_ID ? own : edges.filter(({ from }) => from === id);
      const rows = Math.max(0, ...outgoing.map(({ allRows }) => allRows));
      return { id, rows, ms: Math.max(0, ms) };
    });
    // Samples may add up to more than the whole.
    const scale =
      elapsedMs /
        Math.max(
          elapsedMs,
          all.reduce((sum, { ms }) => sum + ms, 0),
        ) || 0;
    return all.slice(0, OPERATORS_MAX).map(({ id, rows, ms }, index) => {
      const scan = index === 0 && this.scan.groups + this.scan.skippedRows > 0 && this.scan;
      return { id, rows, micros: Math.round(1000 * scale * ms), ...scan };
    });
  }
}

/** Only `push` gets the record, so V8 need not allocate one that an inlined function makes. */
function counting(profile: Profile, edge: Edge, push: Push): Push {
  return (record) => {
    const isTimed = --edge.left <= 0 || profile.sampling !== undefined;
    if (isTimed) profile.enter(edge);
    push(record);
    if (isTimed) profile.leave(edge);
  };
}
