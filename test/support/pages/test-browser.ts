/**
 * The Chromium of this machine, for tests that use the pages as a person would. `.ci/run` installs
 * Debian's package `chromium-headless-shell`; `SHEAF_TEST_BROWSER` names another one.
 */

import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { type Browser, type BrowserContext, chromium, type Page } from "playwright-core";
import { WAIT_MS_MAX } from "../timeouts.ts";

/** The first draws pages as the others do, but no window around each, which takes a second. */
const NAMES = [
  "chromium-headless-shell",
  "chromium",
  "chromium-browser",
  "google-chrome",
  "google-chrome-stable",
];

const PROGRAM = process.env.SHEAF_TEST_BROWSER ?? findProgram();

/** Why tests that need a browser are skipped; undefined if they run. */
export const NO_BROWSER =
  PROGRAM === undefined
    ? "Chromium is not installed: apt-get install chromium-headless-shell"
    : undefined;

/**
 * With these flags, the browser sends no requests of its own, for updates or lists of unsafe sites.
 */
const FLAGS = [
  ...["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"],
  ...["--disable-component-update", "--disable-sync"],
];

export interface Screen {
  readonly width?: number;
  readonly isDark?: boolean;
}

export class TestBrowser {
  readonly #browser: Browser;
  readonly #contexts: BrowserContext[] = [];
  /** What pages have written to the console as an error, or thrown. */
  readonly errors: string[] = [];

  private constructor(browser: Browser) {
    this.#browser = browser;
  }

  static async start(): Promise<TestBrowser> {
    return new TestBrowser(await chromium.launch({ executablePath: PROGRAM!, args: FLAGS }));
  }

  /** Opens a page with its own cookies and storage. */
  async newPage({ width = 1280, isDark = false }: Screen = {}): Promise<Page> {
    const context = await this.#browser.newContext({
      viewport: { width, height: 900 },
      colorScheme: isDark ? "dark" : "light",
      timezoneId: "Europe/Berlin",
      acceptDownloads: true,
    });
    context.setDefaultTimeout(WAIT_MS_MAX);
    this.#contexts.push(context);
    const page = await context.newPage();
    page.on("pageerror", ({ message }) => this.errors.push(message));
    page.on("console", (message) => {
      if (message.type() === "error") this.errors.push(message.text());
    });
    return page;
  }

  async closePages(): Promise<void> {
    this.errors.length = 0;
    await Promise.all(this.#contexts.splice(0).map((context) => context.close()));
  }

  async close(): Promise<void> {
    await this.#browser.close();
  }
}

function findProgram(): string | undefined {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const paths = NAMES.flatMap((name) => folders.map((folder) => join(folder, name)));
  return paths.find((path) => existsSync(path));
}
