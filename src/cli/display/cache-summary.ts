/** The lines of the summary that say what the cache has done for each step. */

import type { JobEvent, StepStarted } from "../../api/results/report.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { counted } from "../../base/wording/numbers.ts";
import { type CacheUse, cacheInWords, isAllCached } from "../../history/cache-words.ts";
import { labelKey } from "../../history/step-graph.ts";
import { type Line, span } from "./line.ts";

const STEPS_SHOWN_MAX = 8;

export class CacheSummary {
  readonly #running = new Map<string, StepStarted>();
  /** For each step: its first round that was not all in the cache, or else its last. */
  readonly #steps = new Map<number, CacheUse & { readonly iteration: number }>();

  event(event: JobEvent): void {
    if (event.type === "step-started" && event.cacheReason !== undefined)
      this.#running.set(labelKey(event), event);
    if (event.type !== "step-ended") return;
    const started = this.#running.get(labelKey(event));
    this.#running.delete(labelKey(event));
    const earlier = this.#steps.get(event.step);
    if (started === undefined || (earlier !== undefined && !isAllCached(earlier))) return;
    // A step without map tasks only writes the results of the last round as parts.
    if (earlier !== undefined && started.mapTasks === 0) return;
    const { mapTasks: maps, reduceTasks: reduces, cacheReason, iteration } = started;
    const counters = event.counters.task;
    this.#steps.set(event.step, { maps, reduces, counters, cacheReason, iteration });
  }

  /** None for a run without a cache. */
  lines(): Line[] {
    const steps = [...this.#steps].sort(([a], [b]) => a - b);
    const texts = steps.map(([step, use]) => {
      const round = use.iteration > 1 && !isAllCached(use) ? `, from round ${use.iteration}` : "";
      const name = steps.length + step > 1 || round ? `step ${step + 1}${round}: ` : "";
      return name + cacheInWords(use);
    });
    const more = steps.slice(STEPS_SHOWN_MAX);
    if (more.length > 1) {
      const cached = more.filter(([, use]) => isAllCached(use)).length;
      const words = `of ${counted(more.length, "more step")}, ${cached} from the cache`;
      texts.splice(STEPS_SHOWN_MAX, more.length, words);
    }
    return texts.map((text, index) => [
      span(index === 0 ? "  cache    " : " ".repeat(11)),
      span(spellOneLine(text)),
    ]);
  }
}
