/**
 * Derives the templates by which the kernel `cell-templates.ts` reads numbers and dates in any
 * spelling. The parsers of single cells split all cells of one shape alike. So they get a cell with
 * other digits, and the places of these in their results are the template.
 */

import { isInstant, type TypeName, typeNamed } from "../../../types/type-names.ts";
import { isDigit } from "../../rows/plain-cells.ts";
import { isDateKind, likelySign, type Spelling } from "./cell-values.ts";
import { withoutCurrency } from "./currencies.ts";
import { isoText } from "./date-cells.ts";
import { decimalSignIn, numberParts } from "./number-cells.ts";

/** The kernel explains these. */
export const TEMPLATE_KINDS = { missing: 1, number: 2, date: 3, none: 4 } as const;
const TEXT_BYTES = 48;
const NUMBER_DIGITS = 24;
const EXPONENT_DIGITS = 8;
const CHARACTER = 128;

export interface Template {
  readonly kind: keyof typeof TEMPLATE_KINDS;
  readonly bytes: readonly number[];
}

interface StandardText {
  readonly text: string;
  /** From the lowest bit of the kernel's flags. */
  readonly flags: readonly boolean[];
  readonly size: number;
}

/** The first two spell a digit's index in base 9. The third tells digits from constants. */
const PROBES: readonly ((index: number) => number)[] = [
  (index) => 1 + (index % 9),
  (index) => 1 + Math.floor(index / 9),
  (index) => 1 + ((index + 1) % 9),
];

/** For a valid cell with these bytes and this text. */
export function templateOf(
  cell: Uint8Array,
  text: string,
  { name, kind }: { readonly name: string; readonly kind: TypeName },
  spelling: Spelling,
): Template {
  const offsets = [...cell.keys()].filter((at) => isDigit(cell[at]));
  const bare = withoutCurrency(text, spelling.currencies?.get(name));
  const standardize = isDateKind(kind) ? standardDate : standardNumber;
  const [low, high, other] = PROBES.map((probe) => {
    let index = -1;
    // A leading zero belongs to the shape, since it rules out groups of thousands.
    const probed = bare.replace(/\d/g, (it) => (++index || it !== "0" ? String(probe(index)) : it));
    return index + 1 === offsets.length ? standardize(probed, kind, spelling) : undefined;
  });
  if (!low || !high || !other || low.text.length > TEXT_BYTES) return { kind: "none", bytes: [] };
  const indices = Array.from({ length: TEXT_BYTES }, (_, at) =>
    low.text[at] === other.text[at]
      ? CHARACTER + (low.text.codePointAt(at) ?? 0)
      : offsets[9 * Number(high.text[at]) + Number(low.text[at]) - 10]!,
  );
  const flags = low.flags.reduce((all, flag, bit) => all | (Number(flag) << bit), 0);
  return { kind: isDateKind(kind) ? "date" : "number", bytes: [...indices, flags, low.size] };
}

function standardNumber(
  text: string,
  kind: TypeName,
  spelling: Spelling,
): StandardText | undefined {
  const shown = spelling.decimal ?? decimalSignIn(text) ?? ".";
  // For an integer, the likely sign would depend on the digits.
  const sign = shown === "either" ? likelySign(text, "number", spelling) : shown;
  const parts = sign && numberParts(text, sign);
  if (parts === undefined) return undefined;
  const { isNegative, whole, fraction, exponent } = parts;
  const [digits, type] = [whole + fraction, typeNamed(kind).type.kind];
  if (digits.length > NUMBER_DIGITS || (exponent !== 0 && type !== "float")) return undefined;
  const power = String(Math.abs(exponent));
  return {
    text: digits.padStart(NUMBER_DIGITS, "0") + power.padStart(EXPONENT_DIGITS, "0"),
    flags: [isNegative, exponent < 0, type === "int", type === "float", kind === "number"],
    size: fraction.length,
  };
}

function standardDate(text: string, kind: TypeName, spelling: Spelling): StandardText | undefined {
  const iso = isoText(text, spelling.dates);
  if (iso === undefined) return undefined;
  const isLocal = !iso.hasZone && spelling.timeZone !== undefined && isInstant(kind);
  const flags = [
    iso.hasShortYear,
    iso.meridiem === "a",
    iso.meridiem === "p",
    isLocal,
    kind !== "date",
  ];
  return { text: iso.text, flags, size: iso.text.length };
}
