/**
 * The contract of the RegionService, by which workers fetch map outputs from each other.
 */

import { contract } from "../contract.ts";
import { RegionServiceDefinition } from "../generated/sheaf/v1/region.ts";
import { regionChunkCodec, regionRequestCodec } from "../wire/region-calls.ts";

/** How many chunks of one stream may wait for a slow reader. */
export const REGION_CHUNKS_PENDING_MAX = 3;

export const regionService = contract(RegionServiceDefinition, ["worker"], {
  fetchRegion: {
    request: regionRequestCodec,
    answer: regionChunkCodec,
    answersPendingMax: REGION_CHUNKS_PENDING_MAX,
  },
});
