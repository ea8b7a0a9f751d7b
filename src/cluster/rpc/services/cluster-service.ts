/**
 * The contract of the ClusterService, which shows masters and workers, and replaces a master.
 */

import { contract } from "../contract.ts";
import { ClusterServiceDefinition } from "../generated/sheaf/v1/cluster.ts";
import { replaceCodec, replacedCodec, statusCodec, statusRequestCodec } from "../wire/cluster.ts";

export const clusterService = contract(ClusterServiceDefinition, ["client"], {
  status: { request: statusRequestCodec, answer: statusCodec },
  replace: { request: replaceCodec, answer: replacedCodec },
});
