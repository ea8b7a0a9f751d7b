/**
 * The limits of all messages between machines. A peer of this version never exceeds them, so a
 * message beyond one of them is refused.
 */

const KIB = 1024;
const MIB = 1024 * KIB;

/** One message. The largest ones contain log entries, or results with many bad records. */
export const MESSAGE_BYTES_MAX = 10 * MIB;
/** A chunk of a job's code bundle, a log, or a region (one partition of a map output). */
export const CHUNK_BYTES_MAX = 1 * MIB;
/** An id that may become part of a file's name. */
export const ID_CHARS_MAX = 128;
/** "host:port". */
export const ADDRESS_CHARS_MAX = 262;
/** A path, a glob or a URL. */
export const PATH_CHARS_MAX = 8 * KIB;
/** The message of a failure or of a skipped record. */
export const MESSAGE_CHARS_MAX = 64 * KIB;
/** Names, codes and reasons, which are one line each. */
export const LINE_CHARS_MAX = 1 * KIB;
/** A job's params, as MessagePack. */
export const PARAMS_BYTES_MAX = 1 * MIB;
/** The text that says what the tasks of a dataset's step do. */
export const WORK_BYTES_MAX = 4 * MIB;
/** The list of the files that one attempt has written. */
export const TASK_FILES_BYTES_MAX = 4 * MIB;
/** Inputs of one job as the user names them, before globs and folders are expanded. */
export const INPUTS_MAX = 100_000;
/** The names of all these inputs together. */
export const INPUTS_BYTES_MAX = 4 * MIB;
/** The words of the command that submits a job. */
export const COMMAND_WORDS_MAX = 1000;
/** All of these words together. */
export const COMMAND_CHARS_MAX = 64 * KIB;
/** The environment variables of one job, names and values. */
export const ENVIRONMENT_BYTES_MAX = 1 * MIB;
/** Files of one split, and segments of one split. */
export const SPLIT_SEGMENTS_MAX = 100_000;
/** Pieces of the input that one sample reads. */
export const SAMPLE_WINDOWS_MAX = 10_000;
/** All boundaries between the partitions of one job. */
export const BOUNDARIES_BYTES_MAX = 4 * MIB;
/** Bad records that one attempt reports. */
export const BAD_RECORDS_MAX = 10_000;
/** Items of any list without a limit of its own, such as attempts, or the jobs of a worker. */
export const LIST_ITEMS_MAX = 10_000;
/** Lost regions in one message. */
export const REGIONS_MAX = 1_000_000;
/**
 * Region locations in one message. They fit into one message even if all names have the maximum
 * length.
 */
export const LOCATIONS_MAX = 50_000;
/** Masters of one group. */
export const MEMBERS_MAX = 15;
/** Steps that one job executes. Each iteration of a step counts. */
export const STEP_RUNS_MAX = 100_000;
/** The bytes of a job's bundle. */
export const BUNDLE_BYTES_MAX = 256 * MIB;
/** Jobs in one page of a list. */
export const PAGE_JOBS_MAX = 1000;
export const PAGE_JOBS_DEFAULT = 100;
/** Minutes of slot usage history in the cluster's status. */
export const BUSY_MINUTES_MAX = 60;
