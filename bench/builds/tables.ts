/** The tables that `tables.sql` generates. */

import { csv, type Dataset, from, ndjson, parquet } from "sheaf";

export interface Build {
  id: string;
  repo: number;
  sha: string;
  branch: string;
  queued: Date;
  finished: Date | undefined;
  status: string;
  retried: boolean | undefined;
  runner: { os: string; cores: number; pool: string | null };
  cost: number;
  labels: { team: string; tier: string };
  steps: { name: string; ms: number }[];
}

export const builds = from(
  parquet({
    columns: {
      id: "string",
      repo: "int",
      sha: "string",
      branch: "string",
      queued: "date",
      finished: "date?",
      status: "string",
      retried: "boolean?",
      runner: "json",
      cost: "number",
      labels: "json",
      steps: "json",
    },
  }),
  { path: "builds.parquet" },
) as unknown as Dataset<Build>;
export const charges = from(
  parquet({ columns: { repo: "int", status: "string", cost: "decimal(38,9)" } }),
  { path: "builds.parquet" },
);
export const commits = from(
  csv({
    columns: {
      sha: "string",
      author: "string",
      authored: "date",
      message: "string",
      added: "int",
      removed: "int",
    },
  }),
  { path: "commits.csv" },
);
export const repos = from(
  ndjson<{ id: number; name: string; language: string | null; private: boolean }>(),
  { path: "repos.ndjson" },
);
export const tests = from(
  ndjson<{ test: string; error: { type: string; message: string } | null }>(),
  { path: "tests.ndjson.gz" },
);
