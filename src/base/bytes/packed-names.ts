/**
 * Preserves fields named `__proto__` in MessagePack, whose reader would rename them to `__proto_`.
 * Such a name is packed with a NUL appended. If such a name already ends with NULs, it gets one
 * more, so that it can be restored too.
 */

const NAME = "__proto__";
const NAME_BYTES = Buffer.from(NAME);
const PACKED_NAME_BYTES = Buffer.from(`${NAME}\0`);

/** The methods of msgpackr that are used here. */
interface Packer {
  pack(value: unknown): Buffer;
  unpack(bytes: Uint8Array): unknown;
}

/** Packs a value so that `unpackNamed` restores all names of its fields. */
export function packNamed(packer: Packer, value: unknown): Buffer {
  const packed = packer.pack(value);
  return packed.includes(NAME_BYTES) ? packer.pack(renamed(value, nameToPack)) : packed;
}

/** Unpacks bytes from `packNamed`, or from the packer itself. */
export function unpackNamed(packer: Packer, bytes: Uint8Array): unknown {
  const value = packer.unpack(bytes);
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return view.includes(PACKED_NAME_BYTES) ? renamed(value, nameUnpacked) : value;
}

/** The name of a field in packed form. */
export function nameToPack(name: string): string {
  return /^__proto__\0*$/.test(name) ? `${name}\0` : name;
}

/** The original name of a packed field. */
export function nameUnpacked(name: string): string {
  return /^__proto__\0+$/.test(name) ? name.slice(0, -1) : name;
}

/** A copy of plain data in which `rename` has changed the name of every field. */
function renamed(value: unknown, rename: (name: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => renamed(item, rename));
  if (typeof value !== "object" || value === null) return value;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [rename(name), renamed(field, rename)]),
  );
}
