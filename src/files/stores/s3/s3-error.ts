/**
 * Turns errors of S3 requests into messages that say what is wrong and what to do. A message
 * contains no secret, and nothing of the request except the name of the object.
 */

import { type ErrorCode, messageOf, SheafError, systemCodeOf } from "../../../base/error.ts";
import { archivedWords } from "./archived.ts";
import { answerCode, connectionCode, httpStatusOf, isTimeout, S3Refusal } from "./s3-answer.ts";
import { meaningOfCode } from "./s3-error-codes.ts";

/** A failed request, and its endpoint. */
export interface FailedRequest {
  /** The action that failed: "read s3://bucket/key". */
  readonly action: string;
  /** Whether the request reads input or writes output, which have different error codes. */
  readonly role: "read" | "write";
  /** The endpoint, as messages name it. */
  readonly endpoint: string;
  /** The number of tries. */
  readonly tries: number;
}

/** The error for a request whose retries have all failed. A `SheafError` is returned unchanged. */
export function s3Error(request: FailedRequest, thrown: unknown): SheafError {
  if (thrown instanceof SheafError) return thrown;
  const { code, why, advice } = meaningOf(request, thrown);
  return new SheafError(code, `Cannot ${request.action}: ${why}. ${advice}`, {
    data: {
      endpoint: request.endpoint,
      status: httpStatusOf(thrown),
      answer: answerCode(thrown) ?? connectionCode(thrown),
    },
    cause: thrown,
  });
}

interface Meaning {
  readonly code: ErrorCode;
  /** Completes the sentence "Cannot ...: ". */
  readonly why: string;
  /** A sentence of its own. */
  readonly advice: string;
}

function meaningOf(request: FailedRequest, thrown: unknown): Meaning {
  const status = httpStatusOf(thrown);
  const isCredentials = thrown instanceof Error && /Credentials.*Error$/.test(thrown.name);
  if (isCredentials && status === undefined) return noCredentials();
  if (isRegionMissing(thrown)) return NO_REGION;
  if (status === undefined) return noAnswer(request, thrown);
  return meaningOfRefusal(request, thrown, status);
}

/** The library has no error class for this. */
function isRegionMissing(thrown: unknown): boolean {
  return thrown instanceof Error && thrown.message === "Region is missing";
}

const NO_REGION: Meaning = {
  code: "STORE_DENIED",
  why: "no region is set",
  advice:
    "Set AWS_REGION to the region of the bucket, or give the profile one in ~/.aws/config " +
    "(region = ...).",
};

function noCredentials(): Meaning {
  const { AWS_PROFILE } = process.env;
  if (AWS_PROFILE !== undefined) {
    return {
      code: "STORE_DENIED",
      why: `the profile "${AWS_PROFILE}" (AWS_PROFILE) gives no credentials`,
      advice: "Check ~/.aws/credentials and ~/.aws/config; an SSO profile may need a new login.",
    };
  }
  return {
    code: "STORE_DENIED",
    why: "there are no credentials for S3",
    advice:
      "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE to a profile in ~/.aws.",
  };
}

/** Errors for certificates whose authority is not trusted. */
const UNTRUSTED_CODES = new Set([
  "DEPTH_ZERO_SELF_SIGNED_CERT",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
]);

function noAnswer({ endpoint, tries, role }: FailedRequest, thrown: unknown): Meaning {
  const code = connectionCode(thrown);
  const afterTries = tries === 1 ? "" : `, ${tries} times`;
  const advice = "Check the network and AWS_ENDPOINT_URL, then run the job again.";
  if (isTimeout(thrown)) {
    return {
      code: "STORE_UNREACHABLE",
      why: `${endpoint} did not answer in time${afterTries}`,
      advice,
    };
  }
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") {
    const why = `the name of ${endpoint} cannot be resolved (${code})`;
    return { code: "STORE_UNREACHABLE", why, advice };
  }
  if (code !== undefined) {
    const how = code === "ECONNREFUSED" ? "refused the connection" : "closed the connection";
    return { code: "STORE_UNREACHABLE", why: `${endpoint} ${how} (${code})${afterTries}`, advice };
  }
  if (UNTRUSTED_CODES.has(systemCodeOf(thrown) ?? "")) {
    return {
      code: "STORE_UNREACHABLE",
      why: `the certificate of ${endpoint} is not trusted (${systemCodeOf(thrown)})`,
      advice: "Set AWS_CA_BUNDLE to a file with the certificate of the authority that signed it.",
    };
  }
  const why = `${messageOf(thrown).replace(/\.$/, "")} (at ${endpoint})`;
  return { code: genericCode(role), why, advice: "Check AWS_ENDPOINT_URL and the S3 settings." };
}

function meaningOfRefusal(request: FailedRequest, thrown: unknown, status: number): Meaning {
  const { endpoint, tries, role } = request;
  const code = answerCode(thrown);
  if (code === "InvalidObjectState") {
    const [why, advice] = archivedWords("archived");
    return { code: "INPUT_UNREADABLE", why, advice };
  }
  const known = meaningOfCode(code ?? "");
  if (known !== undefined) {
    return { code: "STORE_DENIED", why: `${endpoint} ${known[0]}`, advice: known[1] };
  }
  const region = thrown instanceof S3Refusal ? thrown.region : undefined;
  const isElsewhere = [301, 307].includes(status) || code === "AuthorizationHeaderMalformed";
  if (isElsewhere || code === "IllegalLocationConstraintException") {
    return {
      code: "STORE_DENIED",
      why: "the bucket is not in the region that was asked for",
      advice: region === undefined ? "Set AWS_REGION to its region." : `Set AWS_REGION=${region}.`,
    };
  }
  if (code === "NoSuchBucket") {
    return {
      code: role === "read" ? "INPUT_MISSING" : "USAGE",
      why: "there is no such bucket",
      advice: `Check its name and the endpoint (${endpoint})${role === "read" ? "" : ", or create it"}.`,
    };
  }
  if (status === 401 || status === 403) {
    const right = role === "read" ? "read the objects and list the bucket" : "write to the bucket";
    return {
      code: "STORE_DENIED",
      why: `${endpoint} denies access (${code ?? status})`,
      advice: `Grant these credentials permission to ${right}.`,
    };
  }
  const answer = `${status}${code === undefined || code === String(status) ? "" : ` ${code}`}`;
  if (status >= 500 || status === 429 || status === 408) {
    return {
      code: "STORE_UNREACHABLE",
      why: `${endpoint} answered ${answer}, ${tries} times`,
      advice: "It is overloaded or broken: run the job again later, perhaps with fewer slots.",
    };
  }
  return {
    code: genericCode(role),
    why: `${endpoint} answered ${answer}`,
    advice: "Check that it is an S3 endpoint.",
  };
}

function genericCode(role: "read" | "write"): ErrorCode {
  return role === "read" ? "INPUT_UNREADABLE" : "OUTPUT_FAILED";
}
