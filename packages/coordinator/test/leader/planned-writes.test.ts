/** The leader applies a command once, before it is committed. Its followers must agree all the same. */
import type { Command, CommandResult, EffectIntended } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ProposalError } from "../../src/leader/commit/proposal-queue.ts";
import { fenceOf, openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { commandOf, move } from "../state/random-history.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

const seed = Number(process.env["SEED"] ?? 1);

function startLeader(): SingleCoordinator {
  const leader = new SingleCoordinator();
  leader.lead();
  leader.release();
  for (const command of [registerTeam(), registerWorker("w1", "b1"), registerWorker("w2", "b2")])
    void leader.replica.propose(command);
  leader.release();
  return leader;
}

/** Plans the command and appends its entry. `reply` is undefined until the sender is answered. */
function send(leader: SingleCoordinator, command: Command): { reply?: CommandResult | string } {
  const sent: { reply?: CommandResult | string } = {};
  leader.replica.propose(command).then(
    (result) => Object.assign(sent, { reply: result }),
    (error: unknown) => {
      if (!(error instanceof ProposalError)) throw error;
      sent.reply = error.reason;
    },
  );
  leader.clock.turn();
  return sent;
}

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function expectFollowerToAgree(leader: SingleCoordinator): void {
  const follower = new SingleCoordinator();
  follower.replica.onCommitted(leader.log);
  expect(leader.state.records).toEqual(follower.state.records);
  // A checkpoint's hash also depends on the order of the writes.
  expect([...leader.state.changed.keys()]).toEqual([...follower.state.changed.keys()]);
  expect(leader.state.checkpoint).toEqual(follower.state.checkpoint);
}

describe("a leader", () => {
  it("has its followers' state, whichever entries are rejected, overwritten or committed late", () => {
    const incident = fc.oneof(
      { weight: 6, arbitrary: fc.constantFrom("none", "append", "commit") },
      { weight: 1, arbitrary: fc.constantFrom("reject", "overwrite", "depose", "wait") },
    );
    let appended = 0;
    const history = fc.array(fc.tuple(move, incident), { minLength: 40, maxLength: 120 });
    const play = fc.property(history, (moves) => {
      const leader = startLeader();
      for (const [next, then] of moves) {
        leader.replica.propose(commandOf(leader.state, next)).catch((error: unknown) => {
          if (!(error instanceof ProposalError)) throw error;
        });
        leader.refuseNext = then === "reject";
        if (then !== "none") leader.clock.turn();
        if (then === "commit") leader.releaseOne();
        if (then === "wait") leader.clock.advance(700);
        if (then === "overwrite" || then === "depose") {
          leader.stepDown();
          // The next leader commits the deposed one's entries, or replaces them.
          if (then === "overwrite") leader.overwrite();
          leader.lead();
          leader.release();
        }
      }
      leader.refuseNext = false;
      leader.release();
      appended += leader.log.length;
      expectFollowerToAgree(leader);
    });
    fc.assert(play, { seed, numRuns: 40 });
    expect(appended).toBeGreaterThan(40 * 15);
  });

  it("stores half a character as its followers read it", () => {
    const leader = startLeader();
    for (const length of [1, 100, 1_000])
      send(leader, openTask(`t${length}`, { input: `${"a".repeat(length)}\ud83d` }));
    leader.release();
    expect(leader.state.tx.input("t1")).toBeDefined();
    expectFollowerToAgree(leader);
  });

  it("rejects an invalid command, and appends nothing", async () => {
    const leader = startLeader();
    const sent = send(leader, { type: "EffectDone", task: 7 } as never);
    await settle();
    expect([sent.reply, leader.inFlight]).toMatchObject([{ code: "TRIAD_BAD_REQUEST" }, 0]);
  });

  it("calls a repetition a duplicate only when the first command is committed", async () => {
    const leader = startLeader();
    send(leader, openTask("t"));
    const again = send(leader, openTask("t"));
    await settle();
    expect([again.reply, leader.inFlight]).toEqual([undefined, 1]);
    leader.release();
    await settle();
    expect(again.reply).toMatchObject({ outcome: "duplicate" });
  });

  it("tells nobody of a command whose entry is lost", async () => {
    const leader = startLeader();
    const replies = [send(leader, openTask("t")), send(leader, openTask("t"))];
    leader.stepDown();
    leader.overwrite();
    await settle();
    expect(replies).toEqual([{ reply: "lost" }, { reply: "lost" }]);
    expect(leader.state.tx.task("t")).toBeUndefined();
  });

  it("forgets a command that the log has rejected", async () => {
    const leader = startLeader();
    leader.refuseNext = true;
    const replies = [send(leader, openTask("t")), send(leader, openTask("t"))];
    leader.release();
    await settle();
    expect(replies).toMatchObject([{ reply: "busy" }, { reply: { outcome: "ok" } }]);
    expectFollowerToAgree(leader);
  });

  it("plans nothing on top of an entry that it has not applied", async () => {
    const leader = startLeader();
    leader.replica.raiseLevel(leader.replica.level);
    const sent = send(leader, openTask("t"));
    expect(leader.inFlight).toBe(1);
    leader.release();
    await settle();
    expect(sent.reply).toMatchObject({ outcome: "ok" });
  });

  it("does not open a task again whose deletion is on its way", async () => {
    const leader = startLeader();
    const error = { code: "TRIAD_CANCELLED", message: "cancelled" };
    send(leader, openTask("t", { conversation: "c" }));
    send(leader, { type: "EndTask", task: "t", status: "cancelled", error, assign: [] });
    leader.release();
    send(leader, { type: "ForgetConversation", conversation: "c" });
    const again = send(leader, openTask("t", { conversation: "c" }));
    leader.release();
    await settle();
    expect(again.reply).toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
  });
});

describe("an intent that carries the previous result", () => {
  function startCall(): { leader: SingleCoordinator; joined: EffectIntended } {
    const leader = startLeader();
    send(leader, openTask("t"));
    leader.release();
    const run = { task: "t", step: 1, member: 0, fence: fenceOf(leader.state, "t") };
    const call = { type: "EffectIntended", ...run, name: "pay", onDoubt: "sameKey" } as const;
    send(leader, { ...call, n: 1, inputDigest: "a" });
    return { leader, joined: { ...call, n: 2, inputDigest: "b", done: [1, "7", 2, 1, 5, null] } };
  }
  const readStates = ({ state }: SingleCoordinator): readonly string[] =>
    state.tx.effects("t", 1, 0).map((effect) => effect.state);

  it("records both, and may be repeated", async () => {
    const { leader, joined } = startCall();
    const replies = [send(leader, joined), send(leader, joined)];
    leader.release();
    await settle();
    expect(replies).toMatchObject([
      { reply: { outcome: "ok", effect: { parked: false } } },
      { reply: { outcome: "duplicate", effect: { parked: false }, isDoneRecorded: true } },
    ]);
    expect(readStates(leader)).toEqual(["done", "intended"]);
    expectFollowerToAgree(leader);
  });

  it("records the result although the intent is rejected", async () => {
    const { leader, joined } = startCall();
    const sent = send(leader, { ...joined, n: 10_001 });
    leader.release();
    await settle();
    expect(sent.reply).toMatchObject({ code: "TRIAD_EFFECTS_TOO_MANY", isDoneRecorded: true });
    expect(readStates(leader)).toEqual(["done"]);
  });

  it("does not allow the call if the result is rejected", async () => {
    const { leader, joined } = startCall();
    const sent = send(leader, { ...joined, done: [9, "7", 2, 1, 5, null] });
    leader.release();
    await settle();
    expect(sent.reply).toMatchObject({ code: "TRIAD_EFFECT_MISMATCH" });
    expect(sent.reply).not.toHaveProperty("isDoneRecorded");
    expect(readStates(leader)).toEqual(["intended"]);
  });
});
