/** Generates the inputs of the four pipelines. `rows` are those of the largest file. */

import path from "node:path";
import { writeRows } from "./file-writer.ts";
import type { Random } from "./random.ts";
import { AliasSampler, type Vocabulary } from "./vocabulary.ts";

type Generator = (folder: string, rows: number, random: Random, words: Vocabulary) => void;

export const PIPELINE_INPUTS = {
  "user-agents": writeRequests,
  "html-text": writePages,
  minhash: writeDocuments,
  sessions: writeClicks,
} satisfies Record<string, Generator>;

const START_S = Date.UTC(2024, 0, 1) / 1000;

function pick<T>(random: Random, all: readonly T[]): T {
  return all[random.below(all.length)]!;
}

function wordsOf(count: number, random: Random, words: Vocabulary): string[] {
  return Array.from({ length: count }, () => words.draw(random));
}

/** There is an agent for 20 requests, and their frequencies follow Zipf's law. */
function writeRequests(folder: string, rows: number, random: Random, words: Vocabulary): void {
  const accounts = Math.ceil(rows / 20);
  const account = (id: number) =>
    `${id},${words.draw(random)},${pick(random, ["free", "free", "team", "business"])}`;
  writeRows(path.join(folder, "accounts.csv"), accounts, account, "id,name,plan");
  const agents = Array.from({ length: accounts }, () => agentOf(random));
  const ranks = new AliasSampler(Float64Array.from(agents, (_, rank) => 1 / (rank + 1)));
  writeRows(path.join(folder, "requests.ndjson"), rows, (index) =>
    JSON.stringify({
      time: START_S + (index >> 4),
      account: random.below(1.05 * accounts),
      url: `/${words.draw(random)}`,
      bytes: random.below(100_000),
      agent: agents[ranks.draw(random)],
    }),
  );
}

function agentOf(random: Random): string {
  const major = 90 + random.below(40);
  const build = `${major}.0.${4000 + random.below(2500)}.${random.below(200)}`;
  const webKit = "AppleWebKit/537.36 (KHTML, like Gecko)";
  const desktop = pick(random, [
    "Windows NT 10.0; Win64; x64",
    "Macintosh; Intel Mac OS X 10_15_7",
    "X11; Linux x86_64",
  ]);
  const android = `Linux; Android ${9 + random.below(6)}; SM-A${100 + random.below(800)}F`;
  const iPhone =
    `iPhone; CPU iPhone OS ${14 + random.below(4)}_${random.below(8)} like Mac OS X) ` +
    "AppleWebKit/605.1.15 (KHTML, like Gecko";
  return `Mozilla/5.0 ${pick(random, [
    `(${desktop}) ${webKit} Chrome/${build} Safari/537.36`,
    `(${desktop}) ${webKit} Chrome/${build} Safari/537.36 Edg/${build}`,
    `(${desktop}; rv:${major}.0) Gecko/20100101 Firefox/${major}.0`,
    `(${android}) ${webKit} Chrome/${build} Mobile Safari/537.36`,
    `(${iPhone}) CriOS/${build} Mobile/15E148 Safari/604.1`,
    `(${iPhone}) Version/${14 + random.below(4)}.${random.below(8)} Mobile/15E148 Safari/604.1`,
  ])}`;
}

/** Articles with menus and scripts. Some are too short, some are tables, and some are spam. */
function writePages(folder: string, rows: number, random: Random, words: Vocabulary): void {
  const some = (count: number) => wordsOf(count, random, words).join(" ");
  const many = (count: number, make: () => string) =>
    Array.from({ length: count }, make).join("\n");
  const link = () => `<a href="/${words.draw(random)}?a=1&amp;b=2" class="link">${some(2)}</a>`;
  const paragraph = () => `<p>${some(30)} ${link()} &amp; <em>${some(3)}</em>, ${some(25)}.</p>`;
  const cells = () => `<tr>${many(6, () => `<td>${random.below(1e6)}</td>`)}</tr>`;
  const contents = [
    ...Array.from({ length: 8 }, () => () => many(1 + random.below(14), paragraph)),
    () => `<table>${many(40, cells)}</table>`,
    () => `${paragraph()}\n`.repeat(10),
  ];
  writeRows(path.join(folder, "pages.ndjson"), rows, (index) => {
    const html = `<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><title>${some(5)}</title>
<style>${many(8, () => `.${words.draw(random)} { margin: ${random.below(20)}px }`)}</style></head>
<body><nav><ul>${many(15, () => `<li class="item">${link()}</li>`)}</ul></nav>
<main><h1>${some(5)}</h1>
${pick(random, contents)()}</main>
<script>${many(8, () => `if (a < ${random.below(99)}) track("${words.draw(random)}");`)}</script>
<footer>${many(6, link)} &copy; ${some(4)}</footer></body></html>`;
    return JSON.stringify({ url: `https://example.com/${words.draw(random)}/${index}`, html });
  });
}

/** A fifth of the documents are a recent one with up to four other words. */
function writeDocuments(folder: string, rows: number, random: Random, words: Vocabulary): void {
  const recent: string[][] = [];
  writeRows(path.join(folder, "documents.ndjson"), rows, (id) => {
    const isCopy = id > 0 && random.below(5) === 0;
    const text = isCopy
      ? [...pick(random, recent)]
      : wordsOf(100 + random.below(400), random, words);
    for (let edits = random.below(5); edits > 0; edits--)
      text[random.below(text.length)] = words.draw(random);
    recent[id % 10_000] = text;
    return JSON.stringify({ id, text: text.join(" ") });
  });
}

/** A thousand users are active at a time. Their clicks arrive late by up to a minute. */
function writeClicks(folder: string, rows: number, random: Random): void {
  const users = Math.ceil(rows / 50);
  const active = Array.from({ length: 1000 }, () => random.below(users));
  const actions = ["view", "view", "view", "view", "view", "add", "add", "remove", "pay"];
  const latest = new Set<string>();
  const click = (index: number): string => {
    const place = random.below(active.length);
    const user = active[place]!;
    let time = START_S + (index >> 4) - random.below(60);
    // No two clicks of a user have the same time, so their order is the same in every program.
    while (latest.has(`${user} ${time}`)) time++;
    latest.add(`${user} ${time}`);
    if (latest.size > 20_000) for (const old of [...latest].slice(0, 10_000)) latest.delete(old);
    const leaves = random.below(12) === 0;
    if (leaves) active[place] = random.below(users);
    const action = leaves && random.below(3) === 0 ? "logout" : pick(random, actions);
    return `${user},${time},${action},${100 + random.below(9900)}`;
  };
  writeRows(path.join(folder, "clicks.csv"), rows, click, "user,time,action,cents");
}
