/**
 * Reads the properties that Sheaf needs from Hadoop's `core-site.xml` and `hdfs-site.xml`. A client
 * sends them to its workers in the variable `SHEAF_HDFS_SITE`, and the workers read that variable
 * instead of the files.
 *
 * What always holds: only addresses and the umask leave this module, never a password from the
 * files.
 */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { Parser } from "htmlparser2";
import { messageOf, SheafError, usage } from "../../../base/error.ts";

/** Environment variables, or properties of Hadoop, by their names. */
export type Variables = Readonly<Record<string, string | undefined>>;

const FILES = ["core-site.xml", "hdfs-site.xml"];
const NEEDED = [
  /^fs\.(?:defaultFS|default\.name|permissions\.umask-mode)$/,
  /^dfs\.(?:http\.policy$|ha\.namenodes\.|namenode\.(?:rpc|https?)-address)/,
];
/** The folder in which Hadoop distributions install the files. */
const USUAL_FOLDER = "/etc/hadoop/conf";
/**
 * The deepest nesting of included files, and of references in values. Hadoop has the same limit.
 */
const DEPTH_MAX = 20;

/** Returns the properties; none if there are no files. @throws SheafError `USAGE`. */
export function readSite(env: Variables): Variables {
  if (env.SHEAF_HDFS_SITE) return sentSite(env.SHEAF_HDFS_SITE);
  const all = new Properties();
  for (const path of siteFiles(env)) all.read(path, 0);
  const needed = [...all.values].filter(([name]) => NEEDED.some((form) => form.test(name)));
  return Object.fromEntries(needed.map(([name, value]) => [name, all.expanded(value, env)]));
}

function siteFiles({ HADOOP_CONF_DIR, HADOOP_HOME }: Variables): string[] {
  if (HADOOP_CONF_DIR && !existsSync(HADOOP_CONF_DIR)) {
    throw usage(
      `HADOOP_CONF_DIR is "${HADOOP_CONF_DIR}", and there is no such folder. It must be the one ` +
        "with core-site.xml and hdfs-site.xml.",
    );
  }
  const folder = HADOOP_CONF_DIR || (HADOOP_HOME && join(HADOOP_HOME, "etc/hadoop"));
  const chosen = folder && existsSync(folder) ? folder : USUAL_FOLDER;
  return FILES.map((name) => join(chosen, name)).filter((path) => existsSync(path));
}

function sentSite(text: string): Variables {
  try {
    const site = JSON.parse(text) as Variables;
    if (Object.values(site).every((value) => typeof value === "string")) return site;
  } catch {
    // The error below covers this case, too.
  }
  throw usage("SHEAF_HDFS_SITE is not valid. Remove it: Sheaf sets it itself.");
}

class Properties {
  readonly values = new Map<string, string>();
  /** The properties that are marked `final`. Later files cannot change them. */
  readonly #final = new Set<string>();

  read(path: string, depth: number): void {
    let fields: Record<string, string> = {};
    let text = "";
    const parser = new Parser(
      {
        onopentag: (tag, attributes) => {
          text = "";
          if (tag === "property") fields = { ...attributes };
          if (!tag.endsWith(":include") || depth === DEPTH_MAX) return;
          const included = resolve(dirname(path), attributes.href ?? "");
          if (existsSync(included)) this.read(included, depth + 1);
        },
        ontext: (more) => {
          text += more;
        },
        onclosetag: (tag) => {
          if (tag === "property") this.#set(fields);
          else fields[tag] = text.trim();
        },
      },
      { xmlMode: true },
    );
    parser.end(textOf(path));
  }

  /** Replaces `${other.property}`, `${env.NAME}` and `${env.NAME:-default}`. */
  expanded(value: string, env: Variables): string {
    const lookUp = (name: string): string | undefined => {
      const [, variable, otherwise] = /^env\.(\w+)(?::?-(.*))?$/.exec(name) ?? [];
      if (variable === undefined) return this.values.get(name);
      return (Object.hasOwn(env, variable) && env[variable]) || otherwise;
    };
    let result = value;
    for (let round = 0; round < DEPTH_MAX; round++) {
      result = result.replace(/\$\{([^${}]+)\}/, (all, name: string) => lookUp(name) ?? all);
    }
    return result;
  }

  #set({ name, value, final }: Variables): void {
    if (!name || !value || this.#final.has(name)) return;
    this.values.set(name, value);
    if (final === "true") this.#final.add(name);
  }
}

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new SheafError(
      "USAGE",
      `Cannot read Hadoop's settings in ${path}: ${messageOf(error).replace(/, .*/, "")}. Let this ` +
        "user read the file, or set HADOOP_CONF_DIR to a folder with a copy.",
      { data: { path } },
    );
  }
}
