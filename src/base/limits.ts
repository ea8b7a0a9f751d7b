/**
 * The limits of the engine, in one place. Everything in the code that can grow has one of these
 * limits. If a flag or an option can change a limit, its comment names the flag or option.
 */

export const KIB = 1024;
export const MIB = 1024 * KIB;

/** An encoded key. Two of them, and a block, must fit the smallest memory budget. */
export const KEY_BYTES_MAX = 1 * MIB;
/** An encoded value; a slot's memory budget may set a lower bound. */
export const VALUE_BYTES_MAX = 64 * MIB;
/** The maximum share of a slot's memory for one record, key and value together. */
export const RECORD_MEMORY_SHARE = 1 / 4;
/** A line of text input, by default (`text({ lineBytesMax })`). */
export const LINE_BYTES_MAX = 16 * MIB;
/** A whole file read as one record, by default (`files({ fileBytesMax })`). */
export const FILE_BYTES_MAX = 64 * MIB;
/**
 * The highest value to which a job can raise `lineBytesMax` and `fileBytesMax`: half of the longest
 * string in V8.
 */
export const RECORD_BYTES_LIMIT = 256 * MIB;
/** How often a file may be compressed or put into an archive. */
export const LAYERS_MAX = 5;
/** How many times its own size a file may unpack to. */
export const EXPANSION_MAX = 100_000;
/** What a file of any size may unpack to. */
export const EXPANDED_BYTES_FREE = 256 * MIB;
/** The files and links of one archive. */
export const ARCHIVE_FILES_MAX = 1_000_000;
/** A path in an archive, or the target of a link. Linux allows no longer ones. */
export const ARCHIVE_NAME_CHARS_MAX = 4096;
/** All these paths together. */
export const ARCHIVE_NAMES_CHARS_MAX = 128_000_000;
/** A file in a tar archive is kept in memory for its hard links up to this size. */
export const LINKED_BYTES_MAX = 16 * MIB;
/** How often an archive is read again for the hard links to a larger file. */
export const ARCHIVE_PASSES_MAX = 16;
/** The arrays and objects around a value in a record of `ndjson()`. */
export const JSON_DEPTH_MAX = 10_000;
/** One read from an input file. */
export const INPUT_BLOCK_BYTES = 1 * MIB;
/** A file on S3 or HDFS is read ahead in pieces of this size. */
export const READ_PIECE_BYTES = 4 * MIB;
/** The maximum number of such pieces in one slot. */
export const READ_PIECES_MAX = 4;
/** A split's small remote objects are prefetched up to this total size. */
export const READ_AHEAD_BYTES = 8 * MIB;
/** The maximum number of such objects. */
export const READ_AHEAD_OBJECTS_MAX = 16;
/** The size of the parts of a multipart upload to S3. */
export const UPLOAD_PIECE_BYTES = 8 * MIB;
/** The maximum number of parts of one object on S3. */
export const UPLOAD_PIECES_MAX = 10_000;
/** The manifest of an output, which takes about 200 bytes for each part file. */
export const MANIFEST_BYTES_MAX = 64 * MIB;
/** The stored list of a job's input files, which takes about 30 bytes for each file. */
export const KEPT_INPUT_BYTES_MAX = 500 * MIB;
/** A block of a run, with its own checksum; a larger record is in a separate block. */
export const RUN_BLOCK_BYTES = 64 * KIB;
/** Runs that are merged at once; more runs need several passes. */
export const MERGE_FAN_IN_MAX = 64;
/** Runs that are merged at once if the memory can hold one block of every run. */
export const MERGE_RUNS_MAX = 1024;

/** Memory of one slot (`--memory`). */
export const SLOT_MEMORY_BYTES_DEFAULT = 256 * MIB;
/** The least that `--memory` accepts. */
export const SLOT_MEMORY_BYTES_MIN = 16 * MIB;
/** The most that `--memory` accepts. */
export const SLOT_MEMORY_BYTES_MAX = 16 * KIB * MIB;

