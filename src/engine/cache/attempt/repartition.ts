/**
 * Divides a map output from the cache among other partitions. One more file of input may change R,
 * or the boundaries of a sort. The records of the other files stay the same, so their functions
 * need not be called again.
 *
 * What always holds: records with the same key keep their order.
 */

import { MapOutputCollector } from "../../shuffle/collect/map-output-collector.ts";
import type { MapOutput } from "../../shuffle/map-output.ts";
import type { RecordSource } from "../../shuffle/record-source.ts";
import { RunReader } from "../../shuffle/run-file/run-reader.ts";
import { partitionFunction } from "../../task/partition.ts";
import type { StepJob } from "../../task/step-code.ts";
import type { MapTaskSpec } from "../../task/task-spec.ts";

/** Takes the records of a map output, and writes another. */
export interface Partitioning {
  take(record: RecordSource): void;
  finish(): MapOutput;
  discard(): void;
}

/** `job` is undefined for a step of a dataset. */
export async function repartition(
  { path, regions }: MapOutput,
  spec: MapTaskSpec,
  job: StepJob | undefined,
  onAlive: () => void,
): Promise<MapOutput> {
  const partitioning = job
    ? partitioningOf(job, spec)
    : new (await import("./dataset-partitioning.ts")).DatasetPartitioning(spec);
  try {
    for (const region of regions.filter(({ records }) => records > 0)) {
      const reader = new RunReader(path, region);
      try {
        while (reader.next()) partitioning.take(reader);
      } finally {
        reader.close();
      }
      onAlive();
    }
    return partitioning.finish();
  } catch (error) {
    partitioning.discard();
    throw error;
  }
}

function partitioningOf({ definition }: StepJob, spec: MapTaskSpec): Partitioning {
  const { partitions, boundaries, memoryBytes, directory, fileName } = spec;
  const partitionOf = partitionFunction(definition, partitions, boundaries);
  const options = { partitions, memoryBytes, directory, fileName, partitionOf };
  const collector = new MapOutputCollector(options);
  return {
    take: ({ keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd }) =>
      collector.collect(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd),
    finish: () => collector.finish(),
    discard: () => collector.discard(),
  };
}
