/** The lists and the limit of each person, and that nothing of them is left behind. */
import { type Command, limits, type OpenTask } from "@triad/protocol";
import { expect, it } from "vitest";
import { conversationsOf } from "../../src/api/views/user-view.ts";
import { ownsFile } from "../../src/rules/state/accounts/owners.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { ObservedState } from "../api/observed-state.ts";
import {
  finished,
  manifest,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

const AT = 2_000;
const WEEK = limits.RETENTION_MS_DEFAULT;
const FILE = { id: "a".repeat(64), name: "a.txt", type: "text/plain", bytes: 1 };
const byUser = { tasksPerMinute: 2 };

function ready(hasMemory = false): ObservedState {
  const state = new ObservedState();
  const team = manifest(hasMemory ? { userRetentionMs: 10 * WEEK } : {});
  state.apply([registerTeam(team), registerWorker("w1", "b1", team)], AT);
  return state;
}

function run(
  state: ObservedState,
  task: string,
  more: Partial<OpenTask>,
  at = AT,
): string | undefined {
  const { code } = state.one(
    openTask(task, { ...more, assign: [pick(state, task, 1, "alice", "w1")] }),
    at,
  );
  if (code === undefined) state.one(finished(state, task), at);
  return code;
}

function upload(state: ObservedState, user: string): void {
  const commands: Command[] = [
    { type: "BeginUpload", object: user, by: "c1", space: "" },
    { type: "AddFile", object: user, file: FILE, user },
  ];
  state.apply(commands, AT);
}

const listed = async (state: ObservedState, user: string, space?: string) =>
  (await conversationsOf(state, user, space)).conversations;
const left = (state: ObservedState): readonly string[] =>
  [...state.records.keys()].filter((key) => /^(wrote|owns|listed|minute|due\/own)\//.test(key));

it("each person has a minute of their own, in which a repeated request does not count", () => {
  const state = ready();
  const ada = { user: "ada", byUser };
  expect([
    run(state, "a", ada),
    state.one(openTask("a", ada), AT).outcome,
    run(state, "b", ada),
  ]).toEqual([undefined, "duplicate", undefined]);
  expect(state.one(openTask("c", ada), AT + 59_999)).toMatchObject({
    code: "TRIAD_USER_LIMIT",
    details: { retryAt: AT + 60_000 },
  });
  expect([
    run(state, "d", { user: "bob", byUser }),
    run(state, "e", { user: "ada" }),
    run(state, "c", ada, AT + 60_000),
  ]).toEqual([undefined, undefined, undefined]);
  state.one({ type: "Tick" }, AT + 2 * WEEK);
  expect(left(state)).toEqual([]);
});

it("a file is a person's after their upload, and then as long as the conversation of their task", () => {
  const state = ready();
  upload(state, "ada");
  upload(state, "carol");
  const files = [{ id: FILE.id, name: FILE.name }];
  expect([
    run(state, "b", { user: "bob", byUser, files }),
    run(state, "a", { user: "ada", byUser, files }),
  ]).toEqual(["TRIAD_FILE_NOT_FOUND", undefined]);
  const owners = (): readonly string[] =>
    ["ada", "bob", "carol"].filter((user) => ownsFile(state, user, FILE.id));
  expect(owners()).toEqual(["ada", "carol"]);
  state.one({ type: "Tick" }, AT + limits.UNUSED_FILE_MS);
  expect(owners()).toEqual(["ada"]);
  state.one({ type: "Tick" }, AT + 2 * WEEK);
  expect(left(state)).toEqual([]);
});

it.each([4, 3])(
  "a conversation stays listed after the task of feature level %i has expired",
  async (level) => {
    const state = ready();
    run(state, "a", { user: "ada", conversation: "ticket" });
    if (level === 3) for (const key of left(state)) state.records.delete(key);
    run(state, "b", { user: "staff", conversation: "ticket" }, AT + WEEK - 1);
    state.one({ type: "Tick" }, AT + WEEK);
    expect([
      state.task("a"),
      await listed(state, "ada"),
      await listed(state, "ada", "acme"),
      await listed(state, "ad"),
    ]).toEqual([undefined, ["ticket"], [], []]);
    state.one({ type: "ForgetConversation", conversation: "ticket" }, AT + WEEK);
    state.one({ type: "Tick" }, AT + WEEK);
    expect(left(state)).toEqual([]);
  },
);

it("the memory finds a conversation that no list has, but not a later one with the same id", async () => {
  const state = ready(true);
  run(state, "a", { user: "ada", conversation: "ticket" });
  for (const key of left(state)) state.records.delete(key);
  expect(await listed(state, "ada")).toEqual(["ticket"]);
  state.one({ type: "Tick" }, AT + WEEK);
  run(state, "b", { user: "bob", conversation: "ticket" }, AT + WEEK);
  expect(await listed(state, "ada")).toEqual([]);
});

it("a long list comes in pages", async () => {
  const state = ready();
  for (let n = 0; n < 1_001; n++)
    state.records.set(`${keys.written("ada", "acme")}c${n}@acme`, { until: null });
  const first = await conversationsOf(state, "ada", undefined);
  const second = await conversationsOf(state, "ada", undefined, first.next);
  expect([new Set([...first.conversations, ...second.conversations]).size, second]).toEqual([
    1_001,
    { conversations: [expect.any(String)] },
  ]);
});
