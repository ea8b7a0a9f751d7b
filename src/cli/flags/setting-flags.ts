/**
 * The flags of `sheaf run` that follow from the table of settings: their help, and which of them a
 * call has. `run-flags.ts` reads their values.
 */

import { Option } from "commander";
import { type NamedSetting, SETTINGS } from "../../base/settings.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { sizeInWords } from "../../base/wording/size.ts";

/** A setting with its flag. */
export type SettingFlag = NamedSetting & { readonly option: Option };

/** The help has the order of the table, except that it begins and ends with these. */
const PLACES: Readonly<Record<string, number>> = {
  inputs: -5,
  output: -4,
  oneFile: -3,
  partEndings: -2,
  overwrite: -1,
  inline: 1,
};

/** In the order of the help. */
export const SETTING_FLAGS: readonly SettingFlag[] = SETTINGS.filter(({ flag }) => flag)
  .map((row) => ({ ...row, option: optionOf(row) }))
  .sort((a, b) => (PLACES[a.name] ?? 0) - (PLACES[b.name] ?? 0));

function optionOf({ kind, flag, help, default: value }: NamedSetting): Option {
  const inWords = kind === "size" ? sizeInWords : kind === "duration" ? durationInWords : String;
  const text = help?.replace("{default}", () => inWords(Number(value)));
  const option = new Option(flag!, text);
  if (!["inputs", "params", "variables", "files"].includes(kind)) return option;
  return option.argParser((word, words: readonly string[] = []) => [...words, word]);
}

/** The settings that a call has, each with the words after its flags; none after a switch. */
export function givenSettings(flags: object): (SettingFlag & { readonly words: string[] })[] {
  return SETTING_FLAGS.flatMap((row) => {
    const value = (flags as Record<string, string | string[] | boolean>)[
      row.option.attributeName()
    ];
    // Commander gives true for a flag like --no-backups that the call does not have.
    if (value === undefined || value === row.option.negate) return [];
    return { ...row, words: typeof value === "boolean" ? [] : [value].flat() };
  });
}
