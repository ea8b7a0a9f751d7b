/** The checksum of files in results and manifests. */

/** The text of a CRC-32: eight hexadecimal digits. */
export function crc32Text(crc: number): string {
  return crc.toString(16).padStart(8, "0");
}
