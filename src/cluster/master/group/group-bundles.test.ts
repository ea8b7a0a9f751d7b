import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { Chance } from "../../../../test/storage/support/chance.ts";
import { SimulatedMachine } from "../../../../test/storage/support/simulated-machine.ts";
import { partialService } from "../../../../test/support/answering-services.ts";
import { RpcNodes } from "../../../../test/support/rpc-nodes.ts";
import { type MemberId, memberId } from "../../../base/ids.ts";
import { bundleHash } from "../../../engine/bundle/packed-bundle.ts";
import type { Address } from "../../rpc/security/address.ts";
import type { RpcServer } from "../../rpc/server/rpc-server.ts";
import { jobService } from "../../rpc/services/job-service.ts";
import { workerService } from "../../rpc/services/worker-service.ts";
import { BundleFolder } from "../bundle-folder.ts";
import { takeBundle } from "../services/bundle-transfer.ts";
import { GroupBundles } from "./group-bundles.ts";

const BUNDLE = Buffer.from("export default {};");
const HASH = bundleHash(BUNDLE);

let nodes: RpcNodes;
let bundles: BundleFolder;
/** The bundles of masters 2 and 3. */
let others: readonly BundleFolder[];
let servers: readonly RpcServer[];
let troubles: string[];
beforeEach(async () => {
  troubles = [];
  nodes = new RpcNodes();
  bundles = await emptyFolder();
  others = [await emptyFolder(), await emptyFolder()];
  servers = await Promise.all(others.map(serve));
});
afterEach(() => nodes.close());

function emptyFolder(machine = new SimulatedMachine(new Chance(1))): Promise<BundleFolder> {
  return BundleFolder.open(machine.run());
}

/** Serves the calls of a master about bundles. */
function serve(folder: BundleFolder): Promise<RpcServer> {
  return nodes.listen([
    partialService(jobService, {
      hasBundle: async (hash) => folder.has(hash),
      putBundle: async (pieces) => {
        await takeBundle(folder, pieces);
        return undefined;
      },
    }),
    partialService(workerService, { getBundle: (hash) => folder.chunks(hash) }),
  ]);
}

/** The bundles of master 1. Only the addresses of masters 2 and 3 are known. */
function groupOf(...ids: readonly number[]): GroupBundles {
  const addresses = new Map<MemberId, Address>(
    servers.map(({ address }, i) => [memberId(i + 2), address]),
  );
  return new GroupBundles({
    bundles,
    member: memberId(1),
    voters: () => ids.map(memberId),
    addressOf: (id) => addresses.get(id),
    tls: undefined,
    token: undefined,
    onTrouble: (words) => troubles.push(words),
  });
}

describe("a bundle is copied to a majority", () => {
  test.each([
    ["of one", [1], 0],
    ["of three, of whom one is dead", [1, 2, 3], 1],
    ["of five, of whom two have never been heard", [1, 2, 3, 8, 9], 0],
  ] as const)("%s", async (_, voters, dead) => {
    await bundles.add(HASH, BUNDLE);
    if (dead > 0) await servers[dead]!.close(0);
    await groupOf(...voters).replicate(HASH);
    expect(others[0]!.has(HASH)).toBe(voters.length > 1);
  });

  test("even if only another master has it, because a client sent it to the previous leader", async () => {
    await others[1]!.add(HASH, BUNDLE);
    await groupOf(1, 2, 3).replicate(HASH);
    expect(bundles.has(HASH)).toBe(true);
  });

  test("or requested from the client, if no master has it", async () => {
    await expect(groupOf(1, 2, 3).replicate(HASH)).rejects.toMatchObject({ code: "NOT_FOUND" });
  });

  test("or the job is refused, with each master that lacks it and the reason", async () => {
    await bundles.add(HASH, BUNDLE);
    await servers[1]!.close(0);
    const spread = groupOf(1, 2, 3, 8, 9).replicate(HASH);
    await expect(spread).rejects.toMatchObject({ code: "CLUSTER_UNREACHABLE" });
    await expect(spread).rejects.toThrow(/master 8: its address is not known yet;/);
  });

  test("of voters, without masters that have no vote", async () => {
    await bundles.add(HASH, BUNDLE);
    await servers[1]!.close(0);
    await expect(groupOf(2, 3, 8).replicate(HASH)).rejects.toMatchObject({
      code: "CLUSTER_UNREACHABLE",
    });
  });
});

test("a damaged bundle is replaced by that of another master", async () => {
  const machine = new SimulatedMachine(new Chance(1));
  bundles = await emptyFolder(machine);
  await bundles.add(HASH, BUNDLE);
  const group = groupOf(1, 2, 3);
  await group.replicate(HASH);
  const file = await machine.run().open(`bundle-${HASH}`, "write");
  await file.write(Buffer.from("#"), 3);
  await file.close();
  expect(await group.obtain(HASH, new AbortController().signal)).toEqual(new Uint8Array(BUNDLE));
});

test("a bundle that no master has is lost, without a wait", async () => {
  const { signal } = new AbortController();
  await expect(groupOf(1).obtain(HASH, signal)).rejects.toMatchObject({ code: "NOT_FOUND" });
  await expect(groupOf(1, 2, 3).obtain(HASH, signal)).rejects.toThrow("The job's code is lost");
});

test("a bundle may be at a master that does not answer, so the leader waits", async () => {
  const obtaining = groupOf(1, 2, 8).obtain(HASH, new AbortController().signal);
  await expect.poll(() => troubles).toHaveLength(2);
  await others[0]!.add(HASH, BUNDLE);
  expect(await obtaining).toEqual(new Uint8Array(BUNDLE));
});
