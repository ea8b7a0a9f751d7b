/**
 * Converts errors to gRPC statuses and back. A `SheafError` becomes a status with a message for
 * people and an `ErrorDetail` for programs, and the caller gets the same `SheafError` again. Any
 * other error is a bug: the caller learns only that the server has one.
 */

import { Metadata, type ServiceError, type StatusObject, status } from "@grpc/grpc-js";
import { type ErrorCode, type ErrorData, SheafError } from "../../base/error.ts";
import { memberId, term } from "../../base/ids.ts";
import { Status } from "./generated/google/rpc/status.ts";
import { ErrorDetail } from "./generated/sheaf/v1/failure.ts";
import { type LeaderHint, leaderFromWire, leaderToWire } from "./wire/attempt.ts";
import { isErrorCode } from "./wire/failure.ts";

const DETAILS_KEY = "grpc-status-details-bin";
const DETAIL_TYPE = "type.googleapis.com/sheaf.v1.ErrorDetail";
/**
 * The maximum length of a message. One character may take nine bytes in an HTTP header, and all
 * headers together have at most 64 KiB.
 */
const STATUS_CHARS_MAX = 4000;

/** The gRPC status for each error code. Other codes become FAILED_PRECONDITION. */
const STATUS_OF: Partial<Record<ErrorCode, status>> = {
  USAGE: status.INVALID_ARGUMENT,
  MESSAGE_INVALID: status.INVALID_ARGUMENT,
  INPUT_MISSING: status.NOT_FOUND,
  NOT_FOUND: status.NOT_FOUND,
  REGION_UNAVAILABLE: status.NOT_FOUND,
  OUTPUT_EXISTS: status.ALREADY_EXISTS,
  REGION_CORRUPT: status.DATA_LOSS,
  ACCESS_DENIED: status.PERMISSION_DENIED,
  CLUSTER_UNREACHABLE: status.UNAVAILABLE,
  LIMIT_REACHED: status.RESOURCE_EXHAUSTED,
  CANCELLED: status.CANCELLED,
};

/** The error code for a status without an `ErrorDetail`, and for refusals by the server itself. */
const CODE_OF: Partial<Record<status, ErrorCode>> = {
  [status.CANCELLED]: "CANCELLED",
  [status.INVALID_ARGUMENT]: "MESSAGE_INVALID",
  [status.NOT_FOUND]: "NOT_FOUND",
  [status.PERMISSION_DENIED]: "ACCESS_DENIED",
  [status.UNAUTHENTICATED]: "ACCESS_DENIED",
  [status.RESOURCE_EXHAUSTED]: "LIMIT_REACHED",
  [status.DATA_LOSS]: "REGION_CORRUPT",
  [status.DEADLINE_EXCEEDED]: "LIMIT_REACHED",
  [status.UNAVAILABLE]: "CLUSTER_UNREACHABLE",
  [status.UNIMPLEMENTED]: "MESSAGE_INVALID",
};

/** A follower's answer: it names the leader, if there is one. */
export function notLeader(leader: LeaderHint | undefined): SheafError {
  if (leader?.address === undefined) {
    const message =
      "There is no leader at the moment, because the masters are electing one. Ask again.";
    return new SheafError("NOT_LEADER", message, { data: hintData(leader) });
  }
  const message = `Another master is the leader: ask ${leader.address}.`;
  return new SheafError("NOT_LEADER", message, { data: hintData(leader) });
}

function hintData(leader: LeaderHint | undefined): ErrorData {
  if (leader === undefined) return {};
  return { leader: leader.address, leaderMember: leader.member, term: leader.term };
}

/** The leader that an error names, if it does. */
export function leaderOf(error: unknown): LeaderHint | undefined {
  if (!(error instanceof SheafError) || error.code !== "NOT_LEADER") return undefined;
  const { leader, leaderMember, term: number } = error.data;
  if (typeof leaderMember !== "number" || typeof number !== "number") return undefined;
  return {
    member: memberId(leaderMember),
    address: typeof leader === "string" ? leader : undefined,
    term: term(number),
  };
}

/** The gRPC status for an error. */
export function grpcStatusOf(thrown: unknown): StatusObject {
  if (!(thrown instanceof SheafError)) {
    const details = "The server has a bug. See its log for details.";
    return { code: status.INTERNAL, details, metadata: new Metadata() };
  }
  const { code, message } = thrown;
  const leader = leaderOf(thrown);
  const value = ErrorDetail.encode({ code, leader: leader && leaderToWire(leader) }).finish();
  return {
    code: STATUS_OF[code] ?? status.FAILED_PRECONDITION,
    details: statusText(message),
    metadata: withDetail(STATUS_OF[code] ?? status.FAILED_PRECONDITION, message, value),
  };
}

