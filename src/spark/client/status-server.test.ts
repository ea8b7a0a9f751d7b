import { once } from "node:events";
import { connect } from "node:tls";
import { afterEach, expect, test } from "vitest";
import { seededBytes } from "../../../test/support/seeded-bytes.ts";
import { encode, STATUS_TLS, type StatusMessage } from "../messages.ts";
import { StatusServer } from "./status-server.ts";

const MESSAGE: StatusMessage = {
  type: "note",
  note: { type: "started", atMs: 1 },
  sparkTask: {
    label: { step: 0, iteration: 1 },
    phase: "map",
    task: 0,
    sparkId: 0,
    runner: { id: "runner", host: "a\u2028b", executor: "1" },
  },
};

let server: StatusServer;
afterEach(() => server.close());

async function runnerWith(ownKey: Uint8Array | undefined) {
  const heard: unknown[] = [];
  server = new StatusServer({
    received: (message) => heard.push(message),
    runnerEnded: (id) => heard.push(id),
  });
  const { host, port, key } = await server.listen("127.0.0.1", "127.0.0.1", 0);
  const pskCallback = () => ({ psk: ownKey ?? key, identity: "runner" });
  const socket = connect({
    ...STATUS_TLS,
    host,
    port,
    pskCallback,
    checkServerIdentity: () => undefined,
  });
  return { socket, heard };
}

test("StatusServer passes on whole messages, and the end of their runner", async () => {
  const { socket, heard } = await runnerWith(undefined);
  socket.end(`${encode(MESSAGE)}\n${encode(MESSAGE).slice(0, 30)}`);
  await expect.poll(() => heard).toEqual([MESSAGE, "runner"]);
});

test("StatusServer refuses a runner without the key of the run", async () => {
  const { socket, heard } = await runnerWith(seededBytes(32));
  socket.write(`${encode(MESSAGE)}\n`);
  await once(socket, "error");
  expect([heard, server.wasReached]).toEqual([[], false]);
});
