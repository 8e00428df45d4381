/**
 * A proxy before a nats-server that delays all that workers send and get. It loses nothing and
 * keeps the order. Coordinators pass it without a delay.
 */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface LateLink extends Disposable {
  readonly url: string;
}

export async function lateLink(natsUrl: string, delayMs: number): Promise<LateLink> {
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const nats = connect(Number(new URL(natsUrl).port), "127.0.0.1");
    let isWorker = false;
    // A client names itself in its first line.
    client.once("data", (line) => (isWorker = line.includes("triad-worker-")));
    for (const [from, to] of [
      [client, nats],
      [nats, client],
    ] as const) {
      // Timers of one length fire in the order in which they were set.
      const pass = (act: () => void): void => void (isWorker ? setTimeout(act, delayMs) : act());
      sockets.add(from.setNoDelay());
      from.on("data", (piece) => pass(() => to.write(piece)));
      from.on("error", () => from.destroy());
      from.on("close", () => pass(() => to.destroy()));
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `nats://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
