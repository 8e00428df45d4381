/** After a stall, the leader of a single process probes its own worker, over the local bus. */
import { subjectsOf } from "@triad/protocol";
import { expect, it } from "vitest";
import { LocalNats } from "../../src/nats/local-nats.ts";
import { NatsMessenger } from "../../src/nats/messenger.ts";

it("a connected worker gets an empty message, and a missing one is reported", async () => {
  const [bus, subjects] = [new LocalNats(), subjectsOf("one")];
  const received: Uint8Array[] = [];
  bus.connect().subscribe(subjects.inbox("w1"), {
    callback: (_error, { data }) => void received.push(data),
  });
  const messenger = new NatsMessenger({
    link: { connection: bus.connect(), connected: true, close: () => Promise.resolve() },
    subjects,
    self: "c1",
    dropped: expect.unreachable,
    soon: setImmediate,
  });
  const isDisconnected = (worker: string): Promise<boolean> =>
    new Promise((resolve) => messenger.probeWorker(worker, resolve));

  expect([await isDisconnected("w1"), await isDisconnected("w2")]).toEqual([false, true]);
  await expect.poll(() => received).toEqual([new Uint8Array(0)]);
});
