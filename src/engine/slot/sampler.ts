/**
 * Runs samples in an instance of the job of their own. A function that remembers its records, such
 * as a filter with a `Set`, would otherwise treat the sampled ones differently in the real task.
 */

import type { RawParams } from "../../api/params.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import type { AttemptHost, StepCode } from "../task/step-code.ts";
import type { SampleTaskSpec } from "../task/task-spec.ts";
import { loadedStep } from "./loaded-step.ts";

export class Sampler {
  readonly #load: () => Promise<LoadedJob | undefined>;
  readonly #params: RawParams;
  #loading: Promise<LoadedJob | undefined> | undefined;

  /** If `load` gives no instance, there are no boundaries: the first partition gets all keys. */
  constructor(load: () => Promise<LoadedJob | undefined>, params: RawParams) {
    this.#load = load;
    this.#params = params;
  }

  /** `code` is that of the real tasks. */
  async boundaries(code: StepCode, spec: SampleTaskSpec, host: AttemptHost): Promise<Uint8Array[]> {
    if (code.isSamplePure?.() === true) return await code.sample(spec, host);
    this.#loading ??= this.#load();
    const loaded = await this.#loading;
    if (loaded === undefined) return [];
    return await (await loadedStep(loaded, this.#params, spec)).sample(spec, host);
  }
}
