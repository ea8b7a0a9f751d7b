/**
 * The progress display for terminals. It redraws a block of lines (`liveLines`) in place, at most
 * ten times a second, and removes the block at the end. It hides the cursor, and shows it again at
 * the end, and when the process is suspended or forced to exit.
 */

import type { JobEvent } from "../../api/results/report.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import type { Dependencies, OutputStream, Signals } from "../dependencies.ts";
import type { Display } from "./display.ts";
import { divertWrites } from "./divert-writes.ts";
import { lineWidth, paintLine } from "./line.ts";
import { liveLines } from "./live-lines.ts";
import { paint, type Theme } from "./theme.ts";
import { advance, describeLeftOut, newView, type ViewState } from "./view-state.ts";

const FRAME_INTERVAL_MS = 100;
const COLUMNS_DEFAULT = 80;
const ROWS_DEFAULT = 24;

const HIDE_CURSOR = "\x1b[?25l";
const SHOW_CURSOR = "\x1b[?25h";
const CLEAR_LINE_REST = "\x1b[K";
const CLEAR_BELOW = "\x1b[J";
const upLines = (count: number): string => (count > 0 ? `\x1b[${count}A` : "");

type LiveDependencies = Pick<
  Dependencies,
  "stdout" | "stderr" | "nowMs" | "every" | "signals" | "suspend" | "atExit"
>;

export class LiveDisplay implements Display {
  readonly #stderr: OutputStream;
  readonly #theme: Theme;
  readonly #nowMs: () => number;
  readonly #view: ViewState;
  readonly #write: (text: string) => void;
  readonly #undo: (() => void)[] = [];
  /** The frame on the screen. The cursor is at the start of its last line. */
  #frame = "";
  /** The width of each line of that frame. */
  #frameWidths: readonly number[] = [];
  #frameMs = Number.NEGATIVE_INFINITY;
  /** When the block was last removed for other text. */
  #otherTextMs = Number.NEGATIVE_INFINITY;
  /** Whether other text on the screen lacks its newline. */
  #openLine = false;
  #open = true;

  constructor(
    dependencies: LiveDependencies,
    options: {
      readonly job: string;
      readonly theme: Theme;
      readonly agoMs?: number;
      readonly preparing?: string | undefined;
    },
  ) {
    const { stdout, stderr, nowMs } = dependencies;
    this.#stderr = stderr;
    this.#theme = options.theme;
    this.#nowMs = nowMs;
    this.#view = newView(options.job, nowMs() - (options.agoMs ?? 0));
    this.#view.preparing = options.preparing;
    const write = stderr.write;
    this.#write = (text) => write.call(stderr, text);
    const onResize = (): void => this.#draw();
    stderr.on("resize", onResize);
    this.#undo.push(() => stderr.off("resize", onResize));
    for (const stream of stdout.isTTY === true ? [stdout, stderr] : [stderr]) {
      this.#undo.push(divertWrites(stream, (chunk, pass) => this.#printOther(chunk, pass)));
    }
    this.#watchSuspension(dependencies.signals, dependencies.suspend);
    this.#undo.push(dependencies.every(FRAME_INTERVAL_MS, () => this.#drawIfDue()));
    this.#undo.push(dependencies.atExit(() => this.close()));
    this.#write(HIDE_CURSOR);
    this.#draw();
  }

