/** `triad deploy --check` covers the work that has not begun. */
import fs from "node:fs";
import { defineAgent, defineTeam, type TeamDefinition, type Turn } from "triad";
import { expect, test } from "vitest";
import { z } from "zod";
import { RequestCheck } from "../../packages/agent-worker/src/check/check-requests.ts";
import { WaitingSteps } from "../../packages/coordinator/src/api/reads/waiting-steps.ts";
import { SmallCluster } from "./small-cluster.ts";

const finish = (turn: Turn) => turn.finish({ output: "Done." });

async function answer(turn: Turn): Promise<ReturnType<Turn["finish"]>> {
  await turn.start("timer", { input: { hours: 2 }, startAt: "2h", report: true });
  return finish(turn);
}

const AGENTS = {
  desk: { step: answer },
  timer: { internal: true, input: z.object({ hours: z.number() }), step: finish },
  digest: { capabilities: { writing: 0.9 }, step: finish },
};

/** @param changes the options that differ, by agent. With `name`, the agent is renamed */
function createTeam(changes: Readonly<Record<string, object>> = {}): TeamDefinition {
  const agents = Object.entries(AGENTS).map(([name, options]) =>
    defineAgent({ name, ...options, ...changes[name] } as never),
  );
  return defineTeam({ name: "desk", agents, entry: agents[0]!.name } as never);
}

/** Has a reminder with its report, two delayed tasks and a schedule. */
async function openWork(): Promise<SmallCluster> {
  const cluster = new SmallCluster(createTeam());
  cluster.open("owner", "Remind me.");
  cluster.say("one", "Later.", { startAt: "1d" });
  cluster.say("two", "Later.", { startAt: "1d", requires: { writing: 1 } });
  await cluster.rest();
  const order = { input: "News.", to: "digest", observations: [], facts: {}, maxTransitions: 5 };
  const added = cluster.apply({
    type: "AddSchedule",
    schedule: "daily",
    requestDigest: "",
    cron: "@daily",
    zone: "UTC",
    order: { ...order, strategy: { kind: "single" } },
    nextAt: 86_400_000,
  });
  expect(added.outcome).toBe("ok");
  return cluster;
}

/** Returns a line for each forecast that is not "fits". */
async function check(team: TeamDefinition): Promise<readonly string[]> {
  const { state } = await openWork();
  const ports = { state, openTasks: { size: 0 }, current: async () => undefined };
  const page = await new WaitingSteps(ports as never).page("");
  const requestCheck = new RequestCheck({ team, reader: {} as never });
  const requests: NonNullable<typeof page.requests> = JSON.parse(JSON.stringify(page.requests));
  expect(requests).toHaveLength(5);
  const forecasts = await Promise.all(requests.map((request) => requestCheck.check(request)));
  return forecasts
    .filter(({ verdict }) => verdict !== "fits")
    .map(({ verdict, kind = "task", agent }) => `${verdict}: ${kind} of ${agent}`)
    .sort();
}

const input = z.object({ minutes: z.number() });
const writing = z.any().transform(() => fs.mkdirSync(import.meta.dirname, { recursive: true }));

test.each<[string, Readonly<Record<string, object>>, readonly string[]]>([
  ["nothing changes", {}, []],
  ["a reminder's agent is renamed", { timer: { name: "alarm" } }, ["stops: task of timer"]],
  ["a reminder's input no longer fits", { timer: { input } }, ["stops: task of timer"]],
  ["a schema changes a file", { timer: { input: writing } }, ["unknown: task of timer"]],
  ["the agent of a report is renamed", { desk: { name: "clerk" } }, ["stops: report of desk"]],
  [
    "the entry gets a typed input",
    { desk: { input } },
    ["stops: report of desk", "stops: task of desk"],
  ],
  ["a schedule's agent is renamed", { digest: { name: "news" } }, ["stops: schedule of digest"]],
  ["a skill is gone", { digest: { capabilities: { other: 0.9 } } }, ["stops: task of writing"]],
  [
    "an agent becomes internal",
    { digest: { internal: true } },
    ["stops: schedule of digest", "stops: task of writing"],
  ],
  [
    "a skill's agent gets a typed input",
    { digest: { input } },
    ["stops: schedule of digest", "stops: task of digest"],
  ],
])("if %s", async (_what, changes, expected) => {
  expect(await check(createTeam(changes))).toEqual(expected);
});
