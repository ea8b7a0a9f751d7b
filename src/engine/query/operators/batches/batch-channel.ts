/**
 * Batches never change a result, so nothing else shows that they ran. This diagnostics channel gets
 * the number of rows whenever an operator or a job's `map` is given a batch.
 */

import { type Channel, channel } from "node:diagnostics_channel";

export const batchChannel: Channel = channel("sheaf:batch");
