/**
 * The log alone decides when a checkpoint is taken. Coordinators that restarted at different times
 * have theirs at the same entries, with the same hash.
 */
import { type Command, limits } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { encodeCommands } from "../../../protocol/test/unchecked-entry.ts";
import { getRules } from "../../src/log/state-machine.ts";
import type { Entry } from "../../src/raft/types.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  Checkpoints,
  computeStateHash,
  isCheckpointDue,
} from "../../src/rules/state/store/checkpoint.ts";
import { finished, openTask, registerTeam, registerWorker, sha256 } from "../state/memory-state.ts";
import { move, play } from "../state/random-history.ts";
import { SingleCoordinator, TestState } from "../support/single-coordinator.ts";

/** A log of a random history, with several commands per entry and varying time in between. */
const log = fc
  .tuple(
    fc.array(move, { minLength: 5, maxLength: 60 }),
    fc.infiniteStream(fc.tuple(fc.integer({ min: 0, max: 5 }), fc.nat(700))),
  )
  .map(([moves, cuts]): readonly Entry[] => {
    // The log would not accept this history's references to stored outputs.
    const commands = play(moves).log.map((each) =>
      each.type === "StepFinished" ? { ...each, output: "done" } : each,
    );
    const entries: Entry[] = [];
    let at = 1_000;
    for (let start = 0; start < commands.length; ) {
      const [size, ms] = cuts.next().value as [number, number];
      at += ms;
      const data =
        size === 0 ? new Uint8Array(0) : encodeCommands(at, commands.slice(start, start + size));
      entries.push({ index: entries.length + 1, term: 1, type: "EntryNormal", data });
      start += size;
    }
    return entries;
  });

/** The checkpoints by entry, and the state hash that the coordinator reports after each entry. */
function follow(
  entries: readonly Entry[],
  restartsAt: ReadonlySet<number>,
): { readonly checkpoints: object; readonly said: object } {
  let one = new SingleCoordinator();
  const checkpoints = new Map<number, string>();
  const said = new Map<number, string>();
  const apply = (entry: Entry): void => {
    one.replica.onCommitted([entry]);
    for (const [index, hash] of one.replica.checkpoints) checkpoints.set(index, hash);
    said.set(entry.index, computeStateHash(one.state.checkpoint, one.state.applied, sha256));
  };
  for (const entry of entries) {
    apply(entry);
    if (!restartsAt.has(entry.index)) continue;
    one = new SingleCoordinator(one.state.reopened());
    for (const again of entries.slice(one.state.applied.index, entry.index)) apply(again);
  }
  return { checkpoints, said };
}

describe("a checkpoint", () => {
  it("is at the same entries with the same hash, whenever a coordinator was restarted", () => {
    fc.assert(
      fc.property(log, fc.array(fc.integer({ min: 1, max: 40 })), (entries, restarts) => {
        const steady = follow(entries, new Set());
        expect(follow(entries, new Set(restarts))).toEqual(steady);
      }),
      { numRuns: 100 },
    );
  });

  it("is the same at the leader and at a follower", async () => {
    const leader = new SingleCoordinator();
    leader.lead();
    leader.release();
    const propose = async (command: Command): Promise<void> => {
      const done = leader.replica.propose(command);
      leader.release();
      await done;
    };
    for (const command of [registerTeam(), registerWorker("w1", "b1"), registerWorker("w2", "b2")])
      await propose(command);
    for (let n = 0; n < 40; n++) {
      const task = `t${n}`;
      await propose(
        openTask(task, {
          observations: [],
          facts: { n, deep: { list: [n, -0, 0.1, null] } },
          embedding: new Uint8Array(1024).fill(n),
        }),
      );
      leader.clock.advance(40);
      if (leader.state.tx.task(task)?.step?.members[0]?.state !== "assigned") continue;
      const next =
        n % 3 === 0
          ? { kind: "finish" as const }
          : { kind: "handoff" as const, requires: { [n % 2 === 0 ? "a" : "b"]: 1 } };
      const evidence = { vector: new Uint8Array(256).fill(n), scale: 0.3 };
      await propose(
        finished(leader.state, task, {
          next,
          evidence,
          facts: { [`f${n % 7}`]: n % 5 === 0 ? null : n },
        }),
      );
    }
    const follower = new SingleCoordinator();
    follower.replica.onCommitted(
      leader.log.map((entry) => ({ ...entry, data: entry.data.slice() })),
    );
    expect(leader.state.tx.meta().seq).toBeGreaterThan(40);
    expect(leader.state.checkpoint.index).toBeGreaterThan(10);
    expect([...follower.replica.checkpoints]).toEqual([...leader.replica.checkpoints]);
    expect(new Map([...follower.state.records].sort())).toEqual(
      new Map([...leader.state.records].sort()),
    );
  });

  it("is due after a number of commands or records, or an amount of log time, but never without commands", () => {
    const almost = {
      commands: limits.CHECKPOINT_COMMANDS - 1,
      ms: limits.CHECKPOINT_MS - 1,
      records: limits.CHECKPOINT_RECORDS - 1,
    };
    expect(isCheckpointDue({ commands: 0, ms: 10 * limits.CHECKPOINT_MS, records: 0 })).toBe(false);
    expect(isCheckpointDue(almost)).toBe(false);
    for (const [name, value] of Object.entries(almost))
      expect(isCheckpointDue({ ...almost, [name]: value + 1 }), name).toBe(true);
  });

  it("is due after fewer records while a long task is removed", () => {
    const state = new TestState();
    const checkpoints = new Checkpoints(state, sha256);
    for (let n = 0; n < limits.CHECKPOINT_RECORDS_REMOVING; n++)
      state.changed.set(keys.task(`t-${n}`), undefined);
    expect(checkpoints.applied(1)).toBeUndefined();
    state.records.set(keys.meta, { ...state.meta(), isRemoving: true });
    expect(checkpoints.applied(1)).toBeDefined();
  });

  it("is due below level 4 without regard to records", () => {
    const since = { commands: 1, ms: 0, records: limits.CHECKPOINT_RECORDS, isRemoving: true };
    for (const level of [0, 1, 2, 3]) expect(getRules(level).isCheckpointDue(since)).toBe(false);
  });

  it("is triggered by a single entry from the leader if no other command comes", async () => {
    const one = new SingleCoordinator();
    one.lead();
    one.release();
    const { index } = one.state.applied;
    // This one is applied immediately, because log time started at 0. The following ones wait.
    for (const _ of [1, 2]) {
      const done = one.replica.propose({ type: "SetConfig", retentionMs: 60_000 });
      one.release();
      await done;
    }
    expect([one.state.checkpoint.index, one.state.applied.index]).toEqual([index + 1, index + 2]);
    one.clock.advance(2 * limits.CHECKPOINT_MS);
    one.release();
    expect([one.state.checkpoint.index, one.state.applied.index]).toEqual([index + 3, index + 3]);
    one.clock.advance(10 * limits.CHECKPOINT_MS);
    one.release();
    expect(one.state.applied.index).toBe(index + 3);
  });
});
