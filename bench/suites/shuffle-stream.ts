/**
 * Measures the overhead of the shuffle's protocol: it compares a fetch of one region with a plain
 * socket of Node, with and without TLS. Both send the bytes of one file from one process to
 * another.
 */

import path from "node:path";
import { makeCertificateFolder } from "../../src/cluster/rpc/certificates/certificate-folder.ts";
import { median, sizeText } from "../report/figures.ts";
import { type Transfer, transfer } from "../shuffle/transfer.ts";
import type { Check, Setting, Suite, SuiteMaker } from "../suite.ts";
import { NO_CONTENDERS } from "./no-contenders.ts";

const RATIO_MIN = 0.6;

export const shuffleStream: SuiteMaker = {
  id: "shuffle-stream",
  make({ sizeBytes, rounds, data, tools }: Setting): Suite {
    const size = 2 * sizeBytes;
    const file = data.records(size);
    const check = (tls: boolean): Check => ({
      name: `a fetch against a socket, TLS ${tls ? "on" : "off"}`,
      tool: tools.sheaf,
      run: (scratch) => {
        return compare(tools.sheaf.root, { file, sizeBytes: size, tls }, { scratch, rounds });
      },
    });
    return {
      title: "Shuffle stream",
      input: `one region of ${sizeText(size)}, over loopback`,
      inputPaths: [file],
      ...NO_CONTENDERS,
      checks: [check(false), check(true)],
    };
  },
};

/** Measures both in turn. Returns the median of the ratios. */
async function compare(
  root: string,
  what: Pick<Transfer, "file" | "sizeBytes" | "tls">,
  { scratch, rounds }: { readonly scratch: string; readonly rounds: number },
): Promise<{ found: string; met: boolean }> {
  const certificates = path.join(scratch, "certs");
  const authorityFolder = undefined;
  makeCertificateFolder({
    folder: certificates,
    hosts: [],
    days: 1,
    authorityFolder,
    nowMs: Date.now(),
  });
  const regions: number[] = [];
  const sockets: number[] = [];
  for (let round = 0; round < rounds; round++) {
    regions.push(await transfer(root, { ...what, kind: "region", certificates }));
    sockets.push(await transfer(root, { ...what, kind: "socket", certificates }));
  }
  const ratio = median(regions.map((rate, round) => rate / sockets[round]!));
  const rates = `${sizeText(median(regions))}/s of ${sizeText(median(sockets))}/s`;
  return { found: `${ratio.toFixed(2)} (${rates}; goal ${RATIO_MIN})`, met: ratio >= RATIO_MIN };
}
