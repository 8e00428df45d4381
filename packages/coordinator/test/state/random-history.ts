/**
 * Random histories of the state, and what must hold after every command. Uses node:assert, so that
 * both vitest and the mutant runner can run them.
 */
import assert from "node:assert/strict";
import type {
  BodyRef,
  Command,
  Facts,
  FactsDelta,
  Json,
  Strategy,
  TranscriptEvent,
} from "@triad/protocol";
import fc from "fast-check";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import { readShare } from "../../src/rules/state/accounts/shares.ts";
import { readFacts } from "../../src/rules/state/conversations/facts.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type {
  ChunkRecord,
  ConversationRecord,
  PartialRecord,
  TaskRecord,
} from "../../src/rules/state/records/records.ts";
import { rules } from "../../src/rules/state/rules.ts";
import { verifyChain } from "../../src/rules/transcript/transcript.ts";
import {
  MemoryState,
  openTask,
  pick,
  registerTeam,
  registerWorker,
  sha256,
} from "./memory-state.ts";

const TASKS = ["t1", "t2", "t3", "t4", "t5"];
const WORKERS = ["w1", "w2"];

export type Move = {
  readonly kind: string;
  readonly a: number;
  readonly b: number;
  readonly c: number;
};
export const move: fc.Arbitrary<Move> = fc.record({
  kind: fc.constantFrom(
    "open",
    "open",
    "assign",
    "assign",
    "finish",
    "finish",
    "finish",
    "fail",
    "lost",
    "register",
    "gone",
    "end",
    "stale",
    "tick",
    "feedback",
  ),
  a: fc.nat(99),
  b: fc.nat(99),
  c: fc.nat(99),
});

const at = <T>(list: readonly T[], n: number): T => list[n % list.length] as T;

/** A stored output. The few existing ones share chunks, and one contains a chunk twice. */
export function storedOutput(n: number): BodyRef {
  const chunks = [
    ["c1", "c2"],
    ["c2", "c3"],
    ["c1", "c1", "c4"],
  ][n % 3] as string[];
  return { ref: `ref-${n % 3}`, bytes: chunks.length, chunks, head: `head ${n % 3}` };
}

/**
 * Each record with a stored text counts once for each of its chunks. Chunks without references have
 * no record.
 */
function checkChunks(state: MemoryState): void {
  const tasks = [...state.list("task/").values()] as TaskRecord[];
  const steps = tasks.flatMap(({ id, steps: count }) =>
    Array.from({ length: count }, (_, i) => state.step(id, i + 1) ?? assert.fail("no step")),
  );
  const texts = [
    ...steps.flatMap((step) => [step.output, ...(step.members ?? []).map((m) => m.output)]),
    ...([...state.list("partial/").values()] as PartialRecord[]).map(({ output }) => output),
    ...([...state.list("event/").values()] as TranscriptEvent[]).map(({ body }) => body),
  ];
  const uses = new Map<string, number>();
  for (const text of texts) {
    if (typeof text !== "object" || text === null) continue;
    for (const chunk of new Set(text.chunks))
      uses.set(keys.chunk(chunk), (uses.get(keys.chunk(chunk)) ?? 0) + 1);
  }
  const counted = new Map(
    ([...state.list(keys.chunks)] as [string, ChunkRecord][]).map(([key, record]) => [
      key,
      record.uses,
    ]),
  );
  assert.deepEqual(counted, new Map([...uses].sort()));
}

/** A judge's choice. Sometimes this member gave no answer. */
const CHOICE = JSON.stringify({ answer: "v1", why: "shortest" });

