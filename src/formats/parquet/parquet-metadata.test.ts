import * as fc from "fast-check";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterEach, expect, test, vi } from "vitest";
import { ThriftCursor } from "./pages/thrift-cursor.ts";
import { metadataOf, TAIL_BYTES } from "./parquet-metadata.ts";

const data = Array.from({ length: 200 }, (_, row) => row);
const FILE = Buffer.from(
  parquetWriteBuffer({
    columnData: [
      { name: "n", data, columnIndex: true, offsetIndex: true },
      { name: "text", data: data.map((row) => "é".repeat(row)) },
    ],
    rowGroupSize: 2,
  }),
);
const FOOTER = FILE.subarray(-FILE.readUInt32LE(FILE.length - TAIL_BYTES) - TAIL_BYTES);

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

function groupsOf(footer: Buffer, kernels: string): unknown {
  vi.stubEnv("SHEAF_KERNELS", kernels);
  try {
    return metadataOf(footer).groups;
  } catch {
    return "damaged";
  }
}

test("the kernel reads the chunks of a large footer", () => {
  const int = vi.spyOn(ThriftCursor.prototype, "int");
  const groups = groupsOf(FOOTER, "on");
  // Only for the rows of each group.
  expect(int).toHaveBeenCalledTimes(100);
  expect(groups).toHaveLength(100);
  expect(groups).toEqual(groupsOf(FOOTER, "off"));
});

test("the kernel and the cursor agree on a footer with a wrong byte", async () => {
  await fc.assert(
    fc.property(fc.noBias(fc.nat(FOOTER.length - TAIL_BYTES)), fc.nat(255), (at, byte) => {
      const footer = Buffer.from(FOOTER).fill(byte, at, at + 1);
      expect(groupsOf(footer, "on")).toEqual(groupsOf(footer, "off"));
    }),
    { numRuns: 200 },
  );
});
