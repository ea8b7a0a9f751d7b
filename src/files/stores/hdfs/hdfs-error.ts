/**
 * Turns errors of requests to HDFS into messages that say what is wrong and what to do. A message
 * never contains the delegation token.
 */

import { type ErrorCode, messageOf, SheafError, systemCodeOf } from "../../../base/error.ts";
import { HdfsRefusal, isNoAnswer, isStandby, isTransient, NotWebHdfs } from "./hdfs-answer.ts";
import type { HdfsSettings } from "./hdfs-settings.ts";

/** A failed request. */
export interface FailedRequest {
  /** The action that failed, such as "read hdfs://namenode/path". */
  readonly action: string;
  /** Whether the request reads input or writes output, which have different error codes. */
  readonly role: "read" | "write";
  readonly settings: HdfsSettings;
  readonly tries: number;
}

/** The error code, the text that follows "Cannot ...: ", and a sentence of advice. */
type Explanation = readonly [code: ErrorCode, why: string, advice: string];

const ADDRESS_ADVICE =
  "Sheaf uses the HTTP port of the NameNode, usually 9870: set HADOOP_CONF_DIR to the folder of " +
  "Hadoop's settings, or SHEAF_HDFS_URL=http://HOST:PORT.";
const TOKEN_ADVICE =
  'Get a delegation token with kinit and "hdfs fetchdt FILE", and set HADOOP_TOKEN_FILE_LOCATION=FILE.';

/** Maps an error to the DataNode that caused it. */
const dataNodes = new WeakMap<object, string>();

/** Records that this error came from a DataNode. */
export function blameDataNode(thrown: unknown, origin: string): void {
  if (thrown instanceof Error) dataNodes.set(thrown, origin);
}

/** The error for a request whose tries have all failed. A `SheafError` is returned unchanged. */
export function hdfsError(request: FailedRequest, thrown: unknown): SheafError {
  if (thrown instanceof SheafError) return thrown;
  const { action, settings } = request;
  const [code, why, advice] =
    thrown instanceof HdfsRefusal
      ? explainRefusal(request, thrown)
      : explainNoAnswer(request, thrown);
  const { token } = settings;
  const shown = token === undefined ? why : why.replaceAll(token, "(the token)");
  return new SheafError(code, `Cannot ${action}: ${shown.replace(/\.+$/, "")}. ${advice}`, {
    data: {
      endpoint: settings.nameNodes.join(","),
      answer: thrown instanceof HdfsRefusal ? thrown.exception : systemCodeOf(thrown),
    },
    cause: thrown,
  });
}

function explainNoAnswer({ settings, tries }: FailedRequest, thrown: unknown): Explanation {
  const dataNode = thrown instanceof Error ? dataNodes.get(thrown) : undefined;
  const node =
    dataNode === undefined ? settings.nameNodes.join(" or ") : `the DataNode ${dataNode}`;
  const code = systemCodeOf(thrown) ?? "";
  if (/CERT|SIGNATURE/.test(code)) {
    const why = `the certificate of ${node} is not trusted (${messageOf(thrown)})`;
    return ["STORE_DENIED", why, "Set NODE_EXTRA_CA_CERTS to a PEM file with its CA certificate."];
  }
  if (thrown instanceof NotWebHdfs || /^(?:HPE_|EPROTO|ERR_SSL)/.test(code)) {
    const why = `${node} does not speak WebHDFS (${code || messageOf(thrown)})`;
    return ["STORE_UNREACHABLE", why, `${ADDRESS_ADVICE} For HTTPS, write https:// there.`];
  }
  const times = isNoAnswer(thrown) && tries > 1 ? ` in ${tries} tries` : "";
  return [
    "STORE_UNREACHABLE",
    `no answer from ${node}${times} (${code || messageOf(thrown)})`,
    dataNode === undefined
      ? `Check that the NameNode runs. ${ADDRESS_ADVICE}`
      : "This machine must reach the HTTP port of each DataNode, by the name that the NameNode has for it.",
  ];
}

function explainRefusal(
  { role, settings, tries }: FailedRequest,
  refusal: HdfsRefusal,
): Explanation {
  const { status, exception, message } = refusal;
  const hasToken = settings.token !== undefined;
  if (isStandby(refusal)) {
    return [
      "STORE_UNREACHABLE",
      `no NameNode is active at ${settings.nameNodes.join(" or ")}`,
      "If the cluster has others, name its name service in the URL, or all of them in SHEAF_HDFS_URL.",
    ];
  }
  if (hasToken && (status === 401 || /token/i.test(exception) || isAboutToken(refusal))) {
    return ["STORE_DENIED", `HDFS refuses the delegation token (${message})`, TOKEN_ADVICE];
  }
  if (status === 401) {
    return ["STORE_DENIED", "the cluster asks for Kerberos, and there is no token", TOKEN_ADVICE];
  }
  if (/^(?:AccessControl|Security|Authorization)Exception$/.test(exception)) {
    const who = hasToken
      ? "The delegation token determines the user."
      : `Sheaf acts as "${settings.user}"; HADOOP_USER_NAME sets another user.`;
    return ["STORE_DENIED", message, who];
  }
  if (exception.endsWith("QuotaExceededException")) {
    return ["NO_SPACE", message, "Free some space, or choose an output elsewhere."];
  }
  if (/safe mode/i.test(message)) {
    const advice = "Run the job again when the NameNode has left safe mode.";
    return ["STORE_UNREACHABLE", "the NameNode is in safe mode", advice];
  }
  if (isTransient(refusal)) {
    const why = `HDFS answered with errors in ${tries} tries (${message})`;
    return ["STORE_UNREACHABLE", why, 'Check the cluster with "hdfs dfsadmin -report".'];
  }
  return [role === "read" ? "INPUT_UNREADABLE" : "OUTPUT_FAILED", message, "Check the path."];
}

function isAboutToken({ exception, message }: HdfsRefusal): boolean {
  return (exception === "" || exception === "SecurityException") && /token/i.test(message);
}
