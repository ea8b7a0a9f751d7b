import { expect, test } from "vitest";
import { S3Refusal } from "./s3-answer.ts";
import { s3Error } from "./s3-error.ts";

const ASKED = { action: "read s3://b/k", role: "read", endpoint: "http://s3", tries: 1 } as const;

const errorFor = (code: string, status = 403) => s3Error(ASKED, new S3Refusal(code, status, ""));

test.each([
  ["InvalidAccessKeyId", 403, "does not know the access key. Check AWS_ACCESS_KEY_ID"],
  ["InvalidClientTokenId", 403, "does not know the access key. Check AWS_ACCESS_KEY_ID"],
  ["SignatureDoesNotMatch", 403, "the secret key does not match the access key. Check AWS_SECRET_"],
  ["InvalidSecurity", 403, "does not accept the credentials. Check AWS_ACCESS_KEY_ID and"],
  ["InvalidToken", 400, "does not know the session token. Check AWS_SESSION_TOKEN"],
  ["InvalidTokenId", 403, "does not know the session token. Check AWS_SESSION_TOKEN"],
  ["ExpiredToken", 400, "the session has expired. Get new credentials"],
  ["ExpiredTokenException", 403, "the session has expired. Get new credentials"],
  ["RequestExpired", 400, "the session has expired. Get new credentials"],
  ["TokenRefreshRequired", 400, "the session has expired. Get new credentials"],
  ["RequestTimeTooSkewed", 403, "this machine's clock is wrong. Set the clock right."],
  ["AccountProblem", 403, "the account is suspended. Ask the provider"],
  ["NotSignedUp", 403, "the account is not signed up for S3. Sign up"],
  [
    "KMS.DisabledException",
    400,
    "cannot use the key that encrypts the object. Check that the KMS key",
  ],
  ["SecondLevelDomainForbidden", 403, "in the host name. Set SHEAF_S3_ADDRESSING_STYLE=virtual"],
  ["PathStyleDomainForbidden", 403, "in the host name. Set SHEAF_S3_ADDRESSING_STYLE=virtual"],
  ["VirtualHostDomainRequired", 403, "in the host name. Set SHEAF_S3_ADDRESSING_STYLE=virtual"],
  ["InvalidPathAccess", 403, "in the host name. Set SHEAF_S3_ADDRESSING_STYLE=virtual"],
])("s3Error: %s has its cause and its remedy", (code, status, words) => {
  const error = errorFor(code, status);
  expect(error.code).toBe("STORE_DENIED");
  expect(error.message).toContain(words);
  expect(error.message).not.toContain("Grant these credentials");
});

test("s3Error: a refusal without a code is reported as missing rights", () => {
  for (const code of ["AccessDenied", "toString"]) {
    const error = errorFor(code);
    expect(error.code).toBe("STORE_DENIED");
    expect(error.message).toContain(`denies access (${code}). Grant these credentials`);
  }
});

test("s3Error: an archived object is not reported as missing rights", () => {
  const error = errorFor("InvalidObjectState");
  expect(error.code).toBe("INPUT_UNREADABLE");
  expect(error.message).toContain("Cannot read s3://b/k: it is archived");
});

test("s3Error: the error for an unknown certificate authority names the variable that adds it", () => {
  const thrown = Object.assign(new Error("unable to verify"), {
    code: "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
  });
  expect(s3Error(ASKED, thrown).message).toContain("Set AWS_CA_BUNDLE to a file");
});
