/**
 * Quotes words in commands that Sheaf tells people to type.
 */

/**
 * Quotes a word if necessary, so that a shell reads it unchanged. On Windows, the quotes work in
 * cmd and in PowerShell.
 */
export function shellWord(word: string, platform: NodeJS.Platform = process.platform): string {
  if (platform === "win32") {
    return /^[\w+:./\\-]+$/.test(word) ? word : `"${word.replaceAll('"', '\\"')}"`;
  }
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
