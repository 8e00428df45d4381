/** A team with another name, after a crash has left the old team's workers up in the state. */
import type { Command } from "@triad/protocol";
import { expect, it } from "vitest";
import { messageHandlers } from "../../src/api/requests/message-handlers.ts";
import { protectUnfinishedTasks } from "../../src/leader/duties/team-change.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { hashManifest } from "../../src/rules/state/team/registry.ts";
import {
  MemoryState,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
  sha256,
} from "../state/memory-state.ts";
import { SingleCoordinator, TestState } from "../support/single-coordinator.ts";

async function send(one: SingleCoordinator, from: string, command: Command): Promise<unknown> {
  const { propose } = messageHandlers({ replica: one.replica, members: () => [] } as never);
  const reply = propose(from, [command]);
  one.release();
  const answer = await reply;
  one.release();
  return answer.kind === "proposed" ? answer.results[0] : answer;
}

function lead(state: TestState): SingleCoordinator {
  const one = new SingleCoordinator(state);
  one.lead();
  one.release();
  return one;
}

/** A leader that has just heard from the worker w1. */
async function leadWithWorker(): Promise<SingleCoordinator> {
  const one = lead(new TestState());
  await send(one, "w1", registerTeam());
  await send(one, "w1", registerWorker("w1", "b1"));
  return one;
}

const OTHER_TEAM = registerTeam(manifest({ name: "other", agents: manifest().agents.slice(1) }));
const REFUSED = { outcome: "refused", code: "TRIAD_TEAM_VERSION" };

it.each(["w1", "w2"])("is refused to %s for good while the old worker is alive", async (sender) => {
  const one = await leadWithWorker();
  const result = await send(one, sender, OTHER_TEAM);
  expect(result).toMatchObject(REFUSED);
  expect(result).not.toHaveProperty("details");
  expect(one.state.worker("w1")?.state).toBe("up");
});

it("is refused only for now if the old worker is silent", async () => {
  const one = await leadWithWorker();
  one.clock.now += 2_001;
  expect(await send(one, "w2", OTHER_TEAM)).toMatchObject({
    ...REFUSED,
    details: { isTransient: true },
  });
  expect(one.state.worker("w1")?.state).toBe("up");
});

it("is accepted at the second try from the silent worker's successor", async () => {
  const one = await leadWithWorker();
  one.clock.now += 2_001;
  expect(await send(one, "w1", OTHER_TEAM)).toMatchObject(REFUSED);
  expect(await send(one, "w1", OTHER_TEAM)).toMatchObject({ outcome: "ok" });
});

async function leadWithUnfinishedTasks(): Promise<SingleCoordinator> {
  const one = await leadWithWorker();
  const opened = Promise.all(["a", "b"].map((task) => one.replica.propose(openTask(task))));
  one.release();
  await opened;
  return one;
}

it.each(["silent", "left"])("is refused for unfinished tasks if the worker is %s", async (how) => {
  const one = await leadWithUnfinishedTasks();
  const { token = 0 } = one.state.worker("w1") ?? {};
  if (how === "silent") one.clock.now += 2_001;
  else await send(one, "w1", { type: "WorkerLost", worker: "w1", token, reason: "left" });

  expect(await send(one, "w1", OTHER_TEAM)).toMatchObject({
    code: "TRIAD_TEAM_HAS_TASKS",
    message: expect.stringMatching(/2 unfinished tasks.*--data-dir/),
  });
  expect(one.state.task("a")?.status).not.toBe("failed");
});

it("continues the unfinished tasks if only its name differs", async () => {
  const one = await leadWithUnfinishedTasks();
  one.clock.now += 2_001;
  const renamed = registerTeam(manifest({ name: "other" }));
  await send(one, "w1", renamed);
  expect(await send(one, "w1", renamed)).toMatchObject({ outcome: "ok" });
  expect(one.state.task("a")?.status).not.toBe("failed");
});

it("returns to its earlier name without sending its manifest again", () => {
  const state = new MemoryState();
  const [first, renamed] = [manifest(), manifest({ name: "other" })];
  const digest = hashManifest(first, sha256);
  state.apply([registerTeam(first)], 1);
  // The records of the first version would stay for as long as it has a worker.
  const known = [...state.records].filter(([key]) => key === keys.version(digest));
  const agents = first.agents.map(
    (agent) => [keys.versionAgent(digest, agent.name), { manifest: agent }] as const,
  );
  state.apply([registerTeam(renamed)], 2);
  for (const [key, record] of [...known, ...agents]) state.records.set(key, record);

  expect(state.team()?.name).toBe("other");
  expect(
    protectUnfinishedTasks(state, { type: "RegisterTeam", digest }, 1, sha256),
  ).toBeUndefined();
});
