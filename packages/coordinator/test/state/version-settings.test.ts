/** What one version of a team declares does not act on the tasks and the data of another one. */
import { type CommandResult, limits, type OpenTask, type TeamManifest } from "@triad/protocol";
import { beforeEach, describe, expect, it } from "vitest";
import { toPersonKey } from "../../src/rules/state/accounts/person.ts";
import { readUserFactsAt } from "../../src/rules/state/features/memory/user-facts.ts";
import { readUser } from "../../src/rules/state/features/memory/user-memory.ts";
import type { TaskRecord } from "../../src/rules/state/records/records.ts";
import { hashManifest } from "../../src/rules/state/team/registry.ts";
import { finished, MemoryState, manifest, openTask, pick, sha256 } from "./memory-state.ts";

const DAY_MS = 24 * 3_600_000;
const LONG = manifest({ userRetentionMs: 90 * DAY_MS });
const SHORT = manifest({ userRetentionMs: 3_000 });
const DOOR = { "user:door": "back" };

let state: MemoryState;
let at: number;
let tasks: number;

/** Each version has one worker of the same name. */
function deploy(version: string, team: TeamManifest, share = 1): CommandResult {
  const digest = hashManifest(team, sha256);
  const result = state.one({ type: "RegisterTeam", manifest: team, digest, version, share }, at);
  state.one(
    {
      type: "RegisterWorker",
      worker: version,
      bootId: "b",
      digest,
      pid: 1,
      threads: 1,
      http: "",
      version,
    },
    at,
  );
  return result;
}

const stop = (worker: string): unknown =>
  state.one(
    { type: "WorkerLost", worker, token: state.worker(worker)?.token ?? 0, reason: "left" },
    at,
  );

function pass(ms: number): void {
  at += ms;
  state.one({ type: "Tick" }, at);
}

/**
 * Ada writes in the conversation that has the version's name. Returns the facts of hers that the
 * step has seen.
 */
function say(version: string, more: Partial<OpenTask> = {}, facts = {}): unknown {
  const id = `t${++tasks}`;
  state.one(
    openTask(id, {
      conversation: version,
      user: "ada",
      assign: [pick(state, id, 1, "alice", version)],
      ...more,
    }),
    at,
  );
  const seen = readUserFactsAt(state, state.task(id) as TaskRecord, 1);
  state.one(finished(state, id, { facts }), at);
  return seen;
}

function remembered(): { readonly facts: readonly string[]; readonly messages: number } {
  const { facts = {}, first = 0, next = 0 } = readUser(state, toPersonKey("", "ada")) ?? {};
  return { facts: Object.keys(facts), messages: next - first };
}

beforeEach(() => {
  [state, at, tasks] = [new MemoryState(), 1_000, 0];
  deploy("old", LONG);
  say("old", { facts: DOOR });
});

describe("a canary", () => {
  it("without memory leaves it to the conversations of the other version", () => {
    deploy("new", manifest(), 0.5);
    expect([
      say("old", { facts: { "user:seat": "4" } }, { "user:meal": "fish" }),
      say("new"),
    ]).toEqual([{ ...DOOR, "user:seat": "4" }, undefined]);
    expect(remembered()).toEqual({ facts: ["user:door", "user:seat", "user:meal"], messages: 2 });
    expect(
      state.one({ type: "SetUserFacts", space: "", user: "bob", facts: DOOR }, at).outcome,
    ).toBe("ok");
  });

  it("with memory remembers nothing of the conversations of a version without it", () => {
    state = new MemoryState();
    deploy("old", manifest());
    say("old");
    deploy("new", LONG, 0.5);
    expect([say("old", { facts: DOOR }), remembered()]).toEqual([
      undefined,
      { facts: [], messages: 0 },
    ]);
    expect(state.one(openTask("nobody", { conversation: "old", facts: DOOR }), at).outcome).toBe(
      "ok",
    );
    expect(state.task("nobody")?.status).toBe("running");
  });

  it.each(["old", "new"])(
    "with a short retention removes nothing of a user who writes to the %s version, however long it runs",
    (version) => {
      expect(deploy("new", SHORT, 0.5).message).toMatch(/retention of memory is shorter.* 7 days/);
      pass(2 * limits.EARLIER_RETENTION_MS);
      say(version);
      pass(DAY_MS);
      expect(remembered()).toEqual({ facts: ["user:door"], messages: 2 });
    },
  );

  it("with a long retention does not keep the memory of the other version's users", () => {
    expect(deploy("new", manifest({ userRetentionMs: 900 * DAY_MS }), 0.5).message).toBeUndefined();
    say("old");
    pass(90 * DAY_MS);
    expect(remembered()).toEqual({ facts: [], messages: 0 });
  });

  it("does not send the other version's messages to its own entry", () => {
    const withEntry = (entry: string): TeamManifest =>
      manifest({
        agents: manifest().agents.map((agent) =>
          agent.name === entry ? { ...agent, isEntry: true } : agent,
        ),
      });
    deploy("first", withEntry("alice"));
    say("first");
    deploy("second", withEntry("bob"), 0.999_999);
    for (const conversation of ["first", "fresh"])
      state.one(openTask(conversation, { conversation, requires: {} }), at);
    expect(["first", "fresh"].map((id) => state.task(id)?.step?.named)).toEqual(["alice", "bob"]);
  });

  it("does not erase what was learned about a skill that it lacks", () => {
    const learned = state.agent("alice")?.skills;
    deploy(
      "new",
      manifest({
        agents: manifest().agents.map((agent) => ({ ...agent, capabilities: { b: 0.5 } })),
      }),
      0.01,
    );
    state.one({ type: "ShareVersion", version: "old", share: 1 }, at);
    expect([learned?.["a"]?.samples, state.agent("alice")?.skills]).toEqual([1, learned]);
  });
});

describe("a shorter retention", () => {
  const ways: Record<string, () => unknown> = {
    "at once": () => deploy("new", SHORT),
    "after a long canary": () => {
      deploy("new", SHORT, 0.5);
      pass(2 * limits.EARLIER_RETENTION_MS);
      state.one({ type: "ShareVersion", version: "new", share: 1 }, at);
    },
    "after a restart": () => {
      stop("old");
      deploy("new", SHORT);
    },
  };

  it.each(Object.keys(ways))("applies a week after its version has got all tasks %s", (way) => {
    ways[way]?.();
    stop("old");
    pass(limits.EARLIER_RETENTION_MS - DAY_MS);
    deploy("next", SHORT);
    say("next");
    pass(DAY_MS);
    expect(remembered()).toEqual({ facts: ["user:door"], messages: 2 });
    say("next");
    pass(3_000);
    expect(remembered()).toEqual({ facts: [], messages: 0 });
  });
});
