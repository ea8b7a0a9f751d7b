import { expect, test } from "vitest";
import { seededBytes } from "../../../../test/support/seeded-bytes.ts";
import { jobId, memberId } from "../../../base/ids.ts";
import { RAFT_LIMITS_DEFAULT } from "../../consensus/raft/limits.ts";
import type { ClusterCommand } from "../state/cluster-command.ts";
import { decodeCommand } from "../state/command-codec.ts";
import { CommandQueue } from "./command-queue.ts";

const cancel = (job: string): ClusterCommand => ({ type: "request-cancel", job: jobId(job) });
/** Random data, which cannot be compressed. */
const tooLarge: ClusterCommand = {
  type: "set-member-address",
  member: memberId(1),
  address: seededBytes(2 * RAFT_LIMITS_DEFAULT.proposalBytesMax).toString("latin1"),
};

test("only a command that is too large for an entry of the log is refused", async () => {
  const logged: ClusterCommand[] = [];
  const bugs: unknown[] = [];
  const queue = new CommandQueue({
    log: { append: async (commands) => void logged.push(...commands.map(decodeCommand)) },
    clock: { wallMs: () => 7 },
    settled: () => {},
    onBug: (thrown) => bugs.push(thrown),
  });
  const before = queue.commit(cancel("a"));
  const refusal = { code: "LIMIT_REACHED", message: expect.stringMatching(/is the limit/) };
  await expect(queue.commit(tooLarge)).rejects.toMatchObject(refusal);
  expect(() => queue.propose(tooLarge)).toThrow(expect.objectContaining(refusal));
  await before;
  await queue.commit(cancel("b"));
  expect(logged).toEqual([
    { timeMs: 7, ...cancel("a") },
    { timeMs: 7, ...cancel("b") },
  ]);
  expect(bugs).toEqual([]);
});
