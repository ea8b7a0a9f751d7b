/**
 * The settings of the pages, which the browser stores: the colours, and the time zone.
 */

import { Store } from "../parts/store.ts";

export type ColorScheme = "auto" | "dark" | "light";

const THEMES: readonly ColorScheme[] = ["auto", "dark", "light"];

export const theme = new Store<ColorScheme>(
  THEMES.find((name) => name === read("theme")) ?? "auto",
);
/** Whether times are shown in UTC, and not in the zone of the reader. */
export const isUtc = new Store<boolean>(read("zone") === "UTC");

export function applyTheme(): void {
  document.documentElement.dataset.theme = theme.value;
}

export function nextTheme(): void {
  theme.set(THEMES[(THEMES.indexOf(theme.value) + 1) % THEMES.length]!);
  keep("theme", theme.value);
  applyTheme();
}

export function toggleZone(): void {
  isUtc.set(!isUtc.value);
  keep("zone", isUtc.value ? "UTC" : "local");
}

function read(name: string): string | null {
  try {
    return localStorage.getItem(`sheaf-${name}`);
  } catch {
    return null; // The browser does not let the page store anything.
  }
}

function keep(name: string, value: string): void {
  try {
    localStorage.setItem(`sheaf-${name}`, value);
  } catch {
    // The browser does not let the page store anything: the setting holds until the page is closed.
  }
}
