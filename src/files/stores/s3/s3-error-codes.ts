/**
 * The meaning of S3 error codes that do not concern access rights, and what to do about each. It
 * includes codes of other servers that differ from Amazon's.
 */

/** The reason, which completes "ENDPOINT ...", and the advice, which is a sentence of its own. */
export type CodeMeaning = readonly [why: string, advice: string];

const SESSION_UNKNOWN: CodeMeaning = [
  "does not know the session token",
  "Check AWS_SESSION_TOKEN, or unset it.",
];
const SESSION_OVER: CodeMeaning = [
  "says that the session has expired",
  "Get new credentials, and run the job again.",
];
const ACCOUNT_CLOSED: CodeMeaning = [
  "says that the account is suspended",
  "Ask the provider; an unpaid bill is a usual cause.",
];
const BUCKET_IN_HOST_NAME: CodeMeaning = [
  "requires the name of the bucket in the host name",
  "Set SHEAF_S3_ADDRESSING_STYLE=virtual, or addressing_style in ~/.aws/config.",
];
const NO_KEY_OF_KMS: CodeMeaning = [
  "cannot use the key that encrypts the object",
  "Check that the KMS key is enabled, and that these credentials may use it.",
];

const REFUSALS: Readonly<Record<string, CodeMeaning>> = {
  InvalidAccessKeyId: [
    "does not know the access key",
    "Check AWS_ACCESS_KEY_ID, and that it belongs to this endpoint.",
  ],
  InvalidClientTokenId: [
    "does not know the access key",
    "Check AWS_ACCESS_KEY_ID; a temporary key also needs its AWS_SESSION_TOKEN.",
  ],
  InvalidSecurity: [
    "does not accept the credentials",
    "Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and that they belong to this endpoint.",
  ],
  SignatureDoesNotMatch: [
    "says that the secret key does not match the access key",
    "Check AWS_SECRET_ACCESS_KEY.",
  ],
  InvalidToken: SESSION_UNKNOWN,
  // MinIO's code.
  InvalidTokenId: SESSION_UNKNOWN,
  ExpiredToken: SESSION_OVER,
  RequestExpired: SESSION_OVER,
  TokenRefreshRequired: SESSION_OVER,
  RequestTimeTooSkewed: ["says that this machine's clock is wrong", "Set the clock right."],
  AccountProblem: ACCOUNT_CLOSED,
  AllAccessDisabled: ACCOUNT_CLOSED,
  // Codes of Ceph and Alibaba.
  UserSuspended: ACCOUNT_CLOSED,
  UserDisable: ACCOUNT_CLOSED,
  NotSignedUp: [
    "says that the account is not signed up for S3",
    "Sign up for it, or check AWS_ACCESS_KEY_ID.",
  ],
  // Codes of Alibaba, Tencent, Huawei and Volcengine.
  SecondLevelDomainForbidden: BUCKET_IN_HOST_NAME,
  PathStyleDomainForbidden: BUCKET_IN_HOST_NAME,
  VirtualHostDomainRequired: BUCKET_IN_HOST_NAME,
  InvalidPathAccess: BUCKET_IN_HOST_NAME,
};

/** The meaning of a code; undefined if the code says too little, such as `AccessDenied`. */
export function meaningOfCode(code: string): CodeMeaning | undefined {
  if (/^KMS\b/.test(code)) return NO_KEY_OF_KMS;
  // The services that issue credentials add this suffix to their codes.
  const name = code.replace(/Exception$/, "");
  return Object.hasOwn(REFUSALS, name) ? REFUSALS[name] : undefined;
}