/** Size of a split (`--split-size`). */
export const SPLIT_BYTES_DEFAULT = 64 * MIB;
/** With at least this much input, starting the threads of all slots in advance saves time. */
export const ALL_SLOTS_BYTES = 16 * MIB;
/** The same for a dataset, whose steps have several tasks from this size on. */
export const DATASET_ALL_SLOTS_BYTES = 2 * MIB;
/** The least that `--split-size` accepts. */
export const SPLIT_BYTES_MIN = 1 * KIB;
/** Input files of one job, and the files and folders that are listed to find them. */
export const INPUT_FILES_MAX = 10_000_000;
/** Map tasks of one job. */
export const SPLITS_MAX = 1_000_000;
/** Up to this many records of `sortBy().take()` are kept in each task's memory. */
export const TOP_RECORDS_MAX = 10_000;
/** Up to this many first records of each group are chosen in map tasks. */
export const GROUP_TOP_RECORDS_MAX = 128;
/** A join sends a side to every slot if it has at most this many bytes, and this many records. */
export const BROADCAST_BYTES_MAX = 32 * MIB;
export const BROADCAST_RECORDS_MAX = 2_000_000;
/** The bytes, if the other side is far larger. All stored sides of joins count together. */
export const LARGE_BROADCAST_BYTES_MAX = 64 * MIB;
/** The limits for an as-of or range join, whose table cannot be on disk. */
export const ORDERED_BYTES_MAX = 8 * MIB;
export const ORDERED_RECORDS_MAX = 250_000;
/** The values of one `of.list()` of one group. */
export const LIST_BYTES_MAX = 32 * MIB;
/** How deep the arrays and objects of a dataset's record may be nested. */
export const RECORD_DEPTH_MAX = 1000;
/** The name of a host or a rack that `located` returns. */
export const PLACE_NAME_CHARS_MAX = 1024;
/** A piece of a `source()`, as JSON. Messages between machines carry it in the field for a path. */
export const PIECE_CHARS_MAX = 8000;
/** Reduce tasks of a job (`-R`). */
export const PARTITIONS_MAX = 100_000;
/** Worker threads of one machine (`--slots`). */
export const SLOTS_MAX = 1024;
/** Priorities range from `-PRIORITY_MAX` to `PRIORITY_MAX`. */
export const PRIORITY_MAX = 100;
/** Workers of one cluster. */
export const WORKERS_MAX = 10_000;
/** Attempts of one task before its job fails. */
export const ATTEMPTS_MAX_DEFAULT = 4;
/** The most that `--max-attempts` accepts. */
export const ATTEMPTS_MAX_LIMIT = 100;
/**
 * How often a task's attempts may be lost on a cluster before the job fails. The task itself may be
 * the reason: it may kill its workers, or need more disk space than they have.
 */
export const LOSSES_MAX = 16;
/** How many records the sampling of the input may skip because they killed the sampling thread. */
export const SAMPLE_SKIPS_MAX = 10;
/** An attempt that processes no record for this time is ended (`--task-timeout`). */
export const TASK_TIMEOUT_MS_DEFAULT = 600_000;
/** The least that `--task-timeout` accepts. */
export const TASK_TIMEOUT_MS_MIN = 100;
/** The most that `--task-timeout` accepts. */
export const TASK_TIMEOUT_MS_MAX = 24 * 3600 * 1000;
/** How much of one attempt's console output is kept. */
export const ATTEMPT_LOG_BYTES_MAX = 1 * MIB;
/** The warnings of map tasks about their input that a run shows. */
export const INPUT_WARNINGS_MAX = 10;
/** Distinct user counters of one job. */
export const USER_COUNTERS_MAX = 1000;
/**
 * The total size of the bad records that one attempt keeps whole. Beyond it, only an excerpt of
 * each bad record is kept.
 */
export const BAD_RECORDS_BYTES_MAX = 2 * MIB;
/** The maximum length of a record's excerpt in messages. */
export const RECORD_EXCERPT_CHARS_MAX = 200;

/** The bundled code of a job; its source map may be twice as large. */
export const JOB_CODE_BYTES_MAX = 64 * MIB;
/** The files that travel with a job, together. Masters and workers hold them in memory at times. */
export const SHIPPED_BYTES_MAX = 128 * MIB;
/** The number of these files and of their folders. */
export const SHIPPED_FILES_MAX = 10_000;
/** Time that a job's module may take to load, top-level awaits included. */
export const JOB_LOAD_TIMEOUT_MS = 30_000;
/** The name of a job, as displays show it. */
export const JOB_NAME_CHARS_MAX = 80;
/** The maximum length of an error of the job's own code in messages. */
export const USER_MESSAGE_CHARS_MAX = 4000;
/** The maximum number of stack frames of the job's own code in messages. */
export const USER_STACK_FRAMES_MAX = 20;

/** The maximum number of environment variables of a job. */
export const ENVIRONMENT_VARIABLES_MAX = 1000;
/** The maximum length of the value of an environment variable. */
export const ENVIRONMENT_VALUE_CHARS_MAX = 64 * KIB;
/** The default time that a worker waits for the next byte of a region. */
export const FETCH_TIMEOUT_MS_DEFAULT = 30_000;

/** The size of a cache of results, unless the run gives another. */
export const CACHE_BYTES_DEFAULT = 10 * 1024 * MIB;
