/**
 * The hosts that a certificate names: DNS names, which may begin with "*.", and IP addresses.
 */

import { isIP, isIPv4 } from "node:net";

export interface HostName {
  readonly kind: "dns" | "ip";
  readonly text: string;
}

const DNS_CHARS_MAX = 253;
const DNS_LABEL = /^[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?$/;

/** Parses a host name or an IP address; undefined if the text is neither. */
export function parseHostName(text: string): HostName | undefined {
  if (isIP(text) !== 0 && !text.includes("%")) return { kind: "ip", text };
  // A text of digits and dots only is a mistyped IP address.
  if (text.length > DNS_CHARS_MAX || /^[\d.]+$/.test(text)) return undefined;
  const labels = text.replace(/^\*\./, "").split(".");
  return labels.every((label) => DNS_LABEL.test(label)) ? { kind: "dns", text } : undefined;
}

/** The host, as certificates encode it. */
export function hostNameBytes({ kind, text }: HostName): Buffer {
  if (kind === "dns") return Buffer.from(text);
  return isIPv4(text) ? ip4Bytes(text) : ip6Bytes(text);
}

function ip4Bytes(text: string): Buffer {
  return Buffer.from(text.split(".").map(Number));
}

/** Eight groups of two bytes. "::" stands for the groups that are missing, which are zero. */
function ip6Bytes(text: string): Buffer {
  const [head = "", tail] = text.split("::").map(groupsOf) as [Buffer, Buffer | undefined];
  if (tail === undefined) return head as Buffer;
  return Buffer.concat([head as Buffer, Buffer.alloc(16 - head.length - tail.length), tail]);
}

function groupsOf(text: string): Buffer {
  if (text === "") return Buffer.alloc(0);
  const parts = text.split(":").map((group) => {
    if (isIPv4(group)) return ip4Bytes(group);
    return Buffer.from(group.padStart(4, "0"), "hex");
  });
  return Buffer.concat(parts);
}
