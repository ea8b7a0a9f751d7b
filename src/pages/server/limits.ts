/**
 * The limits of the pages' server, for everything that a browser can make it store or do.
 */

const MIB = 1024 * 1024;

/** The limit for open connections. A browser opens up to six. */
export const CONNECTIONS_MAX = 512;
/** The limit for open event streams. Each visible tab has one. */
export const STREAMS_MAX = 200;
/** How long a request may take to arrive completely. */
export const REQUEST_MS_MAX = 15_000;
/** How long a connection without a request stays open. */
export const IDLE_CONNECTION_MS = 30_000;
/** A connection is closed if no data flows for this time. Streams send a comment more often. */
export const STALLED_MS_MAX = 60_000;
/** How long a source of runs may take to answer. */
export const SOURCE_MS_MAX = 30_000;
/** How long a request for the list waits for the source before it gets the cached list. */
export const LIST_WAIT_MS = 2_000;
/** A source that has not answered for this time counts as unreachable, not just slow. */
export const LOST_MS = 5_000;
/** For this time, all requests for a live run or for the list get the same data. */
export const FRESH_MS = 500;
/** For this time, all requests for an ended run get the same data. */
export const FRESH_ENDED_MS = 60_000;
/** The number of runs that are kept in memory. */
export const RUNS_KEPT_MAX = 4;
/** The least time between two requests to the source for changes. */
export const POLL_MS = 1_000;
/** How often a stream without events sends a comment, so that proxies keep it open. */
export const ALIVE_MS = 20_000;
/**
 * The size limit for packed attempts in one answer. Above it, the earliest steps are sent without
 * their attempts.
 */
export const ATTEMPTS_BYTES_MAX = 32 * MIB;
/** Answers below this size are not compressed: it would cost more than it saves. */
export const COMPRESSED_BYTES_MIN = 1_400;
/** At most this many one-time tokens can be used while the server runs. */
export const USED_TOKENS_MAX = 10_000;
/** How long a browser stays signed in after it has last opened a page. */
export const SESSION_MS = 7 * 24 * 3_600_000;
/** The maximum length of a search or filter text. */
export const QUERY_CHARS_MAX = 1_000;
