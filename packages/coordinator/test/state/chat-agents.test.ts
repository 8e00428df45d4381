/** The rules for temporary chats, and for a chat agent beside guardrails. */
import { type Command, limits, type OpenTask, type TeamManifest } from "@triad/protocol";
import { TEMPORARY_CHAT_MS } from "@triad/protocol/internal";
import { describe, expect, it } from "vitest";
import { TemporaryChats } from "../../src/api/requests/temporary-chats.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { Chats, DAY_MS } from "./chat-state.ts";
import { finished, manifest, registerTeam, registerWorker } from "./memory-state.ts";

const agents = manifest().agents.map((agent) =>
  agent.name === "alice" ? { ...agent, isChat: true as const } : agent,
);
const REQUEST: Partial<OpenTask> = {
  to: "alice",
  requires: {},
  input: "a secret",
  chatRequest: { packs: [], spans: [], kept: [], denied: [] },
};
const TEMPORARY: Partial<OpenTask> = { ...REQUEST, isTemporary: true };

function answer(state: Chats, id: string, request: Partial<OpenTask>): void {
  expect(state.begin(id, id, request)).toBeUndefined();
  state.run(finished(state, id, { output: "a secret" }));
}

describe("a temporary chat", () => {
  it("sends no webhook message", () => {
    const state = new Chats(undefined, { agents });
    state.run({ type: "SetNoticeAddresses", addresses: ["a"] });
    answer(state, "temporary", TEMPORARY);
    expect(state.outbox()?.next).toBe(1);
    answer(state, "ordinary", REQUEST);
    expect(state.outbox()?.next).toBe(2);
  });

  it("is removed in batches when it is due, and leaves no text in the state", async () => {
    const state = new Chats(undefined, { agents });
    const chats = new TemporaryChats({
      state,
      readBody: () => Promise.reject(new Error("no body is stored")),
      write: async (command) => state.run(command),
    });
    for (let n = 0; n < 2 * limits.CHATS_REMOVED_MAX + 1; n++) {
      answer(state, `t${n}`, TEMPORARY);
    }
    state.begin("running", "running", TEMPORARY);
    const countChats = (): number => state.list(keys.chats).size;
    await chats.removeDue(state.at + TEMPORARY_CHAT_MS / 2);
    expect([countChats(), state.get(keys.erasure)]).toEqual([66, undefined]);

    state.pass(TEMPORARY_CHAT_MS);
    await chats.removeDue(state.at);
    expect(countChats()).toBe(1);
    state.run(finished(state, "running"));
    state.pass(TEMPORARY_CHAT_MS);
    await chats.removeDue(state.at);
    state.pass(0);
    expect([state.left(), state.list(keys.temporaryChats).size]).toEqual([[], 0]);
    expect(JSON.stringify([...state.records.values()])).not.toContain("secret");
    expect(state.get(keys.erasure)?.seq).toBeGreaterThan(0);
  });

  it("goes at the end of the retention if its user never answers, although other chats stay", () => {
    const state = new Chats(undefined, { agents });
    answer(state, "temporary", TEMPORARY);
    answer(state, "ordinary", REQUEST);
    state.pass(state.config().retentionMs - DAY_MS / 2);
    expect(state.chat("temporary").record()).toBeDefined();
    state.pass(DAY_MS);
    expect([...state.list(keys.chats).values()].map(({ id }) => id)).toEqual(["ordinary"]);
  });
});

describe("a chat agent in a team with guardrails", () => {
  const guarded = (worker: string, team: TeamManifest): Command =>
    ({ ...registerWorker(worker, "b", team), checksMessages: true }) as Command;

  it("answers without a check", () => {
    const state = new Chats(undefined, { agents });
    state.run(guarded("w2", manifest({ agents })));
    expect(state.begin("t", "c", REQUEST)).toBeUndefined();
    expect([state.task("t")?.check, state.task("t")?.step?.n]).toEqual([undefined, 1]);
  });

  it("is refused while its name belongs to a guarded agent in another running version", () => {
    const state = new Chats();
    state.run(guarded("w2", manifest()));
    const team = manifest({ agents });
    state.apply([registerTeam(team), registerWorker("w3", "b", team)], state.at);
    expect(state.agent("alice")?.manifest.isChat).toBe(true);
    expect(state.begin("t", "c", { ...REQUEST, assign: [] })).toBe("TRIAD_AGENT_UNKNOWN");
  });
});