  event(event: JobEvent, agoMs = 0): void {
    if (!this.#open) return;
    advance(this.#view, event, this.#nowMs() - agoMs);
    // A warning is printed above the block, so that it stays on the screen after the run.
    if (event.type === "warning") this.#printOther(this.#warningText(event.message), this.#write);
    if (event.type === "job-started") {
      const { input, leftOut } = event;
      const lines = [input, leftOut && describeLeftOut(leftOut)];
      for (const line of lines) {
        if (line !== undefined) this.#printOther(`${spellOneLine(line)}\n`, this.#write);
      }
    }
    this.#drawIfDue();
  }

  note(text: string): void {
    if (this.#open) this.#printOther(`${spellOneLine(text)}\n`, this.#write);
  }

  cancelling(): void {
    this.#view.cancelling = true;
    this.#draw();
  }

  showCursor(): void {
    if (this.#open) this.#write(SHOW_CURSOR);
  }

  hideCursor(): void {
    if (this.#open) this.#write(HIDE_CURSOR);
  }

  close(): void {
    if (!this.#open) return;
    this.#clear();
    this.#write(SHOW_CURSOR);
    this.#open = false;
    for (const undo of this.#undo) undo();
  }

  #warningText(message: string): string {
    return `${paint(this.#theme, "warning", "warning:")} ${spellOneLine(message)}\n`;
  }

  #drawIfDue(): void {
    if (this.#nowMs() - this.#frameMs >= FRAME_INTERVAL_MS) this.#draw();
  }

  /** Draws a frame with one write: moves up, overwrites each line, and clears the rest. */
  #draw(): void {
    if (!this.#open) return;
    this.#frameMs = this.#nowMs();
    // The last column stays free: a terminal may wrap a line that touches it.
    const width = Math.max(1, this.#columns() - 1);
    const rows = Math.max(1, (this.#stderr.rows || ROWS_DEFAULT) - 1);
    const lines = liveLines(this.#view, this.#frameMs, width, this.#theme).slice(0, rows);
    const frame = lines.map((line) => paintLine(line, this.#theme)).join(`${CLEAR_LINE_REST}\r\n`);
    if (frame === this.#frame) return;
    const start = this.#openLine ? "\n" : `${upLines(this.#rowsAbove())}\r`;
    // The cursor ends at the start of a line, so that an echoed ^C cannot move it to the next row.
    this.#write(`${start}${frame}${CLEAR_LINE_REST}${CLEAR_BELOW}\r`);
    this.#openLine = false;
    this.#frame = frame;
    this.#frameWidths = lines.map(lineWidth);
  }

  #columns(): number {
    return this.#stderr.columns || COLUMNS_DEFAULT;
  }

  /** Rows from the start of the frame to the cursor. A terminal made narrower wraps its lines. */
  #rowsAbove(): number {
    const columns = this.#columns();
    const above = this.#frameWidths.slice(0, -1);
    return above.reduce((rows, width) => rows + Math.max(1, Math.ceil(width / columns)), 0);
  }

  #clear(): void {
    if (this.#frame !== "") this.#write(`${upLines(this.#rowsAbove())}\r${CLEAR_BELOW}`);
    else if (this.#openLine) this.#write("\n");
    this.#openLine = false;
    this.#frame = "";
    this.#frameWidths = [];
  }

  /** Removes the block, and prints other text. The next frame draws the block again. */
  #printOther<Chunk extends string | Uint8Array>(chunk: Chunk, pass: (text: Chunk) => void): void {
    if (this.#frame !== "") this.#clear();
    pass(chunk);
    if (chunk.length > 0) this.#openLine = chunk.at(-1) !== "\n" && chunk.at(-1) !== 0x0a;
    // After a single line the block is drawn at once, so that it does not blink; in a burst of
    // lines, the next frame draws it.
    const nowMs = this.#nowMs();
    if (nowMs - this.#otherTextMs >= FRAME_INTERVAL_MS) this.#draw();
    this.#otherTextMs = nowMs;
  }

  #watchSuspension(signals: Signals, suspend: () => void): void {
    const onStop = (): void => {
      this.#clear();
      this.#write(SHOW_CURSOR);
      suspend();
    };
    const onContinue = (): void => {
      this.#write(HIDE_CURSOR);
      this.#frame = "";
      this.#draw();
    };
    signals.on("SIGTSTP", onStop);
    signals.on("SIGCONT", onContinue);
    this.#undo.push(() => {
      signals.off("SIGTSTP", onStop);
      signals.off("SIGCONT", onContinue);
    });
  }
}