/** The status of a call that the server refuses before its handler runs. */
export function refusal(code: status, message: string): StatusObject {
  const value = ErrorDetail.encode({ code: CODE_OF[code] ?? "ACCESS_DENIED", leader: undefined });
  return {
    code,
    details: statusText(message),
    metadata: withDetail(code, message, value.finish()),
  };
}

function withDetail(code: status, words: string, value: Uint8Array): Metadata {
  const metadata = new Metadata();
  const details = [{ typeUrl: DETAIL_TYPE, value }];
  // The message is repeated here, because clients in Go, such as grpcurl, show only this copy.
  const encoded = Status.encode({ code, message: statusText(words), details }).finish();
  metadata.set(DETAILS_KEY, Buffer.from(encoded));
  return metadata;
}

/**
 * Cuts the message to a length that fits. The round trip through UTF-8 replaces a lone surrogate,
 * which HTTP cannot encode.
 */
function statusText(message: string): string {
  const cut = message.length <= STATUS_CHARS_MAX ? message : message.slice(0, STATUS_CHARS_MAX);
  return Buffer.from(cut).toString();
}

/**
 * Converts the error of a failed call to a `SheafError`. If the error does not come from a Sheaf
 * server, `data.reason` is a text that can follow the name of the peer.
 */
export function errorOf(thrown: unknown, peer: string): unknown {
  if (!isServiceError(thrown)) return thrown;
  const { code, details } = thrown;
  const detail = detailOf(thrown);
  if (detail !== undefined && isErrorCode(detail.code)) {
    const data = detail.leader && hintData(leaderFromWire("leader", detail.leader));
    return new SheafError(detail.code, details, { data: data ?? {}, cause: thrown });
  }
  const data = { peer, status: status[code] };
  switch (code) {
    case status.UNAVAILABLE: {
      const reason = connectionTrouble(details);
      const message = `Cannot reach ${peer}: ${reason}.`;
      return new SheafError("CLUSTER_UNREACHABLE", message, { data: { ...data, reason } });
    }
    case status.DEADLINE_EXCEEDED: {
      const reason = "it did not answer in time";
      const message = `${peer} did not answer in time.`;
      return new SheafError("CLUSTER_UNREACHABLE", message, { data: { ...data, reason } });
    }
    default: {
      const refusal = `refused the call (${status[code]}): ${details}`;
      return new SheafError(CODE_OF[code] ?? "CLUSTER_UNREACHABLE", `${peer} ${refusal}`, {
        data: { ...data, reason: `it ${refusal}` },
      });
    }
  }
}

/** Turns @grpc/grpc-js's message about a failed connection into a text for people. */
function connectionTrouble(details: string): string {
  const [, last] = /Last error: (?:Error: )?(.*?)\.? Resolution note/s.exec(details) ?? [];
  // The time is removed, so that repeated errors are equal and are logged once.
  const words = (last ?? details).trim().replace(/\.$/, "").replace(TIME_AT_END, "");
  const known = KNOWN_TROUBLES.find(([pattern]) => pattern.test(words));
  return known?.[1] ?? words;
}

const TIME_AT_END = / \(\d{4}-\d\d-\d\dT[\d:.]+Z\)$/;

const KNOWN_TROUBLES: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, "nothing listens there (ECONNREFUSED)"],
  [/Name resolution failed/, "there is no host with this name"],
  [/wrong version number|packet length too long/, "it does not speak TLS"],
  [/self-signed|unable to (verify|get)/i, "its certificate is signed by another authority"],
  [/^Channel closed before/, "no connection was made"],
  [
    /^Failed to connect/,
    "it closed the connection before a call was made; perhaps it requires TLS",
  ],
];

function detailOf(error: ServiceError): ErrorDetail | undefined {
  const [bytes] = error.metadata.get(DETAILS_KEY);
  if (bytes === undefined || typeof bytes === "string") return undefined;
  try {
    const detail = Status.decode(bytes).details.find(({ typeUrl }) => typeUrl === DETAIL_TYPE);
    return detail && ErrorDetail.decode(detail.value);
  } catch {
    // Without a valid detail, the status is used.
    return undefined;
  }
}

function isServiceError(thrown: unknown): thrown is ServiceError {
  return thrown instanceof Error && "code" in thrown && "details" in thrown && "metadata" in thrown;
}
