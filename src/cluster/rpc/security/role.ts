/**
 * The roles of nodes. A certificate names its role as a subject alternative name of type URI
 * (`sheaf://role/worker`), signed by the cluster's own authority.
 *
 * Nodes check each other's role, not the host name: hosts of a cluster change, and a node with a
 * worker's certificate is a worker wherever it runs. The role is a URI, not a field such as OU,
 * because standard tools show it and no other certificate of a company contains it by accident.
 */

import type { PeerCertificate } from "node:tls";

export const ROLES = ["master", "worker", "client"] as const;

/** Masters lead, workers run tasks, clients submit jobs. */
export type NodeRole = (typeof ROLES)[number];

const ROLE_URI = "sheaf://role/";

/** The URI that names a role in a certificate. */
export function roleUri(role: NodeRole): string {
  return `${ROLE_URI}${role}`;
}

/** The roles that a certificate names. TLS has verified that the authority signed it. */
export function rolesOf(certificate: PeerCertificate): NodeRole[] {
  const names = namesOf(certificate.subjectaltname ?? "");
  return ROLES.filter((role) => names.includes(`URI:${roleUri(role)}`));
}

/**
 * Splits Node's text of the subject alternative names. Node writes a name with a comma or a quote
 * as a JSON string, so one name cannot be read as two.
 */
function namesOf(text: string): string[] {
  const names = text.match(/[A-Za-z ]+:(?:"(?:[^"\\]|\\.)*"|[^,"]*)/g) ?? [];
  return names.map((name) => name.trim());
}
