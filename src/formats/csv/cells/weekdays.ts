/** The names of the days of the week, which may come before a date. */

import { DAY_MS } from "../../../types/times.ts";

/** These may be cut off anywhere. An article may stand for one. */
const COMMON_NAMES = `the on am den le el il
  monday tuesday wednesday weds thursday friday saturday sunday
  montag dienstag mittwoch donnerstag freitag samstag sonnabend sonntag
  lundi mardi mercredi jeudi vendredi samedi dimanche
  lunes martes miércoles miercoles jueves viernes sábado sabado domingo
  lunedì lunedi martedì martedi mercoledì mercoledi giovedì giovedi venerdì venerdi sabato domenica
  maandag dinsdag woensdag donderdag vrijdag zaterdag zondag segunda terça quarta quinta sexta
  måndag mandag tisdag tirsdag onsdag torsdag fredag lördag lørdag söndag søndag`.split(/\s+/);

/** Loading them is slow, so it waits for a word that is not common. */
let allNames: ReadonlySet<string> | undefined;

export function mayBeWeekday(word: string): boolean {
  const wanted = word.toLowerCase();
  if (COMMON_NAMES.some((name) => name.startsWith(wanted))) return true;
  allNames ??= new Set(languages().flatMap(namesIn));
  return allNames.has(wanted);
}

function languages(): string[] {
  const letters = [..."abcdefghijklmnopqrstuvwxyz"];
  return Intl.DateTimeFormat.supportedLocalesOf(letters.flatMap((a) => letters.map((b) => a + b)));
}

function namesIn(language: string): string[] {
  return (["short", "long"] as const).flatMap((weekday) => {
    const { format } = new Intl.DateTimeFormat(language, { weekday, timeZone: "UTC" });
    const nameOf = (day: number) => format(day * DAY_MS).toLowerCase();
    return Array.from({ length: 7 }, (_, day) => nameOf(day).replace(/\.$/, ""));
  });
}
