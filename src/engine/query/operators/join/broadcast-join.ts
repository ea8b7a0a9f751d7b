/** The join without a shuffle: each thread keeps the build side's table for all its tasks. */

import { type Batch, withRows } from "../../../../api/batch.ts";
import { copyDate } from "../../../../base/fine-date.ts";
import { isFilter, type OperatorOf } from "../../physical/operators.ts";
import { joinProjection } from "../../physical/projections.ts";
import { takeRepeated } from "../batches/batch-ways.ts";
import { pickedColumns, sharesObjects } from "../batches/columns.ts";
import { type Linked, mayShowSharing } from "../branches.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import { fieldsOfArray } from "../encoding/record-format.ts";
import type { FlowTask, Push, TakeBatch } from "../flow-task.ts";
import { isOfDate } from "../frozen-values.ts";
import type { RecordUnits } from "../record-units.ts";
import { Projector } from "../vectors/projector.ts";
import { isRecord } from "../vectors/struct-store.ts";
import { broadcastTable } from "./broadcast-table.ts";
import { DiskTable } from "./disk-table.ts";
import { joinKeys } from "./join-keys.ts";
import { type JoinTable, Probe } from "./join-table.ts";
import { KeyTypes } from "./key-types.ts";
import { OrderedTable } from "./ordered/ordered-table.ts";

type Join = OperatorOf<"join">;

/** Deeper values go to the copier, which notices a cycle. */
const QUICK_LEVELS = 3;

/** Looks up the rows of the parent `port` in the other side, which is stored. */
export class BroadcastJoin {
  readonly #task: FlowTask;
  readonly #join: Join;
  readonly #port: number;
  readonly #table: JoinTable | DiskTable;
  readonly #probe: Probe;
  readonly #projector: Projector;
  readonly #types = new KeyTypes();
  readonly #copier = new RecordCopier();
  /** Whether each result needs objects of its own, as a shuffle would give it. */
  readonly #copies: boolean;

  private constructor(linked: Linked, join: Join, port: number, table: JoinTable | DiskTable) {
    const { task } = linked;
    this.#task = task;
    this.#copies = mayShowSharing(linked, join, port);
    this.#join = join;
    this.#port = port;
    this.#table = table;
    this.#probe = new Probe(join.how, port);
    this.#projector = new Projector(joinProjection(task.graph, join, port));
    // An ordered table checks the types itself.
    this.#types.sides[1 - port] = table instanceof OrderedTable ? 0 : table.types;
  }

  static async open(linked: Linked, join: Join, port: number): Promise<BroadcastJoin> {
    return new BroadcastJoin(linked, join, port, await broadcastTable(linked.task, join, 1 - port));
  }

  /** Whether a row may give several results. */
  get repeats(): boolean {
    const table = this.#table;
    return !isFilter(this.#join.how) && (table instanceof DiskTable || table.repeats);
  }

  finish(): void {
    this.#types.finish(this.#task, this.#join, 1 - this.#port);
  }

  /** Passes on the results of the join. */
  joining(next: Push, units: RecordUnits): Push {
    const [{ how, site }, port, table] = [this.#join, this.#port, this.#table];
    const { values, record: recordOf } = this.#join.picked[port]!;
    const [keyOf, counters] = [values[0]!, this.#task.context.task];
    const give = (result: unknown): void => {
      counters.JOIN_OUTPUT_RECORDS++;
      next(result);
    };
    const firstOf = (value: unknown): number => {
      if (table instanceof OrderedTable) return table.first(this.#probe, value);
      const key = joinKeys.ofValue(value).check(site);
      return table instanceof DiskTable ? table.first(key) : this.#probe.findOne(table, key);
    };
    const pairOf = (own: unknown, match: number): unknown =>
      port === 0 ? [own, table.recordAt(match)] : [table.recordAt(match), own];
    const copyOf = (record: unknown) => this.#copyOf(this.#projector.value(record), QUICK_LEVELS);
    const lastOf = (record: unknown) => (this.#copies ? copyOf(record) : record);
    return (row) => {
      const first = firstOf(keyOf(row));
      const record = recordOf(row);
      this.#types.sides[port]! |= joinKeys.allTypes;
      counters.JOIN_INPUT_RECORDS++;
      if (isFilter(how))
        return first >= 0 === (how === "semiJoin") ? give(lastOf(record)) : undefined;
      if (first < 0) return how === "join" ? undefined : give([lastOf(record), undefined]);
      let following = table.after(first);
      if (units.isGuarded && following !== -1) {
        const matches = [first];
        for (; following !== -1; following = table.after(following)) matches.push(following);
        return units.runPairs(give, matches, (it) => pairOf(this.#copier.copyIfFit(record), it));
      }
      for (let match = first; ; match = following, following = table.after(match)) {
        if (following === -1) return give(pairOf(lastOf(record), match));
        give(pairOf(copyOf(record), match));
      }
    };
  }

  /** The copier encodes and decodes, which takes longer than the rest of the join. */
  #copyOf(value: unknown, levels: number): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (isOfDate(Object.getPrototypeOf(value))) return copyDate(value as Date);
    if (levels > 0 && Array.isArray(value) && !fieldsOfArray(value))
      return value.map((item) => this.#copyOf(item, levels - 1));
    if (levels === 0 || !isRecord(value)) return this.#copier.copyIfFit(value);
    const copy = { ...value };
    for (const name in copy)
      if (typeof copy[name] === "object") copy[name] = this.#copyOf(copy[name], levels - 1);
    return copy;
  }

  /** As `joining`, for a batch. False if its records must come one by one. */
  joinBatch(batch: Batch, base: number, next: TakeBatch): boolean {
    const [{ how, picked }, table, probe] = [this.#join, this.#table, this.#probe];
    const { context, progress } = this.#task;
    if (table instanceof DiskTable) return false;
    const columns = pickedColumns(batch, picked[this.#port]!);
    if (columns === undefined) return false;
    const { repeats } = this;
    const needsOwn = repeats || (this.#copies && sharesObjects(columns.record));
    const own = needsOwn ? this.#projector.column(columns.record) : columns.record;
    if (needsOwn && sharesObjects(own)) return false;
    const keys = columns.values[0]!;
    const rows =
      table instanceof OrderedTable
        ? table.findAll(probe, keys, batch.rows)
        : probe.find(table, keys, batch.rows);
    if (rows === undefined) return false;
    this.#types.sides[this.#port]! |= probe.types;
    context.task.JOIN_INPUT_RECORDS += batch.rows.length;
    const isSame = !needsOwn && isFilter(how) && picked[this.#port]!.recordIndex === undefined;
    for (const results of isSame ? [withRows(batch, rows)] : probe.results(table, own, rows)) {
      context.task.JOIN_OUTPUT_RECORDS += results.rows.length;
      if (repeats) takeRepeated(progress, next, results, base, probe.origins);
      else next(results, base);
    }
    return true;
  }
}
