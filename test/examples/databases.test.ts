/**
 * The jobs of the page on databases read a PostgreSQL server, a SQLite file and a web service,
 * which the test sets up.
 */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { transformSync } from "esbuild";
import { Client } from "pg";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT, writtenPages } from "../docs/support/pages.ts";
import { Command } from "../integration/support/command.ts";
import { NO_POSTGRES, TestPostgres } from "../support/postgres.ts";

const PAGE = writtenPages().find(({ path }) => path === "docs/how-to/databases.md")!;
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "sheaf-databases-"));
  symlinkSync(join(ROOT, "node_modules"), join(folder, "node_modules"));
  for (const { language, text } of PAGE.blocks) {
    const name = /^\/\/ ([\w.-]+\.ts)\n/.exec(text)?.[1];
    if (language === "ts" && name !== undefined) writeFileSync(join(folder, name), text);
  }
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Runs a command of the page, which must succeed. */
async function run(command: string, environment: Readonly<Record<string, string>> = {}) {
  const [program, ...words] = command.split(" ");
  expect(program).toBe("sheaf");
  const env = { ...process.env, ...environment };
  const { code, stderr } = await new Command(folder, words, false, env).ended();
  expect(code, stderr).toBe(0);
}

/** Runs a program of the page with Node, which in version 20 cannot strip types. */
function runScript(name: string, environment: Readonly<Record<string, string>>): void {
  const { code } = transformSync(read(name), { loader: "ts" });
  // Within its own folder, the package can import itself by name.
  execFileSync(process.execPath, ["--input-type=module"], {
    cwd: ROOT,
    input: code,
    env: { ...process.env, ...environment },
  });
}

function commandOf(job: string): string {
  const block = PAGE.blocks.find(({ language, text }) => language === "sh" && text.includes(job));
  return block!.text.trim();
}

const read = (name: string) => readFileSync(join(folder, name), "utf8");

describe.skipIf(NO_POSTGRES !== undefined)(
  `PostgreSQL${NO_POSTGRES === undefined ? "" : ` (skipped: ${NO_POSTGRES})`}`,
  () => {
    test("revenue by country from a table of orders, as one CSV", async () => {
      await using server = await TestPostgres.start();
      const client = new Client({ connectionString: server.url });
      await client.connect();
      await client.query(`
        CREATE TABLE orders (id bigserial PRIMARY KEY, country text, price numeric(10, 2));
        INSERT INTO orders (country, price)
          SELECT (ARRAY['Norway', 'Italy', 'Österreich'])[1 + n % 3], n / 4.0
          FROM generate_series(1, 25000) AS n;
        DELETE FROM orders WHERE id BETWEEN 3000 AND 4000;
        INSERT INTO orders VALUES (-5, 'Italy', 1), (9223372036854775807, 'Norway', 2)`);
      const { rows } = await client.query<{ country: string; revenue: string }>(
        "SELECT country, sum(price)::float8 AS revenue FROM orders GROUP BY country ORDER BY country",
      );
      await client.query("CREATE TABLE totals (country text, revenue float8)");
      runScript("totals.ts", { DATABASE_URL: server.url });
      expect((await client.query("SELECT * FROM totals ORDER BY country")).rows).toEqual(rows);
      await client.end();
      await run(commandOf("revenue.ts"), { DATABASE_URL: server.url });
      const expected = rows.map(({ country, revenue }) => `${country},${revenue}\n`).join("");
      expect(read("revenue.csv")).toBe(`country,revenue\n${expected}`);
    });

    test("rows for a spreadsheet have the days of the table in any time zone", async () => {
      await using server = await TestPostgres.start();
      const client = new Client({ connectionString: server.url });
      await client.connect();
      await client.query(`
        CREATE TABLE orders (id bigserial PRIMARY KEY, day date, customer text, price numeric(10, 2));
        INSERT INTO orders (day, customer, price) VALUES
          ('2024-01-01', 'Österreich; Süd', 1234.5), ('2024-07-01', '=1+1', 2), ('2024-12-31', NULL, 3)`);
      await client.end();
      for (const TZ of ["Europe/Berlin", "America/New_York"]) {
        const command = `${commandOf("orders.ts")} --overwrite`;
        await run(command, { DATABASE_URL: server.url, TZ });
        expect(read("orders.csv")).toBe(
          "\uFEFFid,day,customer,price\r\n" +
            "1,2024-01-01,Österreich; Süd,1234.5\r\n" +
            "2,2024-07-01,'=1+1,2\r\n" +
            "3,2024-12-31,,3\r\n",
        );
      }
    });
  },
);

test("SQLite: customers by country, from several files", async () => {
  mkdirSync(join(folder, "shops"));
  // They stay open, so that their rows are only in the WAL.
  using open = new DisposableStack();
  for (const [shop, countries] of [
    ["a", "NO,IT,NO"],
    ["b", "IT,AT"],
  ] as const) {
    const database = open.use(new DatabaseSync(join(folder, `shops/${shop}.sqlite`)));
    database.exec("PRAGMA journal_mode = WAL");
    database.exec("CREATE TABLE customers (id INTEGER PRIMARY KEY, country TEXT)");
    const insert = database.prepare("INSERT INTO customers (country) VALUES (?)");
    for (const country of countries.split(",")) insert.run(country);
  }
  await run(commandOf("by-country.ts"));
  expect(read("by-country.csv")).toBe("country,count\nAT,1\nIT,2\nNO,2\n");
});

test("an API: each page is read, with retries if the server fails", async () => {
  const asked = new Map<string, number>();
  const server = createServer(({ url = "" }, response) => {
    const times = (asked.get(url) ?? 0) + 1;
    asked.set(url, times);
    const page = Number(new URL(url, "http://a").searchParams.get("page"));
    response.statusCode = page === 3 && times === 1 ? 503 : 200;
    response.end(JSON.stringify([{ language: page % 2 ? "C" : null, stars: page }]));
  }).listen(0, "127.0.0.1");
  try {
    await once(server, "listening");
    const address = server.address() as { port: number };
    await run("sheaf run stars.ts -o stars.csv", { API: `http://127.0.0.1:${address.port}` });
    expect(read("stars.csv")).toBe("language,stars\nC,25\n,30\n");
    expect([...asked.values()].sort()).toEqual([1, 1, 1, 1, 1, 1, 1, 1, 1, 2]);
  } finally {
    server.close();
  }
});
