/**
 * Whatever message arrives, the messenger never throws into the NATS client's reader or into a turn
 * of the event loop.
 */
import type { Msg, NatsConnection } from "@nats-io/transport-node";
import {
  type CommandResult,
  decodeMessage,
  encodeMessage,
  limits,
  type Message,
  subjectsOf,
} from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { NatsMessenger } from "../../src/nats/messenger.ts";
import type { MessageHandlers } from "../../src/ports.ts";

const subjects = subjectsOf("one");
const PROPOSE: Message = {
  kind: "propose",
  from: "w1",
  commands: [{ type: "DrainWorker", worker: "w1" }],
};

function bench(handlers: Partial<MessageHandlers>) {
  const callbacks = new Map<string, (error: Error | null, message: Msg) => void>();
  const subscribe = (
    subject: string,
    { callback }: { callback: (error: Error | null, message: Msg) => void },
  ) => {
    callbacks.set(subject, callback);
    return { unsubscribe: () => undefined };
  };
  const link = {
    connection: { subscribe } as unknown as NatsConnection,
    connected: true,
    close: () => Promise.resolve(),
  };
  const dropped: string[] = [];
  const thrown: unknown[] = [];
  const messenger = new NatsMessenger({
    link,
    subjects,
    self: "c1",
    dropped: (reason) => dropped.push(reason),
    // An exception in this callback would end the process.
    soon: (run) => {
      try {
        run();
      } catch (error) {
        thrown.push(error);
      }
    },
  });
  messenger.serve(handlers as MessageHandlers);
  /**
   * Resolves with the answer, or with undefined if there is none after all pending callbacks have
   * run.
   */
  const ask = async (data: Uint8Array): Promise<Message | undefined> => {
    let answer: Message | undefined;
    const respond = (bytes: Uint8Array): boolean => {
      answer = decodeMessage(bytes).message;
      return true;
    };
    callbacks.get(subjects.propose("c1"))?.(null, {
      data,
      reply: "inbox",
      subject: subjects.propose("c1"),
      respond,
    } as unknown as Msg);
    await new Promise((resolve) => setImmediate(resolve));
    return answer;
  };
  return { ask, dropped, thrown };
}

describe("the messenger", () => {
  it("answers with an error if the result is too large for a frame", async () => {
    const result: CommandResult = {
      outcome: "refused",
      code: "TRIAD_SKILL_UNKNOWN",
      message: "s".repeat(8_000),
    };
    const results = Array.from({ length: limits.ENTRY_COMMANDS_MAX }, () => result);
    const { ask, dropped, thrown } = bench({
      propose: () => Promise.resolve({ kind: "proposed", results }),
    });
    const answer = await ask(encodeMessage(PROPOSE));
    expect(thrown).toEqual([]);
    expect(answer).toMatchObject({ kind: "refused", code: "TRIAD_FRAME_TOO_LARGE" });
    expect(dropped).toEqual(["tooLarge"]);
  });

  it("answers with an error even if the message of the failure is too large", async () => {
    const { ask, thrown } = bench({
      propose: () => Promise.reject(new Error("x".repeat(limits.FRAME_BYTES_MAX))),
    });
    const answer = await ask(encodeMessage(PROPOSE));
    expect(thrown).toEqual([]);
    expect(answer).toMatchObject({ kind: "refused", code: "TRIAD_INTERNAL" });
  });

  it("refuses invalid messages and messages of the wrong kind", async () => {
    const { ask, dropped } = bench({});
    expect(await ask(new TextEncoder().encode("hello"))).toMatchObject({
      kind: "refused",
      code: "TRIAD_FRAME_INVALID",
    });
    expect(await ask(encodeMessage({ kind: "discover" }))).toMatchObject({
      kind: "refused",
      code: "TRIAD_FRAME_INVALID",
    });
    expect(dropped).toEqual(["invalid", "invalid"]);
  });
});
