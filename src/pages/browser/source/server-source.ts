/**
 * Loads data from the server that the page came from, through the API of `api.ts`.
 */

import type { AttemptLogView, ClusterView, RunList, SentRun, TaskPage } from "../../api.ts";
import { urlOf } from "../address.ts";
import { type PageSource, SourceError, type StepName } from "./page-source.ts";

/**
 * The timeout of a request: long enough for a large answer, and short enough to notice soon that
 * the server is gone.
 */
const TIMEOUT_MS = 20_000;
/** How often a page asks for changes if the server refuses to open a stream of events. */
const POLL_MS = 2000;

async function request(path: string, signal?: AbortSignal, method = "GET"): Promise<unknown> {
  const limit = AbortSignal.timeout(TIMEOUT_MS);
  const signals = signal === undefined ? [limit] : [limit, signal];
  let response: Response;
  try {
    response = await fetch(urlOf(path), { method, signal: AbortSignal.any(signals) });
  } catch (thrown) {
    signal?.throwIfAborted();
    throw new SourceError("NO_SERVER", thrown instanceof Error ? thrown.message : String(thrown));
  }
  const answer = (await response.json().catch(() => undefined)) as
    | { readonly error?: { readonly code: string; readonly message: string } }
    | undefined;
  if (response.ok && answer !== undefined) return answer;
  const { code = "NO_SERVER", message = `The answer has the status ${response.status}.` } =
    answer?.error ?? {};
  throw new SourceError(code, message);
}

function pathOf(id: string, step: StepName, what: string, more: URLSearchParams): string {
  const query = new URLSearchParams(more);
  query.set("step", String(step.step));
  query.set("iteration", String(step.iteration));
  return `api/runs/${encodeURIComponent(id)}/${what}?${query}`;
}

export const serverSource: PageSource = {
  async runs(query, signal) {
    return (await request(`api/runs?${query}`, signal)) as RunList;
  },

  async run(id, signal) {
    return (await request(`api/runs/${encodeURIComponent(id)}`, signal)) as SentRun;
  },

  async tasks(id, step, query, signal) {
    return (await request(pathOf(id, step, "tasks", query), signal)) as TaskPage;
  },

  async log(id, attempt, signal) {
    const task = `${attempt.phase}/${attempt.task}/${attempt.attempt}`;
    const path = pathOf(id, attempt, "log", new URLSearchParams({ task }));
    return (await request(path, signal)) as AttemptLogView;
  },

  async cluster(signal) {
    return (await request("api/cluster", signal)) as ClusterView;
  },

  async cancel(id) {
    await request(`api/runs/${encodeURIComponent(id)}/cancel`, undefined, "POST");
  },

  /** The stream is closed in a hidden tab: a browser opens at most six connections to a server. */
  watch(run, changed) {
    const path = run === undefined ? "api/changes" : `api/changes?run=${encodeURIComponent(run)}`;
    let stream: EventSource | undefined;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const close = (): void => {
      stream?.close();
      clearTimeout(timer);
    };
    const open = (): void => {
      close();
      if (document.hidden) return;
      stream = new EventSource(urlOf(path));
      stream.addEventListener("changed", changed);
      stream.addEventListener("error", () => {
        // Lets the page load its data again: if that fails, the page shows the error.
        changed();
        if (stream?.readyState === EventSource.CLOSED) timer = setTimeout(open, POLL_MS);
      });
    };
    open();
    document.addEventListener("visibilitychange", open);
    return () => {
      document.removeEventListener("visibilitychange", open);
      close();
    };
  },
};
