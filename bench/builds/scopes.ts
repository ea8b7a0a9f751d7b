/** Commits by the type and the scope in their messages. */

import { commits } from "./tables.ts";

const WEEK_MS = 604_800_000;

export default commits
  .flatMap(({ message, authored }) => {
    const match = message.match(/^(\w+)\((\w+)\):/);
    const week = Math.floor(authored.getTime() / WEEK_MS);
    return match
      ? [{ type: match[1], scope: match[2], week, isLinked: message.includes("#") }]
      : [];
  })
  .groupBy("type", "scope", "week")
  .aggregate((of) => ({ commits: of.count(), linked: of.count(({ isLinked }) => isLinked) }));
