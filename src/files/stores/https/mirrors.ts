/**
 * A URL may redirect to another mirror each time, and an ETag counts only for its own URL. So tasks
 * ask the mirror that planning saw, and go through the input's URL only if that fails.
 */

import type { InputFile } from "../../../api/input.ts";
import { Stalled, type StallWatch } from "../../../base/stall-watch.ts";
import { retryAfterOf } from "./https-error.ts";
import { type Answer, type ByteRange, get } from "./https-request.ts";
import { requirePlanned } from "./version.ts";

const FAILED_MAX = 1000;
/** The mirrors that this thread no longer asks first. */
const failed = new Set<string>();

/** Like `get`, for a planned file. @throws SheafError `INPUT_CHANGED` for another version. */
export async function getPlanned(
  file: InputFile,
  watch: StallWatch,
  range?: ByteRange,
): Promise<Answer> {
  const { mirror = "" } = file;
  if (URL.canParse(mirror) && !failed.has(mirror)) {
    try {
      return checked(file, await get(mirror, watch, range, {}));
    } catch (thrown) {
      const isClosed = watch.signal.aborted && !(watch.signal.reason instanceof Stalled);
      if (isClosed || retryAfterOf(thrown) !== undefined) throw thrown;
      if (failed.size === FAILED_MAX) failed.clear();
      failed.add(mirror);
    }
  }
  const answer = await get(file.path, watch, range);
  try {
    return checked(file, answer);
  } catch (thrown) {
    // The planned mirror may be back for the next try.
    if (answer.mirror === mirror || !failed.delete(mirror)) throw thrown;
    throw new Error("its mirror has failed, and the next one has another version");
  }
}

function checked(file: InputFile, answer: Answer): Answer {
  try {
    requirePlanned(file, answer);
    return answer;
  } catch (thrown) {
    answer.destroy();
    throw thrown;
  }
}
