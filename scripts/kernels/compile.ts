/**
 * Compiles the kernels from AssemblyScript to WebAssembly. Each file in src/kernels/assembly that
 * exports functions becomes a TypeScript module that contains the compiled code.
 */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

interface Compiler {
  main(
    args: string[],
    files: {
      readFile(name: string): string | null;
      writeFile(name: string, contents: unknown): void;
      listFiles(): string[];
    },
  ): Promise<{ error: Error | null; stderr: { toString(): string } }>;
}

/** The package's own types would replace the global `console` for the whole project. */
const COMPILER: string = "assemblyscript/asc";
const asc: Compiler = (await import(COMPILER)).default;

const SOURCE = "src/kernels/assembly";
/** The folder of the generated modules, relative to the root of the project. */
export const GENERATED = "src/kernels/generated";

const FLAGS = [
  ...["-O3", "--runtime", "stub", "--noAssert"],
  ...["--enable", "simd", "--enable", "bulk-memory", "--enable", "threads"],
  ...["--importMemory", "--sharedMemory", "--initialMemory", "1", "--maximumMemory", "65536"],
];

/** The generated modules by file name. The files in folders are only imported by others. */
export async function compileKernels(root: string): Promise<Map<string, string>> {
  const modules = new Map<string, string>();
  const files = readdirSync(join(root, SOURCE)).filter((name) => name.endsWith(".ts"));
  for (const file of files.sort()) {
    modules.set(file, generatedModule(file.slice(0, -3), await compile(root, file)));
  }
  return modules;
}

async function compile(root: string, file: string): Promise<Uint8Array> {
  let code: Uint8Array | undefined;
  const { error, stderr } = await asc.main([file, ...FLAGS, "--outFile", "kernel.wasm"], {
    readFile: (name) => {
      try {
        return readFileSync(join(root, SOURCE, name), "utf8");
      } catch {
        return null;
      }
    },
    writeFile: (_name, contents) => {
      code = contents as Uint8Array;
    },
    listFiles: () => [],
  });
  if (error !== null || code === undefined) {
    throw new Error(`Cannot compile ${SOURCE}/${file}:\n${stderr.toString()}`);
  }
  if (hasData(code)) {
    throw new Error(
      `${SOURCE}/${file} has constant arrays or strings, which would be written into the memory of ` +
        "the slot. Put them into the kernel's scratch instead.",
    );
  }
  return code;
}

/** Whether a module has a data section: https://webassembly.github.io/spec/core/binary/modules.html */
function hasData(code: Uint8Array): boolean {
  const DATA_SECTION = 11;
  for (let at = 8; at < code.length;) {
    if (code[at++] === DATA_SECTION) return true;
    let size = 0;
    for (let shift = 0, more = true; more; shift += 7) {
      size |= (code[at]! & 0x7f) << shift;
      more = code[at++]! >= 0x80;
    }
    at += size;
  }
  return false;
}

function generatedModule(name: string, code: Uint8Array): string {
  const base64 = Buffer.from(code).toString("base64");
  const lines = base64.match(/.{1,92}/g)!.map((line) => `  "${line}",`);
  return [
    `/** Made of ../assembly/${name}.ts by \`npm run kernels\`. */`,
    "",
    'import type { KernelCode } from "../slot-memory.ts";',
    "",
    "export const code: KernelCode = {",
    `  name: "${name}",`,
    `  base64: [`,
    ...lines.map((line) => `  ${line}`),
    '  ].join(""),',
    "};",
    "",
  ].join("\n");
}
