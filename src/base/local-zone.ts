/** Tells whether two processes have the same time zone, whatever names they know it by. */

/** The offsets from UTC in the winters and summers of some years. */
export function localZone(): string {
  const offsetsIn = (year: number) => [0, 6].map((it) => new Date(year, it).getTimezoneOffset());
  return [1970, 2000, 2025].flatMap(offsetsIn).join();
}
