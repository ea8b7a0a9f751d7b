/** The flags of `sheaf stream`, as commander returns them. */

import type { TypedRunFlags } from "../flags/run-flags.ts";

export interface StreamFlags extends TypedRunFlags {
  readonly mapper?: string;
  readonly combiner?: string;
  readonly reducer?: string;
  readonly keyFields?: string;
  readonly separator?: string;
  readonly partitionFields?: string;
  readonly order?: string;
  readonly define?: readonly string[];
  readonly file?: readonly string[];
  readonly partitions?: string;
  readonly mapTasks?: string;
  readonly splitSize?: string;
  readonly taskTimeout?: string;
  readonly maxAttempts?: string;
}
