/** Generates tables with requests to a web server, as CSV, NDJSON, Parquet and a log. */

import { fileWriter, ParquetWriter, schemaFromColumnData } from "hyparquet-writer";
import { FileWriter } from "./file-writer.ts";
import type { Random } from "./random.ts";

const URLS = 5000;
const USERS = 20_000;
const ROW_ROOM_BYTES = 512;
/** The rows of a row group, as DuckDB writes them. */
const GROUP_ROWS = 122_880;
const START_MS = Date.UTC(2024, 0, 1);
const STATUSES = [200, 200, 200, 304, 404, 500];
const AGENTS = [
  "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36",
  "curl/7.88.1",
  "Mozilla/5.0 (Windows NT 10.0; Win64; x64) Gecko/20100101 Firefox/121.0",
];

interface Request {
  readonly time: string;
  readonly ip: string;
  readonly user: string;
  readonly method: string;
  readonly url: string;
  readonly status: number;
  readonly bytes: number;
  readonly ms: number;
  readonly agent: string;
}

/** Writes CSV with a header. */
export function writeRequests(file: string, sizeBytes: number, random: Random): void {
  const header = "time,ip,user,method,url,status,bytes,ms,agent";
  writeRows(file, sizeBytes, random, header, ({ agent, ...others }) =>
    [...Object.values(others), `"${agent}"`].join(","),
  );
}

/** Writes NDJSON, whose records have two more properties. */
export function writeEvents(file: string, sizeBytes: number, random: Random): void {
  writeRows(file, sizeBytes, random, undefined, (request) =>
    JSON.stringify({ ...request, tags: ["web", "eu"], ok: request.status < 400 }),
  );
}

/** Writes a log in Apache's combined format, but with times in ISO 8601. */
export function writeAccessLog(file: string, sizeBytes: number, random: Random): void {
  writeRows(file, sizeBytes, random, undefined, (request) => {
    const { ip, user, time, method, url, status, bytes, agent } = request;
    return `${ip} - ${user} [${time}] "${method} ${url} HTTP/1.1" ${status} ${bytes} "-" "${agent}"`;
  });
}

/** The types of the columns in Parquet. */
const STORED = {
  time: "STRING",
  ip: "STRING",
  user: "STRING",
  method: "STRING",
  url: "STRING",
  status: "INT64",
  bytes: "INT64",
  ms: "DOUBLE",
  agent: "STRING",
} as const;

/** Writes Parquet, compressed with Snappy. */
export function writeRequestTable(file: string, rows: number, random: Random): void {
  const columnsOf = (requests: readonly Request[]) =>
    Object.entries(STORED).map(([name, type]) => {
      const values = requests.map((request) => request[name as keyof Request]);
      return { name, type, data: type === "INT64" ? values.map(BigInt) : values };
    });
  const schema = schemaFromColumnData({ columnData: columnsOf([]) });
  const writer = new ParquetWriter({ writer: fileWriter(file), schema });
  let ms = START_MS;
  for (let first = 0; first < rows; first += GROUP_ROWS) {
    const requests = Array.from({ length: Math.min(GROUP_ROWS, rows - first) }, () => {
      ms += random.below(3000);
      return requestAt(ms, random);
    });
    void writer.write({ columnData: columnsOf(requests), rowGroupSize: GROUP_ROWS });
  }
  void writer.finish();
}

function writeRows(
  file: string,
  sizeBytes: number,
  random: Random,
  header: string | undefined,
  rowOf: (request: Request) => string,
): void {
  const writer = new FileWriter(file);
  const write = (row: string): void => {
    writer.room(ROW_ROOM_BYTES);
    writer.used += writer.block.write(`${row}\n`, writer.used, "latin1");
  };
  if (header !== undefined) write(header);
  for (let ms = START_MS; writer.sizeBytes < sizeBytes; ms += random.below(3000)) {
    write(rowOf(requestAt(ms, random)));
  }
  writer.close();
}

function requestAt(startMs: number, random: Random): Request {
  // A few URLs get most of the requests.
  const url = Math.floor((random.below(URLS) * random.below(URLS)) / URLS);
  return {
    time: new Date(startMs).toISOString(),
    ip: [10, 0, random.below(256), random.below(256)].join("."),
    user: `user${random.below(USERS)}`,
    method: "GET",
    url: `/${["api", "blog", "img"][url % 3]}/${(url * 7919).toString(36)}`,
    status: STATUSES[random.below(STATUSES.length)]!,
    bytes: random.below(100_000),
    ms: random.below(10_000) / 10,
    agent: AGENTS[random.below(AGENTS.length)]!,
  };
}
