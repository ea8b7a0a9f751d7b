/**
 * Calls the `map` of a job of `defineJob` for the rows of batches, in a generated loop. It gets
 * records with only the fields that its code uses. All columns are decoded as usual, so the same
 * records are bad, and messages show them whole.
 */

import type { BatchReader } from "../../../../api/batch.ts";
import type { Emit } from "../../../../api/functions.ts";
import type { InputFormat } from "../../../../api/input.ts";
import type { ErasedDefinition } from "../../../../api/job.ts";
import { compiled } from "../../../../base/compiled.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { AttemptContext } from "../../../task/attempt-context.ts";
import type { EmitGate } from "../../../task/emit/emit-gate.ts";
import { isPromise } from "../../../task/is-promise.ts";
import type { JobBatches, MapRows } from "../../../task/map/map-loop.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import { INPUT, SCOPE } from "../../expressions/expression.ts";
import { fieldUsesOf } from "../../expressions/field-uses.ts";
import { liftAlone } from "../../expressions/lift-alone.ts";
import { type FieldUses, lookedAtOf } from "../../expressions/uses.ts";
import { field } from "../../expressions/walk.ts";
import { hasAll, loopOf } from "./batch-loops.ts";
import { isWhole } from "./columns.ts";
import { EMIT, TextViews, withoutEmittedTexts } from "./emitted-texts.ts";

/** What changes from batch to batch. */
interface Call {
  reader: BatchReader;
  position: unknown;
  emit: Emit<unknown, unknown>;
  gate: EmitGate;
  waiting: Promise<void> | undefined;
}

const MOVE = `const { reader } = call;
  if (reader.moveTo === undefined) reader.showRow(row);
  else reader.moveTo(row);`;
const CALL = `const result = map(call.position, record, call.emit, context);
  if (result !== undefined && isPromise(result)) { call.waiting = result; break; }
  if (!call.gate.isOpen) break;`;

/** What `map` does with its record. */
interface RecordUses {
  /** Undefined if it may do anything. */
  readonly uses: FieldUses | undefined;
  /** The fields that it only emits as texts. */
  readonly emitted: ReadonlySet<string>;
  readonly usesPosition: boolean;
}

const knownUses = new WeakMap<ErasedDefinition, RecordUses>();

/** Undefined if `map` gains nothing from batches, or Node forbids generated code. */
export function jobBatches(
  job: ErasedDefinition,
  format: InputFormat<unknown, unknown>,
  context: AttemptContext,
  progress: ProgressCells,
): JobBatches | undefined {
  if (compiled([], "") === undefined) return undefined;
  if (!knownUses.has(job)) knownUses.set(job, recordUsesOf(job));
  const { uses, emitted, usesPosition } = knownUses.get(job)!;
  const { map } = job;
  const call = { waiting: undefined } as Call;
  const given = { call, map, context, isPromise };
  const loop = loopOf(
    progress,
    { id: 0, given, body: usesPosition ? MOVE + CALL : CALL },
    uses ?? "kept",
  );
  const mapRows: MapRows = (batch, base, [reader, position], emit, gate) => {
    Object.assign(call, { reader, position, emit, gate, waiting: undefined });
    if (uses ? hasAll(batch, uses) : isWhole(batch)) {
      const columns = batch.columns.map((column, index) =>
        column.kind === "text" && emitted.has(batch.names[index]!) ? new TextViews(column) : column,
      );
      noteFastPath("batch", batch.rows.length);
      loop({ ...batch, columns }, base);
      return call.waiting;
    }
    for (const row of batch.rows) {
      progress.blame(base + row);
      const result = map(position, batch.recordAt!(row), emit, context);
      if (isPromise(result)) return result;
      if (!gate.isOpen) break;
    }
    return undefined;
  };
  if (format.lookingAt === undefined) return { format, mapRows };
  const looked = uses && lookedAtOf(uses);
  return looked?.size ? { format: format.lookingAt(looked), mapRows } : undefined;
}

function recordUsesOf(job: ErasedDefinition): RecordUses {
  const e = liftAlone(job.map, [field(SCOPE, "position"), INPUT, EMIT]);
  const [uses, others] = [fieldUsesOf(e), fieldUsesOf(withoutEmittedTexts(e, job))];
  const names = uses && others ? [...uses.keys()].filter((name) => !others.has(name)) : [];
  const emitted = new Set(names.filter((name) => uses!.get(name) === "kept"));
  const ofPosition = fieldUsesOf(liftAlone(job.map, [INPUT]));
  return { uses, emitted, usesPosition: ofPosition === undefined || ofPosition.size > 0 };
}
