/** The sinks that write files: runs for later steps, and parts of the run's outputs. */

import { errorAt } from "../../../api/defined-in.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { SheafError } from "../../../base/error.ts";
import { VALUE_BYTES_MAX } from "../../../base/limits.ts";
import { openRecordWriter } from "../../../formats/records/record-writer.ts";
import { Shapes } from "../../../formats/records/shapes.ts";
import { valueTooLarge } from "../../task/emit/emitted-size.ts";
import { openSink } from "../../task/reduce/reduce-sink.ts";
import type { OpenFile } from "../../task/task-files.ts";
import type { Operator, OperatorOf } from "../physical/operators.ts";
import { RowBytes } from "./batches/row-bytes.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import { StoredRecordsWriter, storedCodecs } from "./encoding/stored-records.ts";
import { type FlowTask, makerOf, type Push, type Sink } from "./flow-task.ts";
import { readSide } from "./sides.ts";

/** Writes the records of an operator: as parts if it is a `write`, and else as a run. */
export async function outputSink(
  task: FlowTask,
  operator: Operator,
  open: () => OpenFile,
): Promise<Sink> {
  const destination =
    operator.kind === "write" ? task.work.destinations[operator.output] : undefined;
  if (
    destination === undefined ||
    task.work.writesRuns === true ||
    destination.format === "sink" ||
    destination.format === "records"
  ) {
    return await encodedSink(task, operator, open());
  }
  const shapes: unknown[] = [];
  for (const need of operator.needs) await readSide(task, need, (summary) => shapes.push(summary));
  const tasks = task.spec.kind === "reduce" ? task.work.partitions : undefined;
  const writer = await openRecordWriter({ destination, shapes, tasks, openPart: open });
  return {
    check: atLineOf(operator, (record) => writer.check(record)),
    push: atLineOf(operator, (record) => writer.write(record)),
    takeBatch: (batch) => writer.writeBatch(batch, RowBytes.current()),
    finish: () => writer.finish(),
    discard: () => writer.discard(),
  };
}

/** Gives one record at the end: the shapes of all that it got. */
export function shapesSink(task: FlowTask, operator: OperatorOf<"shapes">, next: Push): Sink {
  const shapes = new Shapes(task.work.destinations[operator.output]!);
  return {
    check: atLineOf(operator, (record) => shapes.check(record)),
    push: atLineOf(operator, (record) => shapes.add(record)),
    finish: () => next(shapes.summary()),
  };
}

/** Shows a value that a format refuses with the line that has made the record. */
function atLineOf(operator: Operator, push: Push): Push {
  const site = makerOf(operator);
  return (record) => {
    try {
      push(record);
    } catch (error) {
      throw error instanceof SheafError && error.code === "VALUE_INVALID"
        ? errorAt(site, error)
        : error;
    }
  };
}

/** Writes encoded records: a run, a part for a program, or the file from which a sink is fed. */
async function encodedSink(task: FlowTask, operator: Operator, file: OpenFile): Promise<Sink> {
  const { spec, graph, work, progress } = task;
  const isPart = operator.kind === "write" && work.writesRuns !== true;
  const how = isPart ? graph.outputs[operator.output]!.how : undefined;
  const destination = isPart ? work.destinations[operator.output] : undefined;
  const { key, value: result } = storedCodecs();
  const job = { key, result, output: () => how } as unknown as ErasedDefinition;
  const place = {
    output: isPart ? "part" : "step",
    asRecords: destination?.format === "records",
    outputPath: file.path,
    fileName: `${spec.fileName}.${operator.id}`,
    outputName: destination?.name,
  } as const;
  const sink = await openSink({ ...spec, ...place }, job, undefined, () => progress.showAlive());
  const [writer, copier] = [new StoredRecordsWriter(sink), new RecordCopier()];
  const site = makerOf(operator);
  return {
    check(record) {
      const bytes = copier.check(record, site);
      if (bytes > VALUE_BYTES_MAX) throw valueTooLarge(bytes);
    },
    push: (record) => writer.write(record, site),
    // A sink or a format of the user's may refuse a record, which then has to be named.
    takeBatch: (batch) => !isPart && writer.writeBatch(batch),
    async finish() {
      const written = await sink.finish();
      if (written.kind === "part") return file.complete(written.part);
      const { records, lengthBytes: bytes, blockBytesMax } = written.run;
      file.complete({ records, bytes, blockBytesMax });
    },
    discard: () => sink.discard(),
  };
}
