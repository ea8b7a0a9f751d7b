/** Tells the user's own files in a bundle from those of packages. */

/** esbuild begins each file with its path. Its annotations begin with "@__". */
export const FILE_START = /^(?=\/\/ (?!@__))/m;

/**
 * The user's own code, and that of packages with a gap for each own file. Each character is in one.
 */
export function splitBundle(code: string): { own: string; packages: string[] } {
  const files = code.split(FILE_START);

  return {
    own: files.filter((file) => !isPackage(file)).join(""),
    packages: files.map((file) => (isPackage(file) ? file : "")),
  };
}

function isPackage(file: string): boolean {
  return /^\/\/ .*node_modules\//.test(file);
}

/** The code with spaces in the place of its packages, so that all positions stay. */
export function withoutPackages(code: string): string {
  const blank = (file: string) => file.replace(/.+/g, (line) => " ".repeat(line.length));
  return code
    .split(FILE_START)
    .map((file) => (isPackage(file) ? blank(file) : file))
    .join("");
}
