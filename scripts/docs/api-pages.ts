/**
 * Generates the reference of the API from the published declarations: a page for each topic of
 * src/index.ts, and api.md, which lists them. A page has first the functions that a job calls, and
 * then the types.
 */

import { type Declaration, declarationsOf, publicTopics, testingTopic } from "./declarations.ts";
import { formatCode } from "./format-code.ts";

/** The folder of the topics' pages. It has no other files. */
export const API_FOLDER = "docs/reference/api";

const MADE = "<!-- Made by `npm run docs` from the docstrings in src/. Change them there. -->";

const INDEX_HEAD = `# The API

${MADE}

The exports of \`sheaf\` and \`sheaf/testing\`. You never write their type arguments in a job, because
TypeScript infers them. \`K1\` and \`V1\` are the types of the input keys and values, \`K2\` and \`V2\` those
of the records between \`map\` and \`reduce\`, \`V3\` that of the output values, and \`P\` that of the params.

| topic | to call | types |
| --- | --- | --- |`;

/** The texts of the pages, by their paths. */
export function apiPages(root: string): Map<string, string> {
  const topics = [...publicTopics(root), testingTopic(root)].map(({ title, declarations }) => ({
    title,
    file: `${slugOf(title)}.md`,
    values: declarations.filter(isValue),
    types: declarations.filter((it) => !isValue(it)),
  }));
  const exported = topics.flatMap(({ file, values, types }) =>
    [...values, ...types].map((declaration) => ({ file, declaration })),
  );
  /** Relative to the folder of the topics. */
  const links = new Map(
    exported.map(({ file, declaration }) => [
      declaration.name,
      `${file}#${slugOf(headingOf(declaration))}`,
    ]),
  );
  const known = new Set(links.keys());
  const codes = formatCode(
    root,
    exported.map(({ declaration }) => codeOf(root, declaration, known)),
  );
  const linksTo = (declarations: readonly Declaration[], folder = ""): string =>
    declarations.map(({ name }) => `[\`${name}\`](${folder}${links.get(name)})`).join(", ");

  const rows = topics.map(({ title, file, values, types }) => {
    const names = types.map(({ name }) => `\`${name}\``).join(", ");
    return `| [${title}](api/${file}) | ${linksTo(values, "api/")} | ${names} |`;
  });
  const pages = new Map([[`${API_FOLDER}.md`, `${[INDEX_HEAD, ...rows].join("\n")}\n`]]);
  for (const { title, file, values, types } of topics) {
    const contents = `Part of [the API](../api.md): ${linksTo([...values, ...types])}.`;
    const entries = exported.flatMap((it, index) =>
      it.file === file ? [entryOf(it.declaration, codes[index]!, links)] : [],
    );
    const text = [`# ${title}\n\n${MADE}\n\n${contents}\n`, ...entries].join("\n");
    pages.set(`${API_FOLDER}/${file}`, text.replaceAll(`](${file}#`, "](#"));
  }
  return pages;
}

function isValue({ isTypeOnly }: Declaration): boolean {
  return !isTypeOnly;
}

function headingOf({ kind, name }: Declaration): string {
  if (kind === "function") return `${name}()`;
  return kind === "const" ? name : `${kind} ${name}`;
}

/** The anchor that GitHub makes from a heading. */
function slugOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\w -]/g, "")
    .replaceAll(" ", "-");
}

/** The signatures, followed by the types of the same file that cannot be imported. */
function codeOf(root: string, declaration: Declaration, known: ReadonlySet<string>): string {
  const neighbours = declarationsOf(root, declaration.file);
  const shown = new Map([[declaration.name, declaration]]);
  for (const { signatures } of shown.values()) {
    for (const name of signatures
      .join("\n")
      .replace(/\/\*\*[\s\S]*?\*\//g, "")
      .match(/\w+/g) ?? []) {
      const neighbour = neighbours.get(name);
      if (neighbour === undefined || known.has(name) || isValue(neighbour)) continue;
      shown.set(name, neighbour);
    }
  }
  return [...shown.values()]
    .map(({ name, signatures, docstring }) => {
      const comment = name === declaration.name ? "" : `/** ${docstring?.prose ?? ""} */\n`;
      return `${comment}${signatures.join("\n")}`;
    })
    .join("\n\n");
}

function entryOf(
  declaration: Declaration,
  code: string,
  links: ReadonlyMap<string, string>,
): string {
  const { docstring } = declaration;
  const blocks = [`## ${headingOf(declaration)}\n`];
  if (docstring !== undefined) blocks.push(`${linked(docstring.prose, links, declaration.name)}\n`);
  // Marked as "typescript", because tests run all blocks that are marked as "ts".
  blocks.push(`\`\`\`typescript\n${code}\n\`\`\`\n`);
  for (const param of docstring?.params ?? []) {
    const [, name = "", text = ""] = /^(\w+)\s+([\s\S]*)$/.exec(param) ?? [];
    blocks.push(`- \`${name}\`: ${linked(text, links)}`);
  }
  if ((docstring?.params.length ?? 0) > 0) blocks[blocks.length - 1] += "\n";
  for (const thrown of docstring?.throws ?? []) {
    blocks.push(`Throws ${linked(thrown, links)}\n`);
  }
  for (const example of docstring?.examples ?? []) {
    blocks.push(`Example:\n\n\`\`\`ts\n${example}\n\`\`\`\n`);
  }
  return blocks.join("\n").replace(/\n{3,}/g, "\n\n");
}

/** Replaces `{@link Name}`, `Name` and `name()` in backticks, and "SheafError", by links. */
function linked(prose: string, links: ReadonlyMap<string, string>, own = ""): string {
  return prose
    .replace(/\{@link (\w+)\}/g, "`$1`")
    .replace(/^SheafError /, "`SheafError` ")
    .replace(/`([A-Z]\w*|\w+(?=\(\)))(\(\))?`/g, (code, name: string) => {
      const link = links.get(name);
      return link === undefined || name === own ? code : `[${code}](${link})`;
    });
}
