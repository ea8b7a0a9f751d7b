/**
 * The contract of the RaftService, by which the masters of a group exchange Raft messages.
 */

import { contract } from "../contract.ts";
import { RaftServiceDefinition } from "../generated/sheaf/v1/raft.ts";
import { sentMessageCodec, stepAnswerCodec } from "../wire/raft.ts";

export const raftService = contract(RaftServiceDefinition, ["master"], {
  step: {
    request: sentMessageCodec,
    answer: stepAnswerCodec,
    // A follower sends nothing until it is asked, so the stream may be silent for any time.
    requestTimeoutMs: Number.POSITIVE_INFINITY,
  },
});
