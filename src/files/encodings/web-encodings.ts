/**
 * Decodes text in all encodings of the WHATWG standard, as browsers do. Node's own `TextDecoder`
 * differs from the standard in most single-byte and double-byte encodings, and it changes between
 * versions of Node.
 *
 * This module holds large tables. Import it with `import()`, when a file needs it.
 */

export { TextDecoder } from "@exodus/bytes/encoding.js";