/** A command that a real cluster might log in this state, valid or not. */
export function commandOf(state: MemoryState, { kind, a, b, c }: Move): Command {
  const task = at(TASKS, a);
  const worker = at(WORKERS, b);
  const record = state.tx.task(task);
  const step = record?.step?.n ?? 1;
  const member = record?.step?.members[c % (record.step.members.length || 1)];
  const common = {
    task,
    step,
    member: member?.member ?? 0,
    fence: kind === "stale" ? c : (member?.fence ?? c),
  };
  const agent = member?.agent ?? at(["alice", "bob"], c);
  const picks = [
    pick(state, task, step, agent, worker, { member: common.member }),
    pick(state, task, step + 1, at(["alice", "bob"], b), worker),
  ];
  switch (kind) {
    case "open": {
      const ensemble = c % 4 === 0;
      const how =
        c % 8 === 0
          ? { aggregate: "weighted" }
          : { aggregate: b % 2 === 0 ? "judge" : "merge", by: { to: "alice" } };
      return openTask(task, {
        conversation: `c${b % 2}`,
        ...(c % 3 === 0 ? { key: `k${a % 3}` } : {}),
        facts: { [`f${c % 5}`]: c },
        ...(ensemble
          ? {
              requires: { vote: 1 },
              strategy: { kind: "ensemble", agents: 3, quorum: 2, ...how } as Strategy,
            }
          : {}),
        assign: ensemble
          ? ["v1", "v2", "v3"].map((name, i) =>
              pick(state, task, 1, name, worker, { member: i, voteWeight: 1000 + i }),
            )
          : picks,
      });
    }
    case "assign":
      return { type: "Assign", assign: picks };
    case "finish":
    case "stale":
      return {
        type: "StepFinished",
        ...common,
        output: record?.step?.joins === true ? CHOICE : b % 2 === 0 ? storedOutput(c) : `o${c % 2}`,
        facts: { [`f${b % 5}`]: c % 7 === 0 ? null : c },
        evidence: { vector: new Uint8Array(256).fill(c), scale: 0.1 },
        usage: { tokensIn: 1, tokensOut: 1, costUsd: 0.001 },
        serviceMs: c,
        next:
          c % 3 === 0
            ? { kind: "finish" }
            : { kind: "handoff", to: at(["alice", "bob", "nobody"], c) },
        assign: picks,
      };
    case "fail":
      return {
        type: "StepFailed",
        ...common,
        cause: "threw",
        terminal: c % 5 === 0,
        error: { code: "TRIAD_STEP_FAILED", message: "x" },
        retryAt: 0,
        assign: picks,
      };
    case "lost":
      return { type: "StepLost", ...common, alone: c % 2 === 0, assign: picks };
    case "register":
      return registerWorker(worker, `boot-${c % 3}`);
    case "gone":
      return {
        type: "WorkerLost",
        worker,
        token: state.tx.worker(worker)?.token ?? 0,
        reason: "silent",
      };
    case "end":
      return {
        type: "EndTask",
        task,
        status: at(["cancelled", "expired"] as const, c),
        assign: picks,
      };
    case "feedback":
      return { type: "Feedback", task, quality: (c % 11) / 10, request: `r${b}` };
    default:
      return { type: "Tick" };
  }
}

const valuesOf = (facts: Facts): FactsDelta =>
  Object.fromEntries(Object.entries(facts).map(([name, { value }]) => [name, value]));

/**
 * The facts that a worker derives from the events it receives. They must equal the facts of the
 * state, because later dispatches do not repeat them (dispatcher.ts).
 */
function foldOf(events: readonly TranscriptEvent[]): FactsDelta {
  const facts: Record<string, Json> = {};
  for (const [name, value] of events.flatMap((event) => Object.entries(event.facts))) {
    if (value === null) delete facts[name];
    else facts[name] = value;
  }
  return facts;
}

function checkShare(state: MemoryState, open: readonly TaskRecord[]): void {
  const resting = open.filter(({ rests }) => rests !== undefined);
  const bytes = open.reduce(
    (sum, { id, rests }) => sum + (rests === undefined ? (state.input(id)?.bytes ?? 0) : 0),
    0,
  );
  const forPeople = resting.filter(
    ({ rests, parent }) => rests?.isForPerson === true && parent === undefined,
  ).length;
  assert.deepEqual(readShare(state, ""), {
    open: open.length,
    resting: resting.length,
    bytes,
    forPeople,
    scorings: 0,
  });
  assert.deepEqual([state.meta().resting ?? 0, state.meta().openBytes], [resting.length, bytes]);
  for (const { step } of resting)
    assert.ok(
      step?.members.every(({ state: is }) => is !== "assigned" && is !== "waiting") ?? true,
    );
}

