/** The bus in memory of `triad start`, with the latency and the losses of a network. */
import type { NatsConnection } from "@nats-io/transport-node";
import { LocalNats } from "../../../packages/coordinator/src/nats/local-nats.ts";
import { Mailbox, type SimulatedProcess } from "../runtime/simulated-process.ts";

interface Network {
  /** The share of the messages that are lost. */
  readonly lossRate: number;
}

export class SimulatedBus extends LocalNats {
  private readonly host: SimulatedProcess;
  private readonly network: Network | undefined;

  /** @param network given if it stands for a nats-server. Otherwise `host` is its only user */
  constructor(host: SimulatedProcess, network?: Network) {
    super();
    this.host = host;
    this.network = network;
  }

  /** The host delivers, so that a message outlives its sender. */
  override publish(...message: Parameters<LocalNats["publish"]>): number {
    return this.host.run(() => super.publish(...message));
  }

  override connect(noEcho?: boolean): NatsConnection {
    const connection = super.connect(noEcho);
    const { network } = this;
    if (network === undefined) return connection;

    const mailbox = new Mailbox();
    const { simulation } = mailbox.owner;
    // `close` would tell the dead process, whose code would then go on.
    mailbox.owner.onExit(() => this.leave(connection as never));
    // Within one process, Triad would skip the encoding of some messages.
    Reflect.deleteProperty(connection, "isInProcess");
    const subscribe = connection.subscribe.bind(connection);
    connection.subscribe = (subject, options) => {
      let isSubscribed = true;
      const subscription = subscribe(subject, {
        callback: (error, message) => {
          if (simulation.random.chance(network.lossRate)) return;
          mailbox.post(simulation.drawLatencyMs(), () => {
            if (isSubscribed) options?.callback?.(error, message);
          });
        },
      });
      const unsubscribe = (): void => {
        isSubscribed = false;
        subscription.unsubscribe();
      };
      return { ...subscription, unsubscribe };
    };
    return connection;
  }
}
