/** The upgrade of a team that 1.1.0 has stored without `defaults`, and so with the rules of 0.5.0. */
import {
  type Command,
  encodeLevelEntry,
  FEATURE_LEVEL,
  spaceOf,
  type TeamManifest,
} from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { TeamWait } from "../../src/leader/duties/team-wait.ts";
import { StateMachine } from "../../src/log/state-machine.ts";
import type { Clock } from "../../src/ports.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { hashManifest } from "../../src/rules/state/team/registry.ts";
import { Chats, DAY_MS } from "./chat-state.ts";
import {
  fenceOf,
  MemoryState,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
  sha256,
} from "./memory-state.ts";

const TEN_DAYS = { retentionMs: 10 * DAY_MS };
const WITHOUT_LINE: object = { defaults: undefined };

class OldChats extends Chats {
  constructor(chats?: typeof TEN_DAYS) {
    super(chats, WITHOUT_LINE, 10);
  }

  /** Opens a task that waits for its user. */
  ask(task: string): void {
    this.begin(task);
    this.run({
      type: "EffectIntended",
      ...{ task, step: 1, member: 0, fence: fenceOf(this, task), n: 1 },
      name: "ask",
      inputDigest: "x",
      onDoubt: "ask",
      question: "Pay 40 euros?",
      answer: { inChat: true },
    });
  }

  deploy(fields: Partial<TeamManifest>): void {
    const team = manifest(fields);
    this.apply([registerTeam(team), registerWorker("w2", "b2", team)], ++this.at);
    expect(this.team()).toMatchObject({ digest: hashManifest(team, sha256) });
  }

  raise(): void {
    this.keep(new StateMachine(this, sha256).apply(encodeLevelEntry(11)).writes);
  }
}

describe("a wait for the user that is older than the retention", () => {
  function wait(): OldChats {
    const state = new OldChats(TEN_DAYS);
    state.ask("t1");
    state.pass(100 * DAY_MS);
    expect(state.task("t1")?.status).toBe("waiting");
    // The chat is due again when the upgrade comes.
    state.at += 50 * DAY_MS;
    return state;
  }

  function expectWholeRetention(state: OldChats): void {
    state.pass(1);
    state.pass(9 * DAY_MS);
    expect(state.task("t1")?.status).toBe("waiting");
    state.pass(2 * DAY_MS);
    expect(state.task("t1")).toBeUndefined();
  }

  it("gets a whole retention from the upgrade on", () => {
    const state = wait();
    state.raise();
    expectWholeRetention(state);
  });

  it("gets it too if the leader holds log time still at first", () => {
    const state = wait();
    state.raise();
    state.apply([{ type: "Tick" }], state.meta().at);
    expectWholeRetention(state);
  });

  it("does not expire while the level is held, although new workers have registered the team", () => {
    const state = new OldChats(TEN_DAYS);
    state.ask("t1");
    state.deploy({ chats: TEN_DAYS, defaults: "1.1" });
    const clock = { monotonicMs: () => state.at, wallMs: () => state.at } as Clock;
    const send = (command: Command): unknown =>
      state.apply([command], leader.holdsLogTime() ? state.meta().at : state.at);
    const leader = new TeamWait({ state, clock, send, warn: () => undefined });
    leader.noteWorker();
    for (let day = 0; day < 30; day++) {
      state.at += DAY_MS;
      leader.pass();
      send({ type: "Tick" });
    }
    expect([state.task("t1")?.status, state.meta().at]).toEqual(["waiting", state.at]);

    state.raise();
    state.at += 2_000;
    leader.pass();
    expect(state.meta().awaitsTeamUntil).toBeUndefined();
    expectWholeRetention(state);
  });
});

it("a chat that would have ended with the cluster's retention is kept", () => {
  const state = new OldChats();
  state.say("t1");
  state.raise();
  state.pass(1_000 * DAY_MS);
  expect(state.task("t1")?.status).toBe("completed");
});

it("the team's retention reaches idle chats after a week", () => {
  const state = new OldChats({ retentionMs: 1_000 * DAY_MS });
  state.say("t1");
  state.deploy({ chats: { retentionMs: DAY_MS }, ...WITHOUT_LINE });
  state.pass(100 * DAY_MS);
  state.raise();
  state.pass(1);
  state.pass(6 * DAY_MS);
  expect(state.chat().record()).toBeDefined();
  state.pass(2 * DAY_MS);
  expect(state.chat().record()).toBeUndefined();
});

it("the records of the team and its versions lose the fields that no rule reads", () => {
  const state = new OldChats();
  state.deploy({ defaults: "0.7" });
  state.say("t1");
  const listFields = (): readonly string[] => {
    const records = JSON.stringify([...state.records.values()]);
    return ["defaults", "idf", "prototypes"].filter((name) => records.includes(`"${name}":`));
  };
  expect([listFields().length, state.agent("alice")]).toMatchObject([3, { attempts: [{}] }]);
  state.raise();
  expect(listFields()).toEqual([]);
  expect(state.agent("alice")).not.toHaveProperty("attempts");
});

it("the tasks that are open at the upgrade get their index, and leave it when they end", () => {
  const state = new OldChats();
  state.ask("t1");
  state.run(openTask("t2@acme"));
  const tasks = ["t1", "t2@acme"];
  const listIndex = () => [...state.records.keys()].filter((key) => key.startsWith("opened/"));
  state.raise();
  expect(listIndex().sort()).toEqual(
    tasks.map((id) => keys.spaceOpen(spaceOf(id), state.task(id)?.openedAt ?? 0, id)),
  );
  for (const task of tasks) state.run({ type: "EndTask", task, status: "cancelled", assign: [] });
  expect(listIndex()).toEqual([]);
});

it("the key of a task that has ended before the upgrade lasts as long as that task", () => {
  const state = new OldChats();
  state.run(openTask("t", { key: "k" }));
  state.run({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  state.raise();
  state.pass(2 * DAY_MS);
  expect(state.tx.idempotency("k")?.task).toBe("t");
  state.pass(6 * DAY_MS);
  expect(state.tx.idempotency("k")).toBeUndefined();
});

it("a new cluster gets only its level", () => {
  const machine = new StateMachine(new MemoryState(0), sha256);
  expect([...machine.apply(encodeLevelEntry(FEATURE_LEVEL)).writes.keys()]).toEqual([keys.level]);
});
