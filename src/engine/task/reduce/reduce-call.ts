/**
 * The arguments of one call of a reduce function: the values of its group, and an `emit` for its
 * results. Synchronous calls reuse one object, one after the other. An async call may have started
 * operations that still run, so its object is closed and never reused.
 */

import type { ErasedDefinition } from "../../../api/job.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import type { GroupedSource } from "../../shuffle/groups/group.ts";
import { EmitGate } from "../emit/emit-gate.ts";
import type { ProgressCells } from "../progress.ts";
import { LazyValues } from "../values.ts";
import type { ReduceSink } from "./reduce-sink.ts";

/** The dependencies of a call. */
export interface ReduceCallParts {
  readonly groups: GroupedSource;
  readonly sink: ReduceSink;
  readonly job: ErasedDefinition;
  readonly progress: ProgressCells;
  /** The buffer for encoded results. Only one call is open at a time, so all calls share it. */
  readonly writer: ByteWriter;
}

export class ReduceCall {
  readonly values: LazyValues;
  readonly emit: (value: unknown) => void;
  readonly #gate: EmitGate;

  constructor({ groups, sink, job, progress, writer }: ReduceCallParts) {
    const gate = new EmitGate("reduce", progress);
    this.#gate = gate;
    const codec = job.result;
    this.values = new LazyValues(groups, job.value, progress);
    this.emit = (value) => {
      if (!gate.isOpen) throw gate.refusal();
      writer.position = 0;
      codec.writeLast(writer, value);
      const { keyBytes, keyStart, keyEnd } = groups;
      try {
        sink.write(keyBytes, keyStart, keyEnd, writer.bytes, 0, writer.position);
      } catch (error) {
        gate.note(error);
        throw error;
      }
    };
  }

  open(): void {
    this.values.open();
    this.#gate.isOpen = true;
  }

  /**
   * Ends the call. If an engine error occurred during the call, throws it, even if the user's code
   * has caught it.
   */
  close(): void {
    this.values.close();
    this.#gate.close();
    // After a read error, the result would cover only a part of the group.
    if (this.values.readError !== undefined) throw this.values.readError;
  }
}
