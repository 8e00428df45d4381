/**
 * No command for actors and timers makes `apply` throw, or gives two coordinators different states.
 * Most commands fit the current state, so that messages queue, fail, are undone and are deleted.
 */
import { type Assignment, type Command, checkCommand } from "@triad/protocol";
import { SeededRandom } from "@triad/testkit";
import { expect, it } from "vitest";
import type { ConversationRecord, TaskRecord } from "../../src/rules/state/records/records.ts";
import { withActors } from "./actor-state.ts";
import {
  finished,
  MemoryState,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

const HISTORIES = 40;
const COMMANDS = 120;
const DELETION_PASSES = 20;
const DAY_MS = 86_400_000;
const NAMES = [
  "a",
  "a",
  "a",
  "b",
  "b",
  "__proto__",
  "toString",
  "a/b",
  "a b",
  " ",
  "\u0000",
  "\ud800",
  "ü",
];
const TIMES = [0, 0, 1, 50, DAY_MS, Number.MAX_SAFE_INTEGER];

/** The actor "cart" has handlers, and "bob" has instructions. */
function createTeam(actors: readonly string[]): ReturnType<typeof withActors> {
  const team = withActors(...actors);
  const agents = team.agents.map((one) =>
    one.name === "bob" ? { ...one, instructed: "rounds" as const } : one,
  );
  return { ...team, agents };
}

const listTasks = (state: MemoryState): TaskRecord[] =>
  [...state.list("task/").values()] as TaskRecord[];

const listPicks = (state: MemoryState): Assignment[] =>
  listTasks(state).flatMap(({ id: waiting, step, to }) =>
    step?.members[0]?.state === "waiting"
      ? pick(state, waiting, step.n, step.members[0].agent ?? to ?? "alice", "w1")
      : [],
  );

function drawCommand(state: MemoryState, random: SeededRandom, id: string): unknown {
  const maybe = <Fields extends object>(fields: Fields, chance = 0.3): Partial<Fields> =>
    random.chance(chance) ? fields : {};
  const drawAddress = () => ({
    to: random.pick(["cart", "cart", "cart", "cart", "cart", "bob", "bob", "alice", "toString"]),
    key: random.pick(NAMES),
  });
  const drawTimer = () => {
    const set = { input: "{}", ...maybe({ at: random.pick(TIMES) }), inMs: random.pick(TIMES) };
    const repeating = { ...set, ...maybe({ everyMs: random.pick(TIMES) || 1 }) };
    return {
      name: random.pick(NAMES),
      ...maybe({ set: repeating }, 0.8),
      ...maybe({ source: "a" }),
    };
  };
  const drawList = <Item>(draw: () => Item): Item[] =>
    Array.from({ length: random.integer(0, 2) }, draw);

  const tasks = listTasks(state);
  const conversations = [...state.list("conv/").values()] as ConversationRecord[];
  const task = random.pick([id, ...tasks.map((one) => one.id)]);
  const conversation = random.pick([id, ...conversations.map((one) => one.id)]);
  const assign = listPicks(state);
  const running = tasks.filter(({ step }) => step?.members[0]?.state === "assigned");
  const { to, key } = drawAddress();
  const user = maybe({ user: random.pick(["ada", "bob"]) }, 0.5);
  if (assign.length > 0 && random.chance(0.6)) return { type: "Assign", assign };
  if (running.length === 0 || random.chance(0.4)) {
    const team = createTeam(random.pick([["cart"], ["cart"], []]));
    return random.pick<unknown>([
      openTask(id, { to, actorKey: key, ...user, ...maybe({ startAt: 2_000 }, 0.1) }),
      openTask(id, {
        to,
        actorKey: key,
        conversation,
        whenBusy: random.pick(["interrupt", "steer", "reject"]),
      }),
      openTask(id, { to: "alice", ...maybe({ conversation }), ...user }),
      { type: "StartTask", task, assign },
      { type: "EndTask", task, status: random.pick(["cancelled", "expired"]), assign },
      { type: "RetryTask", task, request: id, assign },
      { type: "ForgetConversation", conversation, ...user },
      { type: "Tick" },
      random.chance(0.2) ? registerTeam(team) : registerWorker("w1", "b1", team),
    ]);
  }

  const result = finished(state, random.pick(running).id);
  const step = { task: result.task, step: result.step, member: 0, fence: result.fence, assign };
  const messages = {
    sends: drawList(() => ({ id: random.pick([id, id, "same"]), ...drawAddress(), input: "{}" })),
    timers: drawList(drawTimer),
    ...maybe({ clearsTimers: true }, 0.1),
    ...maybe({ undo: "{}" }, 0.6),
  };
  const effect = {
    type: "EffectIntended",
    ...step,
    n: random.integer(1, 2),
    name: "call",
    inputDigest: "x",
  };
  const call = { task: id, conversation: id, input: "{}", to, actorKey: key, facts: {} };
  const commit = {
    ...result,
    messages,
    ...maybe({ facts: { "triad:state": random.pick([JSON.stringify({ id }), null]) } }),
    ...maybe({ summarizedTo: random.pick([0, 2, 5, Number.MAX_SAFE_INTEGER]) }),
    ...maybe({ next: { kind: "handoff", to: random.pick(["alice", "bob", "cart"]) } }),
  };
  const error = { code: "TRIAD_STEP_FAILED", message: "x" };
  return random.pick<unknown>([
    commit,
    commit,
    commit,
    { ...effect, onDoubt: "sameKey", call },
    { ...effect, onDoubt: "sameKey", call },
    { type: "StepWaits", ...step },
    { type: "StepFailed", ...step, cause: "threw", terminal: true, error, retryAt: 0 },
  ]);
}

/** Undefined if the codec rejects the command. */
function read(value: unknown): Command | undefined {
  try {
    return checkCommand(value);
  } catch (error) {
    expect(JSON.stringify(value), String(error)).toContain("\\ud800");
    return undefined;
  }
}

/** Ends all tasks, and deletes all conversations. Returns the records that are left. */
function deleteAll(state: MemoryState, at: number): readonly string[] {
  const team = createTeam(["cart"]);
  state.apply([registerTeam(team), registerWorker("w1", "b1", team)], at);
  for (let pass = 0; pass < DELETION_PASSES; pass++) {
    for (const { id } of listTasks(state).filter(({ phase }) => phase !== "ended")) {
      state.one({ type: "EndTask", task: id, status: "cancelled", assign: [] }, at);
      state.one({ type: "Assign", assign: listPicks(state) }, at);
      if (state.task(id)?.step?.members[0]?.state === "assigned")
        state.one(finished(state, id), at);
    }
    for (const { id } of [...state.list("conv/").values()] as ConversationRecord[])
      state.one({ type: "ForgetConversation", conversation: id }, at);
    state.one({ type: "Tick" }, at);
  }
  return [...state.records.keys()].filter((key) =>
    /^(?:task|conv|event|fact|was|actor|timer|due\/timer|forget)\//.test(key),
  );
}

it("applies each command in the same way everywhere, and can delete all that it has stored", () => {
  const outcomes = new Map<string, number>();
  for (let seed = 0; seed < HISTORIES; seed++) {
    const random = new SeededRandom(seed);
    const [state, reloaded] = [new MemoryState(), new MemoryState()];
    const team = createTeam(["cart"]);
    let at = 1_000;
    const apply = (command: Command): void => {
      const where = `seed ${seed}: ${JSON.stringify(command)}`;
      const result = state.one(command, at);
      reloaded.one(command, at);
      for (const [key, record] of reloaded.records)
        reloaded.records.set(key, reverseFields(record));
      expect(reloaded.stateHash, where).toBe(state.stateHash);
      const key = `${command.type} ${result.outcome}`;
      outcomes.set(key, (outcomes.get(key) ?? 0) + 1);
    };
    for (const command of [registerTeam(team), registerWorker("w1", "b1", team)]) apply(command);
    for (let n = 0; n < COMMANDS; n++) {
      at += random.chance(0.02) ? 8 * DAY_MS : random.integer(0, 40);
      const command = read(drawCommand(state, random, `t${n}`));
      if (command !== undefined) apply(command);
      const open = listTasks(state).filter(({ phase }) => phase !== "ended");
      expect(state.meta().running, `seed ${seed}`).toBe(open.length);
    }
    const left = deleteAll(state, at);
    // An undo that has failed waits for a person, and nothing can end its task.
    const asks = listTasks(state).some(({ undoing, status }) => undoing && status === "waiting");
    if (!asks) expect(left, `seed ${seed}`).toEqual([]);
  }
  for (const type of [
    "OpenTask",
    "StepFinished",
    "EffectIntended",
    "RetryTask",
    "ForgetConversation",
  ])
    expect(outcomes.get(`${type} ok`) ?? 0, type).toBeGreaterThan(5);
});

/** A record from the disk is another object, and may have its fields in another order. */
function reverseFields<Fields extends object>(record: Fields): Fields {
  return Object.fromEntries(Object.entries(structuredClone(record)).reverse()) as Fields;
}
