/**
 * Many users have a chat with the same id. Each finds their own tasks, also across the rise of the
 * feature level.
 */
import { encodeCanonical, limits } from "@triad/protocol";
import { beforeEach, expect, it } from "vitest";
import type { Caller } from "../../src/api/access/guard.ts";
import type { AdapterPorts } from "../../src/protocols/adapter-ports.ts";
import { BrowserChat } from "../../src/protocols/ai-sdk/in-browser/browser-chat.ts";
import { isOwnTask, recordTaskOpener } from "../../src/protocols/chats/own-task.ts";
import type { TaskRecord } from "../../src/rules/state/records/records.ts";
import { type MemoryState, openTask, ready, sha256 } from "../state/memory-state.ts";

const KEY: Caller = { who: "web", space: "", can: ["submit"] };
const OF_LEVEL_3 = sha256(encodeCanonical(["useChat", [""], "support"]));

let state: MemoryState;
let chat: BrowserChat;
let at: number;

beforeEach(() => {
  [state, at] = [ready(), 2_000];
  chat = new BrowserChat({ state: state as never, sha256 }, KEY, "support");
});

function write(task: string, user: string | undefined, digests = chat.digestsFor(user)): void {
  state.one(openTask(task, user === undefined ? {} : { user }), ++at);
  for (const digest of digests) state.one({ type: "NoteRequest", digest, task, isLeft: false }, at);
}

function crowd(): void {
  for (let n = 0; n <= limits.REQUESTS_KEPT; n++)
    write(`crowd-${n}`, n % 2 === 0 ? undefined : `user-${n}`);
}

const found = (user?: string): readonly string[] => chat.tasks(user).map(({ id }) => id);

it("finds a user's task, whatever others send", () => {
  write("asked", "ada");
  crowd();
  expect([found("ada"), found("user-1"), found().at(-1)]).toEqual([
    ["asked"],
    ["crowd-1"],
    `crowd-${limits.REQUESTS_KEPT}`,
  ]);
});

it("keeps a chat of the previous release, whatever others send afterwards", () => {
  write("stored", "ada", [OF_LEVEL_3]);
  crowd();
  write("next", "ada");
  expect(found("ada")).toEqual(["stored", "next"]);
});

it("lets nobody follow the task of another user, or of another person who has signed in", async () => {
  const ports = {
    state,
    sha256,
    commands: { write: async (command: never) => state.one(command, at) },
  } as unknown as AdapterPorts;
  const [ada, bob] = [
    { ...KEY, subject: "ada" },
    { ...KEY, subject: "bob" },
  ];
  write("named", "ada");
  write("signed", undefined);
  for (const caller of [ada, bob]) await recordTaskOpener(ports, caller, "signed");
  const reaches = (task: string, caller: Caller, user?: string): boolean =>
    isOwnTask(ports, caller, user, state.task(task) as TaskRecord);
  expect([
    reaches("named", KEY, "ada"),
    reaches("named", KEY),
    reaches("named", KEY, "bob"),
  ]).toEqual([true, true, false]);
  expect([ada, KEY, bob].map((caller) => reaches("signed", caller))).toEqual([true, true, false]);
});
