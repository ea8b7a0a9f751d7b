/**
 * Paints the timeline on canvases, column by column, from the sums that `SlotTimes` computes.
 */

import { BACKUP, FAILED, KINDS, RUNNING_NOW } from "./kinds.ts";
import type { Lane } from "./lanes.ts";
import type { SlotTimes, TimeSpan } from "./slot-times.ts";

const COUNT = KINDS.length;

/** A colour as a CSS string, and as the 32-bit value of a pixel. */
interface Colour {
  readonly css: string;
  readonly pixel: number;
}

/** Reads the current values of colours from the style sheet, which has a light and a dark theme. */
function coloursOf(beside: Element, names: readonly string[]): Colour[] {
  const probe = beside.appendChild(document.createElement("i"));
  const colours = names.map((name) => {
    probe.style.color = `var(${name})`;
    const [r = 0, g = 0, b = 0] = (getComputedStyle(probe).color.match(/[\d.]+/g) ?? []).map(
      Number,
    );
    const pixel = ((255 << 24) | (b << 16) | (g << 8) | r) >>> 0;
    return { css: `rgb(${r} ${g} ${b})`, pixel };
  });
  probe.remove();
  return colours;
}

interface Surface {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  /** Device pixels per CSS pixel. */
  readonly scale: number;
}

/** Sets the size of the canvas in device pixels, which also clears it. */
function surfaceOf(canvas: HTMLCanvasElement): Surface | undefined {
  const scale = devicePixelRatio;
  canvas.width = Math.max(1, Math.round(canvas.clientWidth * scale));
  canvas.height = Math.max(1, Math.round(canvas.clientHeight * scale));
  const context = canvas.getContext("2d");
  if (context === null) return undefined;
  return { context, width: canvas.width, height: canvas.height, scale };
}

/** Paints the lanes. If `only` is given, all other kinds of activity are grey. */
export function paintLanes(
  canvas: HTMLCanvasElement,
  times: SlotTimes,
  lanes: readonly Lane[],
  span: TimeSpan,
  only: number | undefined,
): void {
  const surface = surfaceOf(canvas);
  if (surface === undefined) return;
  const { context, width, height, scale } = surface;
  const names = KINDS.map((name, kind) =>
    only === undefined || only === kind ? `--t-${name}` : "--line",
  );
  const [edge = 0, ...colours] = coloursOf(canvas.parentElement!, ["--t-run", ...names]).map(
    ({ pixel }) => pixel,
  );
  const image = context.createImageData(width, height);
  const pixels = new Uint32Array(image.data.buffer);
  const bins = new Float32Array(width * COUNT);
  for (const lane of lanes) {
    bins.fill(0);
    times.addUp(bins, width, lane, span, scale);
    const box = { top: Math.round(lane.top * scale), high: Math.round(lane.height * scale), width };
    const slots = lane.last - lane.first;
    if (slots > 1) paintWorker(pixels, bins, box, colours, slots);
    else paintSlot(pixels, bins, box, colours, { only, edge, scale });
  }
  context.putImageData(image, 0, 0);
}

interface Box {
  readonly top: number;
  readonly high: number;
  readonly width: number;
}

/**
 * Each column has the colour of the kind that took most of its time. Failed attempts are always
 * visible.
 */
function paintSlot(
  pixels: Uint32Array,
  bins: Float32Array,
  { top, high, width }: Box,
  colours: readonly number[],
  { only, edge, scale }: { only: number | undefined; edge: number; scale: number },
): void {
  for (let x = 0; x < width; x++) {
    let kind = -1;
    let most = 0;
    let sum = 0;
    for (let it = 0; it < COUNT; it++) {
      const share = bins[x * COUNT + it]!;
      sum += share;
      const weight = it === FAILED || it === BACKUP || it === only ? share * 20 : share;
      if (weight <= most) continue;
      kind = it;
      most = weight;
    }
    if (sum < 0.4 && kind !== FAILED) continue;
    const hasEdge = kind === RUNNING_NOW && only === undefined;
    for (let y = 0; y < high; y++) {
      const isEdge = hasEdge && (y < scale || y >= high - scale);
      pixels[(top + y) * width + x] = isEdge ? edge : colours[kind]!;
    }
  }
}

/** The height of each column is the share of the worker's slots that were busy. */
function paintWorker(
  pixels: Uint32Array,
  bins: Float32Array,
  { top, high, width }: Box,
  colours: readonly number[],
  slots: number,
): void {
  for (let x = 0; x < width; x++) {
    let y = top + high;
    let sum = 0;
    for (let kind = 0; kind < COUNT; kind++) {
      const share = bins[x * COUNT + kind]!;
      if (share === 0) continue;
      sum += share;
      const until = top + high - Math.round((sum / slots) * high);
      const end = Math.max(top, Math.min(until, kind === FAILED ? y - 1 : y));
      while (y > end) pixels[--y * width + x] = colours[kind]!;
    }
  }
}

/**
 * Paints the overview above the lanes: the number of busy slots over the whole time, with a mark
 * for each failed attempt.
 */
export function paintStrip(canvas: HTMLCanvasElement, times: SlotTimes): void {
  const surface = surfaceOf(canvas);
  if (surface === undefined) return;
  const { context, width, height, scale } = surface;
  const bins = new Float32Array(width * COUNT);
  times.addUp(bins, width, { first: 0, last: times.slots }, { fromMs: 0, toMs: times.wholeMs }, 0);
  const names = ["--t-run", "--t-now", "--t-failed"];
  const [edge, plain, failed] = coloursOf(canvas.parentElement!, names).map(({ css }) => css);
  for (let x = 0; x < width; x++) {
    let sum = 0;
    for (let kind = 0; kind < COUNT; kind++) sum += bins[x * COUNT + kind]!;
    const high = (sum / times.slots) * (height - 5 * scale);
    context.fillStyle = plain!;
    context.fillRect(x, height - high, 1, high);
    context.fillStyle = edge!;
    context.fillRect(x, height - high - scale, 1, 2 * scale);
    if (bins[x * COUNT + FAILED] === 0) continue;
    context.fillStyle = failed!;
    context.fillRect(x - scale / 2, 0, 2 * scale, 3 * scale);
  }
}
