import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ScriptedCluster } from "../../../test/support/scripted-cluster.ts";
import { SheafError } from "../../base/error.ts";
import { memberId } from "../../base/ids.ts";
import type { Cluster } from "./cluster.ts";
import { replaceMaster } from "./cluster-state.ts";

const REPLACEMENT = { old: memberId(1), new: memberId(3), newAddress: "10.0.0.3:7077" };

let masters: ScriptedCluster;
let cluster: Cluster;
beforeEach(async () => {
  masters = await ScriptedCluster.start({ masters: 2 });
  cluster = masters.connect();
});
afterEach(async () => {
  cluster.close();
  await masters.close();
});

/** How the first call for a replacement fails. */
function atFirst(befall: () => void): void {
  masters.onCall = (name) => {
    if (name !== "replace") return;
    masters.onCall = () => {};
    befall();
  };
}

describe("a replacement", () => {
  test.each([
    ["gives up its lead", () => masters.lead(1)],
    ["dies", () => void masters.kill(0, 1)],
  ])("is gone on with at the next leader when the first one %s", async (_, befall) => {
    atFirst(befall);
    const members = await replaceMaster(cluster, REPLACEMENT);
    expect(masters.replacements).toContainEqual(REPLACEMENT);
    expect(members.map(({ member }) => member)).toEqual([2, 3]);
  });

  test("that the leader refuses is not requested again", async () => {
    atFirst(() => {
      throw new SheafError("CLUSTER_UNREACHABLE", "Master 3 does not have the log.");
    });
    const refused = replaceMaster(cluster, REPLACEMENT);
    await expect(refused).rejects.toThrow("Master 3 does not have the log.");
    expect(masters.replacements).toEqual([]);
  });
});
