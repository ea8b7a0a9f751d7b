/**
 * The pipelines as plain scripts with one thread: `node-pipelines NAME OUTPUT`. They call the same
 * functions as the datasets, keep their state in memory, and trust their input.
 */

import { closeSync, createReadStream, openSync, writeSync } from "node:fs";
import { clientOf } from "../pipelines/functions/agents.ts";
import { isProse, textOf } from "../pipelines/functions/html.ts";
import { bandsOf } from "../pipelines/functions/minhash.ts";
import { type Click, visitsOf } from "../pipelines/functions/visits.ts";

type Write = (...cells: (string | number)[]) => void;

/** This is about twice as fast as `for await` on `readline`. */
async function eachLine(path: string, take: (line: string) => void): Promise<void> {
  let [rest, isHeader] = ["", path.endsWith(".csv")];
  for await (const block of createReadStream(path, "utf8")) {
    const lines = (rest + block).split("\n");
    rest = lines.pop()!;
    if (isHeader) lines.shift();
    isHeader = false;
    for (const line of lines) take(line);
  }
}

const PIPELINES: Record<string, (write: Write) => Promise<void>> = {
  async "user-agents"(write) {
    const plans = new Map<number, string>();
    await eachLine("accounts.csv", (line) => {
      const [id, , plan] = line.split(",");
      plans.set(Number(id), plan!);
    });
    const groups = new Map<string, { requests: number; bytes: number }>();
    await eachLine("requests.ndjson", (line) => {
      const request = JSON.parse(line) as { account: number; bytes: number; agent: string };
      const plan = plans.get(request.account);
      if (plan === undefined) return;
      const { browser, version, system } = clientOf(request.agent);
      const key = `${plan}\t${browser}\t${version}\t${system}`;
      let group = groups.get(key);
      if (group === undefined) {
        group = { requests: 0, bytes: 0 };
        groups.set(key, group);
      }
      group.requests++;
      group.bytes += request.bytes;
    });
    write("plan", "browser", "version", "system", "requests", "bytes");
    for (const [key, { requests, bytes }] of groups) write(key, requests, bytes);
  },

  async "html-text"(write) {
    write("url", "text");
    await eachLine("pages.ndjson", (line) => {
      const { url, html } = JSON.parse(line) as { url: string; html: string };
      const text = textOf(html);
      if (isProse(text)) write(url, text);
    });
  },

  async minhash(write) {
    const seen = new Set<string>();
    write("id", "text");
    await eachLine("documents.ndjson", (line) => {
      const { id, text } = JSON.parse(line) as { id: number; text: string };
      const bands = bandsOf(text);
      if (!bands.some((band) => seen.has(band))) write(id, text);
      for (const band of bands) seen.add(band);
    });
  },

  async sessions(write) {
    const users = new Map<number, Click[]>();
    await eachLine("clicks.csv", (line) => {
      const [user, time, action, cents] = line.split(",");
      const click = { time: Number(time), action: action!, cents: Number(cents) };
      const clicks = users.get(Number(user));
      if (clicks === undefined) users.set(Number(user), [click]);
      else clicks.push(click);
    });
    write("user", "start", "clicks", "paid", "cart");
    for (const [user, all] of users) {
      all.sort((a, b) => a.time - b.time);
      for (const { start, clicks, paid, cart } of visitsOf(user, all))
        write(user, start, clicks, paid, cart);
    }
  },
};

const [name, output] = process.argv.slice(2);
const file = openSync(output!, "w");
let pending = "";
await PIPELINES[name!]!((...cells) => {
  pending += `${cells.join("\t")}\n`;
  if (pending.length < 65_536) return;
  writeSync(file, pending);
  pending = "";
});
writeSync(file, pending);
closeSync(file);
