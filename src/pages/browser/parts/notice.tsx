/** A notice that the page shows old data, or the reason why it has none. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { durationInWords } from "../../../base/wording/duration.ts";
import type { SourceError } from "../source/page-source.ts";
import type { Loaded } from "../source/use-loaded.ts";
import { clockSeconds } from "../words/times.ts";
import { Ticking } from "./clock.tsx";
import { Icon } from "./icon.tsx";

/** The fields of an answer that show whether the masters are reachable, and the server's time. */
interface MasterContact {
  readonly nowMs: number;
  /** When the masters stopped answering. */
  readonly lostSinceMs?: number;
}

/** Shown above the last data while the server or the masters do not answer. */
export function StaleNotice({
  loaded: { failure, failingSinceMs, data },
}: {
  readonly loaded: Loaded<MasterContact>;
}): JSX.Element | null {
  const lostSinceMs = useMemo(
    () => data?.lostSinceMs && Date.now() - (data.nowMs - data.lostSinceMs),
    [data],
  );
  const sinceMs = failingSinceMs ?? lostSinceMs;
  if (sinceMs === undefined || data === undefined) return null;
  const who = failure === undefined ? "No master has answered" : failureText(failure);
  const ago = (): string => durationInWords(Math.max(0, Date.now() - sinceMs));
  return (
    <div class="notice" role="alert">
      <Icon kind="warning" /> {who} for <Ticking words={ago} />. What you see is from{" "}
      {clockSeconds(sinceMs)}; the page goes on asking.
    </div>
  );
}

function failureText({ code }: SourceError): string {
  if (code === "NO_SERVER") return "The server of this page has not answered";
  if (code === "CLUSTER_UNREACHABLE") return "No master has answered";
  return "The server of this page has answered with errors";
}

/** Shown instead of data that has not been loaded yet. */
export function LoadingNotice({ failure }: { readonly failure: SourceError | undefined }) {
  if (failure === undefined) return <p class="empty">Loading …</p>;
  const message = failure.code === "NO_SERVER" ? `${failureText(failure)}.` : failure.message;
  return (
    <div role="alert">
      <h1>Nothing to show yet</h1>
      <p class="empty">{message} The page goes on asking.</p>
    </div>
  );
}
