/** The list of all chats: the staff's search, a shorter retention, and data of the previous release. */
import { encodeLevelEntry, type TeamManifest } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import type { TaskListQuery } from "../../src/api/reads/api.ts";
import { TaskList } from "../../src/api/reads/task-list.ts";
import { RetentionWatch } from "../../src/leader/cluster-status/retention-watch.ts";
import { StateMachine } from "../../src/log/state-machine.ts";
import type { Clock } from "../../src/ports.ts";
import type { ChatRecord } from "../../src/rules/state/records/chat-records.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { waitsForTicks } from "../../src/rules/state/records/meta-record.ts";
import { Chats, DAY_MS } from "./chat-state.ts";
import { manifest, registerTeam, registerWorker, sha256 } from "./memory-state.ts";

const MONTH = { chats: { retentionMs: 30 * DAY_MS } };

function deploy(state: Chats, settings: Partial<TeamManifest>): void {
  const team = manifest(settings);
  state.apply([registerTeam(team), registerWorker("w1", `boot-${state.at}`, team)], ++state.at);
}

const listIds = (state: Chats): readonly string[] =>
  [...state.list(keys.chats).values()].map((chat) => (chat as ChatRecord).id).sort();

/** Chats that are 100 and 10 days old, and one that has been open for 100 days. */
function createOldChats(): Chats {
  const state = new Chats();
  state.begin("t0", "open");
  state.say("t1", "old");
  state.pass(90 * DAY_MS);
  state.say("t2", "young");
  state.pass(10 * DAY_MS);
  return state;
}

async function countExpiring(state: Chats): Promise<readonly [shown: number, warnings: number]> {
  let warnings = 0;
  const clock = { wallMs: () => state.at, monotonicMs: () => 0 } as Clock;
  const watch = new RetentionWatch({ state, clock, warn: () => warnings++ });
  await watch.pass();
  await watch.pass();
  return [watch.expiringChats?.chats ?? 0, warnings];
}

describe("a shorter retention", () => {
  it("announces what will go, and reaches each resting chat after a week", async () => {
    const state = createOldChats();
    deploy(state, MONTH);
    state.pass(6.9 * DAY_MS);
    expect([listIds(state), await countExpiring(state)]).toEqual([
      ["old", "open", "young"],
      [1, 1],
    ]);
    state.pass(0.2 * DAY_MS);
    expect([listIds(state), await countExpiring(state)]).toEqual([
      ["open", "young"],
      [0, 0],
    ]);
    state.pass(13 * DAY_MS);
    expect([listIds(state), state.task("t1"), state.task("t2")]).toEqual([
      ["open"],
      undefined,
      undefined,
    ]);
  });

  it("can be taken back, also for a chat whose own check falls into that week", async () => {
    const state = createOldChats();
    state.say("t3", "recent");
    state.pass(6 * DAY_MS);
    deploy(state, { chats: { retentionMs: 1_000 } });
    state.pass(6 * DAY_MS);
    deploy(state, {});
    expect(await countExpiring(state)).toEqual([0, 0]);
    state.pass(1_000 * DAY_MS);
    expect(listIds(state)).toHaveLength(4);
  });

  it("gives a second shortening its own week", () => {
    const state = createOldChats();
    deploy(state, MONTH);
    state.pass(6 * DAY_MS);
    deploy(state, { chats: { retentionMs: DAY_MS } });
    state.pass(6 * DAY_MS);
    expect(listIds(state)).toEqual(["open", "young"]);
    state.pass(2 * DAY_MS);
    expect(listIds(state)).toEqual(["open"]);
  });
});

it("a removal spares a chosen chat that is open, or was used since", () => {
  const state = createOldChats();
  const chats = listIds(state).map((id) => state.chat(id).key);
  state.run({ type: "RemoveChats", chats, space: "", usedBefore: state.at - 50 * DAY_MS });
  expect(listIds(state)).toEqual(["open", "young"]);
});

it("the list of tasks has each message of each chat once, and keeps to a space", async () => {
  const state = new Chats();
  for (const task of ["t1", "t2"]) state.say(task);
  await state.branch("u2", "t1");
  state.say("a1@acme", "other");
  state.pass(30 * DAY_MS);
  state.say("u3");
  const list = new TaskList(state, { open: { of: () => [] } } as never, async () => "", 2);
  const read = async (query: Partial<TaskListQuery>): Promise<readonly string[]> => {
    const { tasks, next } = await list.page({ limit: 1, ...query });
    return [
      ...tasks.map(({ task }) => task),
      ...(next === undefined ? [] : await read({ ...query, after: next })),
    ];
  };
  expect(await read({})).toEqual(["u3", "u2", "t2", "t1", "a1@acme"]);
  expect(await read({ q: "a1" })).toEqual(["a1@acme"]);
  expect(await read({ oldChats: "false" })).toEqual(["u3"]);
  expect(await read({ space: "acme" })).toEqual(["a1@acme"]);
  const after = `chats.${state.at}.${state.chat().key}.9.9.${state.at}`;
  expect(await read({ space: "acme", after })).toEqual(["a1@acme"]);
});

it("the chats of level 6 are listed in pieces while they are used, and none is removed", () => {
  // The frozen rules of level 6 keep chats only for a team that was stored with this value.
  const state = new Chats(undefined, { defaults: "0.7" }, 6);
  for (let n = 0; n < 300; n++) state.say(`t${n}`, `c${n}`);
  for (const [key, record] of new StateMachine(state, sha256).apply(encodeLevelEntry(7)).writes)
    if (record !== undefined) state.records.set(key, record);
  const countListed = (): number => state.list(keys.chatsBy("used", "")).size;
  expect([countListed(), waitsForTicks(state.meta())]).toEqual([256, true]);
  for (let n = 0; n < 30; n++) state.say(`again${n}`, `c${n}`);
  state.pass(1_000 * DAY_MS);
  expect([countListed(), listIds(state).length, waitsForTicks(state.meta())]).toEqual([
    300,
    300,
    false,
  ]);
});
