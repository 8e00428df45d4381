/** Each pod and the services have an address of their own in 127.0.0.0/8, with the real ports. */
import { randomInt } from "node:crypto";
import { connect, createServer, type Server } from "node:net";
import { pipeline } from "node:stream";

export class PodNetwork implements Disposable {
  readonly #prefix = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  readonly #pods = new Map<string, string>();
  readonly #servers: Server[] = [];
  readonly serviceAddress: string = `${this.#prefix}.1`;

  getAddress(pod: string): string {
    const address = this.#pods.get(pod) ?? `${this.#prefix}.${this.#pods.size + 2}`;
    this.#pods.set(pod, address);
    return address;
  }

  /** In place of DNS: writes the addresses into a pod's variable or file. */
  resolveNames(text: string, pod: string): string {
    return text
      .replaceAll(/(triad-[a-z]+-\d+)\.triad-[\w.-]+/g, (_, other: string) =>
        this.getAddress(other),
      )
      .replaceAll(/triad-nats\.[\w-]+\.svc/g, this.serviceAddress)
      .replaceAll("0.0.0.0", this.getAddress(pod));
  }

  /** In place of kube-proxy: passes each connection to one of the ready pods. */
  serve(port: number, listReadyPods: () => readonly string[]): void {
    const server = createServer({ noDelay: true }, (client) => {
      const pods = listReadyPods();
      const pod = pods[randomInt(pods.length || 1)];
      if (pod === undefined) client.destroy();
      else
        pipeline(client, connect({ port, host: this.getAddress(pod), noDelay: true }), client, () =>
          client.destroy(),
        );
    });
    this.#servers.push(server.listen(port, this.serviceAddress));
  }

  [Symbol.dispose](): void {
    for (const server of this.#servers) server.close();
  }
}
