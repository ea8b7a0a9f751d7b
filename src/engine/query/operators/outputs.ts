/** The sinks that write files: runs for later steps, and parts of the run's outputs. */

import { BATCH_ROWS_USUAL, type Batch, valueAt, withRows } from "../../../api/batch.ts";
import type { Site } from "../../../api/dataset/nodes.ts";
import { errorAt } from "../../../api/defined-in.ts";
import type { ErasedDefinition } from "../../../api/job.ts";
import { assert } from "../../../base/assert.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { jobInvalid, SheafError } from "../../../base/error.ts";
import { KIB, VALUE_BYTES_MAX } from "../../../base/limits.ts";
import type { Destination } from "../../../formats/records/destination.ts";
import { ExpectedShapes } from "../../../formats/records/expected-shapes.ts";
import { openRecordWriter } from "../../../formats/records/record-writer.ts";
import type { Shapes } from "../../../formats/records/shapes.ts";
import { RunWriter } from "../../shuffle/run-file/run-writer.ts";
import { valueTooLarge } from "../../task/emit/emitted-size.ts";
import { openSink } from "../../task/reduce/reduce-sink.ts";
import type { OpenFile } from "../../task/task-files.ts";
import type { Operator, OperatorOf } from "../physical/operators.ts";
import { type Projection, storedProjection } from "../physical/projections.ts";
import { mappedOf } from "./batches/batch-ways.ts";
import { asBatch, asColumn } from "./batches/columns.ts";
import { RowBytes } from "./batches/row-bytes.ts";
import { RecordCopier } from "./encoding/record-decoder.ts";
import { StoredRecordsWriter, storedCodecs } from "./encoding/stored-records.ts";
import { type FlowTask, makerOf, type Push, type Sink } from "./flow-task.ts";
import { readSide } from "./sides.ts";
import { writeChunk } from "./vectors/chunks.ts";
import { Projector } from "./vectors/projector.ts";
import { RowBuffer } from "./vectors/row-buffer.ts";

/** Writes the records of an operator: as parts if it is a `write`, and else as a run. */
export async function outputSink(
  task: FlowTask,
  operator: Operator,
  open: () => OpenFile,
  collecting: (sink: Sink) => Sink,
  shuffledShapes: readonly unknown[] = [],
): Promise<Sink> {
  const destination =
    operator.kind === "write" ? task.work.destinations[operator.output] : undefined;
  if (destination === undefined || task.work.writesRuns === true)
    return collecting(
      projected(storedProjection(task.graph, operator), runSink(task, operator, open())),
    );
  if (destination.format === "sink" || destination.format === "records")
    return await encodedSink(task, operator as OperatorOf<"write">, open());
  const summaries = [...shuffledShapes];
  for (const need of operator.needs) await readSide(task, need, (it) => summaries.push(it));
  const parts = await partsSink(task, operator, destination, summaries, open);
  // Other formats and folders may refuse a value, and must then name its record (`LoopCollector`).
  if (destination.format === "ndjson" && destination.partitionBy.length === 0)
    return collecting(parts);
  const { shuffles, inputs } = task.work;
  const isStored = inputs[0]!.isStored && inputs[0]!.root === operator.parents[0]!.id;
  if (summaries.length === 0 || shuffles.length > 0 || isStored) return parts;
  // After a wrong guess, the records are computed a second time.
  const shapes = new ExpectedShapes(destination, summaries);
  const noting = shapesSink(operator, shapes, () => undefined);
  return whileExpected(shapes, noting, parts, () => {
    const why = "its records had other fields or types when they were computed again";
    throw errorAt(makerOf(operator), jobInvalid(`Cannot write the output: ${why}.`));
  });
}

/** Gives records to `noting`, and then to `parts` if the `shapes` that it notes still hold. */
export function whileExpected(
  shapes: ExpectedShapes,
  noting: Sink,
  parts: Sink,
  otherwise: () => void,
): Sink {
  const { firstPiece: _, ...own } = parts;
  return {
    ...own,
    push(record) {
      noting.push(record);
      if (shapes.holds) parts.push(record);
      else otherwise();
    },
    takeBatch(batch) {
      if (!noting.takeBatch!(batch)) return false;
      if (shapes.holds) return parts.takeBatch!(batch);
      otherwise();
      return true;
    },
  };
}

