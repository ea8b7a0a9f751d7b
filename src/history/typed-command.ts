/**
 * The command of a run as the history keeps it, one item for each argument.
 */

/** Matches a setting of Spark or Hadoop whose name suggests a secret or an environment variable. */
const SECRET_SETTING =
  /^((?:--conf=|-D)?(?:spark|fs)\.[^=]*(?:secret|password|token|key|credential|env\.)[^=]*)=.*$/is;

/** `words` are the arguments after `sheaf`. */
export function typedCommand(words: readonly string[]): string[] {
  return ["sheaf", ...withoutValues(words)];
}

/** Removes the values of environment variables and secrets from the arguments. */
function withoutValues(words: readonly string[]): string[] {
  return words.map((word, index) => {
    if (!word.includes("=")) return word;
    if (SECRET_SETTING.test(word)) return word.replace(SECRET_SETTING, "$1");
    const isVariable = word.startsWith("--env=") || words[index - 1] === "--env";
    return isVariable ? word.replace(/^((?:--env=)?[^=]*)=.*$/s, "$1") : word;
  });
}
