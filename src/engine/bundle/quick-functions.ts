/**
 * The functions that rewritten code calls (`quick-code.ts`), as the text that ends its bundle.
 * They reach globals through `globalThis`, since the program may declare the same names.
 */

import { COMPARISONS, DECIMAL } from "../../base/quick-names.ts";

/**
 * Each operand is a number or a plain date on the way that V8 inlines, so it boxes neither. Any
 * others are compared as they are. An object that only has the methods of a date throws the same
 * error either way. With a variable for the prototype, V8 would check for both kinds of object.
 */
const COMPARISONS_CODE = `
function __sheafIsDate(value) {
  return typeof value === "object" && value !== null &&
    value.valueOf === globalThis.Date.prototype.valueOf &&
    value.getTime === globalThis.Date.prototype.getTime &&
    value[globalThis.Symbol.toPrimitive] ===
      globalThis.Date.prototype[globalThis.Symbol.toPrimitive];
}
${Array.from(
  COMPARISONS,
  ([operator, name]) => `function ${name}(a, b) {
  if ((typeof a !== "number" && !__sheafIsDate(a)) || (typeof b !== "number" && !__sheafIsDate(b)))
    return a ${operator} b;
  return (typeof a === "number" ? a : a.getTime()) ${operator} (typeof b === "number" ? b : b.getTime());
}
`,
).join("")}`;
/** Up to 15 digits and their power of ten are exact, so one division rounds as V8 does. */
const DECIMAL_CODE = `function ${DECIMAL}(text, parse) {
  if (typeof text !== "string" || text.length > 15) return text;
  if (parse !== globalThis.Number && parse !== globalThis.parseFloat) return text;
  const first = text.charCodeAt(0) === 45 ? 1 : 0;
  let digits = 0, scale = 0;
  for (let i = first; i < text.length; i++) {
    const digit = text.charCodeAt(i) - 48;
    if (digit >= 0 && digit <= 9) { digits = digits * 10 + digit; scale *= 10; }
    else if (digit === -2 && scale === 0 && i > first) scale = 1;
    else return text;
  }
  if (digits === 0) return text === "0" || text === "00" ? 0 : text;
  return (first === 1 ? -digits : digits) / (scale || 1);
}
`;
const SPLIT_CODE = `function __sheafSplit(text, separator, limit = 2 ** 32 - 1) {
  const parts = [];
  for (let start = 0; parts.length < limit; ) {
    const end = text.indexOf(separator, start);
    parts.push(text.slice(start, end < 0 ? text.length : end));
    if (end < 0) break;
    start = end + separator.length;
  }
  return parts;
}
`;

export const QUICK_FUNCTIONS: string = COMPARISONS_CODE + DECIMAL_CODE + SPLIT_CODE;
