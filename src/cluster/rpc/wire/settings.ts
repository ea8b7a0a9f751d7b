/**
 * Converts the settings that travel to and from a map of texts, and checks them against the table
 * of settings. So a new setting needs no new field in a message.
 */

import { type Settings, TRAVELLING } from "../../../base/settings.ts";
import { PATH_CHARS_MAX } from "../limits.ts";
import * as check from "./checks.ts";

export function settingsToWire(settings: Settings): Map<string, string> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  return new Map(given.map(([name, value]) => [name, String(value)]));
}

/**
 * `fields` are the message's own fields for settings, which come before its map. A name that only
 * a later version knows is ignored, like an unknown field.
 */
export function settingsFromWire(
  message: string,
  map: ReadonlyMap<string, string>,
  fields: object = {},
): Settings {
  const settings: Record<string, number | boolean | string> = {};
  for (const row of TRAVELLING) {
    const own = (fields as Record<string, number | boolean | undefined>)[row.storedAs];
    const text = own === undefined ? map.get(row.name) : String(own);
    if (text === undefined) continue;
    const ownName = row.storedAs.replace(/[A-Z]/g, (capital) => `_${capital.toLowerCase()}`);
    const field = `${message}.${own === undefined ? `settings.${row.name}` : ownName}`;
    settings[row.name] = valueFromWire(field, text, row);
  }
  return settings;
}

function valueFromWire(field: string, text: string, row: (typeof TRAVELLING)[number]) {
  if (row.kind === "folder") return check.path(field, text, PATH_CHARS_MAX);
  if (row.kind === "switch") {
    if (text === "true" || text === "false") return text === "true";
    throw check.invalid(field, 'is neither "true" nor "false"');
  }
  const value = text.trim() === "" ? Number.NaN : Number(text);
  if ("min" in row) return check.count(field, value, row.max, row.min);
  if (value >= 0 && value <= 1) return value;
  throw check.invalid(field, `is ${value}, which is not from 0 to 1`);
}
