/** Escapes control codes, so that a file name or a record cannot send them to a terminal. */

/**
 * All control characters except newline and tab, and the marks that change the direction of text.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const CONTROL = /[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]/g;

/** Escapes control characters (as `\x1b`), so that a record cannot control the terminal. */
export function spellControls(text: string): string {
  return text.replaceAll("\r\n", "\n").replace(CONTROL, (control) => {
    const code = control.charCodeAt(0);
    const digits = code.toString(16);
    return code < 0x100 ? `\\x${digits.padStart(2, "0")}` : `\\u${digits.padStart(4, "0")}`;
  });
}

/** Escapes control characters, newlines and tabs, so that `text` stays on one line. */
export function spellOneLine(text: string): string {
  return spellControls(text).replaceAll("\n", "\\n").replaceAll("\t", "\\t");
}

/** The text for a stream: escaped on a terminal, and as it is for a file or another program. */
export function spellFor(stream: { readonly isTTY?: boolean | undefined }, text: string): string {
  return stream.isTTY === true ? spellControls(text) : text;
}
