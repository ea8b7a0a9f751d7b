/** Texts that depend on the current time, by the clock of the server or of the leader. */

import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";

/**
 * Returns the server's current time: the timestamp in its answer, plus the time since it arrived.
 */
export type Now = () => number;

/** `nowMs` is the time that `answer` contains. */
export function useNow(answer: object, nowMs: number): Now {
  return useMemo(() => {
    const loadedMs = performance.now();
    return () => nowMs + performance.now() - loadedMs;
  }, [answer]);
}

export function Ticking({ words }: { readonly words: () => string }): JSX.Element {
  const [, render] = useState<unknown>();
  useEffect(() => {
    const timer = setInterval(() => render({}), 1000);
    return () => clearInterval(timer);
  }, []);
  return <>{words()}</>;
}
