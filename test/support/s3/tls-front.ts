/** A TLS proxy for a server without TLS, with a certificate of a private authority. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { createServer, type TLSSocket } from "node:tls";
import { makeCertificateFolder } from "../../../src/cluster/rpc/certificates/certificate-folder.ts";
import { parseHostName } from "../../../src/cluster/rpc/certificates/host-name.ts";

export class TlsFront {
  /** The certificate of its authority. */
  readonly authorityPath: string;
  readonly #server;
  readonly #sockets = new Set<TLSSocket>();

  /** It makes `folder` for its certificates. */
  constructor(folder: string, target: () => string) {
    const hosts = [parseHostName("127.0.0.1")!];
    makeCertificateFolder({
      folder,
      hosts,
      days: 1,
      authorityFolder: undefined,
      nowMs: Date.now(),
    });
    this.authorityPath = join(folder, "ca.pem");
    const [cert, key] = ["master.pem", "master-key.pem"].map((name) =>
      readFileSync(join(folder, name)),
    );
    this.#server = createServer({ cert: cert!, key: key! }, (socket) => {
      const { hostname, port } = new URL(target());
      const onward = connect(Number(port), hostname);
      this.#sockets.add(socket);
      for (const [one, other] of [
        [socket, onward],
        [onward, socket],
      ] as const) {
        one.on("error", () => other.destroy()).on("close", () => other.destroy());
        one.pipe(other);
      }
    });
    // Clients that do not trust the certificate disconnect.
    this.#server.on("tlsClientError", () => undefined);
  }

  async start(): Promise<void> {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
  }

  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, "close");
  }
}
