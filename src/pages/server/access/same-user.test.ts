import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { isFromSameUser, userOf } from "./same-user.ts";

/** A line of /proc/net/tcp: user 1000 has port 0xD431, and is connected to port 0x1BA7. */
const LINE =
  "   1: 0100007F:D431 0100007F:1BA7 01 00000000:00000000 00:00000000 00000000  1000        0 57 1 0 20";
const OTHER_END =
  "   2: 0100007F:1BA7 0100007F:D431 01 00000000:00000000 00:00000000 00000000     7        0 58 1 0 20";

const CLIENT = { address: "127.0.0.1", port: 0xd431 };
const SERVER = { address: "127.0.0.1", port: 0x1ba7 };

describe("userOf", () => {
  it("returns the user of one end of a connection, not of the other end", () => {
    const table = `  sl  local_address rem_address   st\n${OTHER_END}\n${LINE}\n`;
    expect(userOf(table, CLIENT, SERVER)).toBe(1000);
    expect(userOf(table, SERVER, CLIENT)).toBe(7);
    expect(userOf(table, CLIENT, { ...SERVER, port: 0x1ba8 })).toBeUndefined();
  });

  it("does not take a socket with the same ports and another address", () => {
    expect(userOf(LINE, { ...CLIENT, address: "127.0.0.2" }, SERVER)).toBeUndefined();
  });

  it("does not take a closed socket for one of root", () => {
    expect(userOf(LINE.replace("1000        0 57", "0 0 0"), CLIENT, SERVER)).toBeUndefined();
  });
});

describe("isFromSameUser", () => {
  it.for([
    ["127.0.0.1", "127.0.0.1"],
    ["::1", "::1"],
    ["::ffff:127.0.0.1", "127.0.0.1"],
    ["127.0.0.1", "::ffff:127.0.0.1"],
  ] as const)("knows a connection of this process to %s as %s", async ([host, to], { skip }) => {
    const server = createServer().listen(0, host);
    await once(server, "listening").catch(() => skip("this machine has no IPv6"));
    const client = connect((server.address() as AddressInfo).port, to);
    try {
      const [socket] = (await once(server, "connection")) as [Socket];
      expect(await isFromSameUser(socket, "6.8.0")).toBe(true);
    } finally {
      client.destroy();
      server.close();
    }
  });

  describe.runIf(process.platform === "linux")("on Linux", () => {
    /** No connection has the port 0. */
    const unlisted = {
      remoteAddress: "127.0.0.1",
      remotePort: 0,
      localAddress: "127.0.0.1",
      localPort: 0,
    } as Socket;

    it("refuses a socket that is not in the table, or has lost its address", async () => {
      expect(await isFromSameUser(unlisted, "6.8.0")).toBe(false);
      expect(await isFromSameUser({} as Socket, "6.8.0")).toBe(false);
    });

    it("accepts a socket that is not in the table under WSL", async () => {
      expect(await isFromSameUser(unlisted, "4.4.0-19041-Microsoft")).toBe(true);
      expect(await isFromSameUser(unlisted, "5.15.167.4-microsoft-standard-WSL2")).toBe(true);
    });
  });
});