/** Writes parts with the columns that these summaries of shapes give. */
export async function partsSink(
  task: FlowTask,
  operator: Operator,
  destination: Destination,
  summaries: readonly unknown[],
  open: () => OpenFile,
): Promise<Sink> {
  const tasks = task.spec.kind === "reduce" ? task.work.partitions : undefined;
  const isText = destination.format === "text" && destination.partitionBy.length === 0;
  const writer = await openRecordWriter({ destination, shapes: summaries, tasks, openPart: open });
  return {
    check: atLineOf(operator, (record) => writer.check(record)),
    push: atLineOf(operator, (record) => writer.write(record)),
    takeBatch: (batch) =>
      writer.writeBatch(isText ? withLineField(batch) : batch, RowBytes.current()),
    ...(destination.partitionBy.length > 0 && {
      firstPiece: (batch: Batch) =>
        mappedOf(withRows(batch, batch.rows.subarray(0, writer.rowsInFolder(batch))), batch.rows),
    }),
    finish: () => writer.finish(),
    discard: () => writer.discard(),
  };
}

/** As a line of text, a string is the same as a record with it as the only field. */
function withLineField(batch: Batch): Batch {
  const column = asColumn(batch);
  return column.kind === "text" ? { names: ["line"], columns: [column], rows: batch.rows } : batch;
}

/** Gives one record at the end: the shapes of all that it got. */
export function shapesSink(operator: Operator, shapes: Shapes, next: Push): Sink {
  return {
    check: atLineOf(operator, (record) => shapes.check(record)),
    push: atLineOf(operator, (record) => shapes.add(record)),
    takeBatch: (batch) => shapes.addBatch(batch),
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

/** Gives a sink only these fields of its records. */
export function projected(projection: Projection, sink: Sink): Sink {
  if (projection === "all") return sink;
  const projector = new Projector(projection);
  return {
    callsUser: sink.callsUser === true,
    finish: () => sink.finish?.(),
    discard: () => sink.discard?.(),
    check: (record) => sink.check(projector.value(record)),
    push: (record) => sink.push(projector.value(record)),
    ...(sink.takeBatch && {
      takeBatch: (batch, base) =>
        sink.takeBatch!(asBatch(projector.column(asColumn(batch)), batch.rows), base),
    }),
  };
}

/** Twice this, and a record of the greatest size, fit a block of a run. */
const CHUNK_SIZE = { rowsMax: BATCH_ROWS_USUAL, bytes: 384 * KIB };

/** Writes a run of column chunks, for later steps. */
function runSink({ progress }: FlowTask, operator: Operator, file: OpenFile): Sink {
  const [run, value, site] = [new RunWriter(file.path), new ByteWriter(), makerOf(operator)];
  let records = 0;
  const buffer = new RowBuffer(CHUNK_SIZE, (chunk) => {
    value.position = 0;
    writeChunk(value, chunk);
    run.write(value.bytes, 0, 0, value.bytes, 0, value.position);
    records += chunk.length;
  });
  return {
    check: sizeCheck(site),
    push: (record) => buffer.add(record, site),
    takeBatch(batch, base) {
      const column = asColumn(batch);
      for (const row of buffer.append(column, batch.rows)) {
        if (base !== undefined) progress.blame(base + row);
        buffer.add(valueAt(column, row), site);
      }
      return true;
    },
    finish() {
      buffer.flush();
      const { lengthBytes: bytes, blockBytesMax } = run.endRegion();
      run.finish();
      return file.complete({ records, bytes, blockBytesMax });
    },
    discard: () => run.discard(),
  };
}

function sizeCheck(site: Site): Sink["check"] {
  const copier = new RecordCopier();
  return (record) => {
    const bytes = copier.check(record, site);
    if (bytes > VALUE_BYTES_MAX) throw valueTooLarge(bytes);
  };
}

/** Writes encoded records: a part for a program, or the file from which a sink is fed. */
async function encodedSink(
  task: FlowTask,
  operator: OperatorOf<"write">,
  file: OpenFile,
): Promise<Sink> {
  const { spec, graph, work, progress } = task;
  const { how } = graph.outputs[operator.output]!;
  const destination = work.destinations[operator.output];
  const { key, value: result } = storedCodecs();
  const job = { key, result, output: () => how } as unknown as ErasedDefinition;
  const place = {
    output: "part",
    asRecords: destination?.format === "records",
    outputPath: file.path,
    fileName: `${spec.fileName}.${operator.id}`,
    outputName: destination?.name,
  } as const;
  const sink = await openSink({ ...spec, ...place }, job, undefined, () => progress.showAlive());
  const [writer, site] = [new StoredRecordsWriter(sink), makerOf(operator)];
  return {
    check: sizeCheck(site),
    push: (record) => writer.write(record, site),
    async finish() {
      const written = await sink.finish();
      assert(written.kind === "part", "a part was asked for");
      file.complete(written.part);
    },
    discard: () => sink.discard(),
  };
}
