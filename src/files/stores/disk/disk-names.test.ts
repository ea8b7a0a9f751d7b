import { mkdirSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { describe, expect, test } from "vitest";
import { errorFrom } from "../../../../test/support/input-bytes.ts";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import type { InputFile } from "../../../api/input.ts";
import { LocalFile } from "../../read/local-file.ts";

/** Writes files whose names are in latin1, each with its base name as its content. */
function writeLatin1(folder: InputFolder, ...names: string[]): void {
  for (const name of names) {
    const path = Buffer.concat([Buffer.from(folder.path), Buffer.from(`/${name}`, "latin1")]);
    mkdirSync(path.subarray(0, path.lastIndexOf("/")), { recursive: true });
    writeFileSync(path, basename(name));
  }
}

function contentOf(file: InputFile): string {
  const source = new LocalFile(file, 0);
  const target = Buffer.alloc(file.sizeBytes);
  source.read(target, 0, target.length);
  source.close();
  return target.toString();
}

// Other systems have no such names.
describe.runIf(process.platform === "linux")("names that are not UTF-8", () => {
  test("are found, shown and opened, also those of folders", async () => {
    using folder = new InputFolder({ "in/a.txt": "a.txt", "in/ü.txt": "ü.txt" });
    writeLatin1(folder, "in/caf\xe9.txt", "in/caf\xe8.txt", "in/\xe9t\xe9/b.txt");
    for (const pattern of ["in", "in/*", "in/**", "in/**/*.txt"]) {
      const files = await folder.find(pattern);
      const names = ["a.txt", "caf%E8.txt", "caf%E9.txt", "ü.txt", "%E9t%E9/b.txt"];
      expect(files.map(({ name }) => name).sort(), pattern).toEqual(names.sort());
      expect(files.map(contentOf).sort()).toEqual(
        ["a.txt", "caf\xe8.txt", "caf\xe9.txt", "ü.txt", "b.txt"].sort(),
      );
      // They are sent to other threads and machines as text.
      const sent = JSON.parse(Buffer.from(JSON.stringify(files)).toString()) as InputFile[];
      expect(sent.map(contentOf)).toEqual(files.map(contentOf));
    }
  });

  test("can be given as URLs: single files, folders and patterns", async () => {
    using folder = new InputFolder();
    writeLatin1(folder, "in/caf\xe9.txt", "in/caf\xe8.txt", "\xe9t\xe9/b.txt", "\xe9t\xe9/.c");
    const url = `file://${folder.path}`;
    const [coffee] = await folder.find(`${url}/in/caf%E9.txt`);
    expect(coffee).toMatchObject({ path: `${url}/in/caf%E9.txt`, name: "caf%E9.txt" });
    expect(contentOf(coffee!)).toBe("caf\xe9.txt");
    const names = async (pattern: string) => (await folder.find(pattern)).map(({ name }) => name);
    expect(await names(`${url}/%E9t%E9`)).toEqual(["b.txt"]);
    expect(await names(`${url}/%E9t%E9/*`)).toEqual(["b.txt"]);
    expect(await names(`${url}/in/*%E8*`)).toEqual(["caf%E8.txt"]);
  });

  test("are found even if Node has replaced bytes by U+FFFD, unless several look the same", async () => {
    using folder = new InputFolder();
    writeLatin1(folder, "in/caf\xe9.txt", "\xe9t\xe9/b.txt", "two/\xe9", "two/\xe8");
    const names = async (pattern: string) => (await folder.find(pattern)).map(({ name }) => name);
    expect(await names("in/caf\ufffd.txt")).toEqual(["caf%E9.txt"]);
    expect(await names("\ufffdt\ufffd")).toEqual(["b.txt"]);
    expect(await names("\ufffdt\ufffd/*.txt")).toEqual(["b.txt"]);
    const error = await errorFrom(folder.find("two/\ufffd"));
    expect(error.code).toBe("INPUT_MISSING");
    expect(error.message).toContain(`Give each file as a URL: file://${folder.path}/two/%E`);
    expect((await errorFrom(folder.find("in/t\ufffd"))).message).toContain("there is no");
  });

  test("are different from names that look the same", async () => {
    using folder = new InputFolder({ "in/caf%E9": "" });
    writeLatin1(folder, "in/caf\xe9");
    expect((await folder.find("in")).map(({ name }) => name).sort()).toEqual([
      "caf%E9",
      `file://${folder.path}/in/caf%E9`,
    ]);
  });
});