export function check(state: MemoryState): void {
  checkChunks(state);
  const open = [...state.list("task/").values()].filter(
    (task) => (task as TaskRecord).phase !== "ended",
  ) as TaskRecord[];
  assert.equal(state.tx.meta().running, open.length);
  assert.deepEqual(
    [...state.list(keys.opens).keys(), ...state.list(keys.rests).keys()].sort(),
    open.map(({ id, rests }) => (rests === undefined ? keys.open(id) : keys.rest(id))).sort(),
  );
  if (state.level() >= 3) checkShare(state, open);
  const fences = open.flatMap((task) =>
    (task.step?.members ?? []).filter((m) => m.state === "assigned").map((m) => m.fence),
  );
  assert.equal(new Set(fences).size, fences.length);
  for (const conversation of state.list("conv/").values() as Iterable<ConversationRecord>) {
    const events = [...state.list(keys.events(conversation.id)).values()] as TranscriptEvent[];
    assert.deepEqual(verifyChain(events, conversation.root, sha256), { verified: true });
    assert.deepEqual(valuesOf(readFacts(state.tx, conversation.id)), foldOf(events));
    const running = open
      .filter((task) => task.conversation === conversation.id && task.phase === "open")
      .map((task) => task.id);
    assert.deepEqual(running, conversation.busy === null ? [] : [conversation.busy]);
    const queued = open
      .filter((task) => task.conversation === conversation.id && task.phase === "queued")
      .map((task) => task.id);
    assert.deepEqual([...conversation.queue].sort(), queued.sort());
  }
  for (const worker of state.tx.workers()) {
    for (const task of open) {
      for (const member of task.step?.members ?? []) {
        // No assignment may exist under a void token.
        if (member.state === "assigned" && member.worker === worker.id)
          assert.deepEqual(
            [member.workerToken, worker.state],
            [worker.token, worker.state === "down" ? "up" : worker.state],
          );
      }
    }
  }
}

/** For a step report: whether its fence holds the step. Undefined for other commands. */
function ownerBefore(state: MemoryState, command: Command): boolean | undefined {
  if (
    command.type !== "StepFinished" &&
    command.type !== "StepFailed" &&
    command.type !== "StepLost"
  )
    return undefined;
  const step = state.tx.task(command.task)?.step;
  const member = step?.n === command.step ? step.members[command.member] : undefined;
  return member?.state === "assigned" && member.fence === command.fence;
}

export function play(moves: readonly Move[]): {
  readonly log: readonly Command[];
  readonly state: MemoryState;
} {
  const state = new MemoryState();
  const log: Command[] = [registerTeam(), registerWorker("w1", "b1"), registerWorker("w2", "b2")];
  const index = LiveIndex.of(state);
  for (const command of log) index.note(state.apply([command], 1_000).writes);
  for (const [i, next] of moves.entries()) {
    const command = commandOf(state, next);
    log.push(command);
    const owner = ownerBefore(state, command);
    // The leader gets its picks from the router, and a follower from the command.
    const picks = ("assign" in command && command.assign) || [];
    const unrouted =
      "assign" in command && command.type !== "Assign" ? { ...command, assign: [] } : command;
    const planned = rules.planCommand(state, unrouted, 1_000 + i, sha256, () => picks);
    const { results, writes, events } = state.apply([command], 1_000 + i);
    assert.deepEqual(
      [planned.result, planned.events, [...planned.writes]],
      [results[0], events, [...writes]],
    );
    index.note(writes);
    // Only the holder of the step's fence may change it, and a repeated command changes nothing.
    if (owner !== undefined)
      assert.equal(
        results[0]?.outcome === "ok",
        owner,
        `${command.type}: ${JSON.stringify(results[0])}`,
      );
    check(state);
    const fresh = LiveIndex.of(state);
    for (const worker of WORKERS)
      assert.deepEqual(
        [...index.getAssignedSteps(worker)].sort(),
        [...fresh.getAssignedSteps(worker)].sort(),
      );
    assert.deepEqual(new Set(index.open.of("")), new Set(fresh.open.of("")));
    assert.deepEqual([...index.waiting()].sort(), [...fresh.waiting()].sort());
  }
  return { log, state };
}

const DAY_MS = 24 * 3_600_000;

/**
 * Plays a random history, then ends every task and lets retention remove everything. No chunk
 * record may remain.
 */
export function playToTheEnd(moves: readonly Move[]): void {
  const { state } = play(moves);
  // The ends are a day apart, so that retention removes one task while others still refer to the
  // same chunks.
  for (const [i, task] of ([...state.list("task/").values()] as TaskRecord[]).entries()) {
    state.one(
      { type: "EndTask", task: task.id, status: "cancelled", assign: [] },
      (i + 1) * DAY_MS,
    );
  }
  for (let day = TASKS.length + 1; day < TASKS.length + 10; day++) {
    state.one({ type: "Tick" }, day * DAY_MS);
    check(state);
  }
  assert.deepEqual(
    [...state.list("task/"), ...state.list("conv/"), ...state.list(keys.chunks)],
    [],
  );
}
