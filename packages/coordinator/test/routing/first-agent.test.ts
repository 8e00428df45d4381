/**
 * Who gets a message in a team with an entry, hand-offs and internal agents, by the real rules,
 * planner and router.
 */
import {
  type AgentManifest,
  type Command,
  type CommandResult,
  type NextMove,
  type OpenTask,
  ROUTING_AGENT,
} from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { Planner } from "../../src/leader/commit/planner.ts";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import { Load } from "../../src/leader/live/load.ts";
import { WaitingQueue } from "../../src/leader/live/waiting-queue.ts";
import { WorkerDirectory } from "../../src/leader/live/worker-directory.ts";
import { VECTORS } from "../../src/leader/router/meaning-match.ts";
import { Router } from "../../src/leader/router/router.ts";
import {
  fenceOf,
  finished,
  MemoryState,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
  sha256,
} from "../state/memory-state.ts";

const REFUND = "refund my payment";
const agent = (
  name: string,
  description: string,
  more: Partial<AgentManifest> = {},
): AgentManifest => ({
  ...manifest().agents[0]!,
  name,
  description,
  concurrency: 64,
  ...more,
});
const DESK = agent("desk", "Greets customers.", { capabilities: { a: 0.1 } });
const TRIPS = agent("trips", "Books flights and hotels.", { capabilities: { a: 0.1 } });
const REFUNDS = agent("refunds", "Refunds payments.", {
  capabilities: { a: 1, b: 1 },
  internal: true,
});
const routerOf = (more: object = {}): AgentManifest =>
  agent(ROUTING_AGENT, "", {
    capabilities: {},
    routing: { minConfidence: 0.5, modelBelow: 1, ...more },
  });

class Team {
  readonly state = new MemoryState();
  private readonly index = new LiveIndex();
  private readonly router = new Router({
    index: this.index,
    load: new Load(this.index, new WaitingQueue()),
    directory: new WorkerDirectory(),
    rng: () => 0.5,
  });
  private readonly planner = new Planner(this.state, this.router, sha256, () => 0.5);

  constructor(agents: readonly AgentManifest[] = [DESK, TRIPS, REFUNDS]) {
    this.install(agents);
  }

  install(agents: readonly AgentManifest[]): CommandResult {
    const team = manifest({ agents });
    const result = this.send(registerTeam(team));
    this.send(registerWorker("w", `boot-${this.state.index}`, team));
    return result;
  }

  send(command: Command): CommandResult {
    const plan = this.planner.plan(command, 1_000);
    if (plan.kind === "answer") return plan.result;
    const { results, writes } = this.state.apply([plan.command], 1_000);
    this.index.note(writes);
    return results[0]!;
  }

  open(task: string, more: Partial<OpenTask> = {}): CommandResult {
    const { requires: _, ...command } = openTask(task, {
      input: REFUND,
      conversation: "c",
      embedding: VECTORS.stored(REFUND),
    });
    return this.send({ ...command, ...more });
  }

  end(task: string, next: NextMove = { kind: "finish" }, member = 0): void {
    expect(this.send(finished(this.state, task, { next, member })).outcome).toBe("ok");
  }

  call(caller: string, task: string, whom: object): void {
    const place = {
      task: caller,
      step: 1,
      member: 0,
      fence: fenceOf(this.state, caller),
      n: this.state.tx.effects(caller, 1, 0).length + 1,
    };
    const call = { task, conversation: `of-${task}`, input: REFUND, facts: {}, ...whom };
    this.send({
      type: "EffectIntended",
      ...place,
      name: "call",
      inputDigest: task,
      onDoubt: "sameKey",
      call,
      assign: [],
    });
  }

  agentsOf(task: string): readonly (string | null)[] {
    return (
      this.state
        .task(task)
        ?.step?.members.flatMap(({ agent: name, state }) => (state === "assigned" ? [name] : [])) ??
      []
    );
  }

  /** The agent and the rule of a dry run, and of the real task. */
  next(task: string): readonly string[] {
    const conversation = this.state.conversation("c");
    const text = {
      input: REFUND,
      embedding: VECTORS.stored(REFUND),
      lastTurn: null,
      incumbent: conversation?.lastAgent ?? null,
    };
    const dry = this.router.explain(this.state, undefined, text, conversation);
    this.open(task);
    const [member] = this.state.task(task)!.step!.members;
    return [`${dry?.agent} ${dry?.decision.rule}`, `${member?.agent} ${member?.routing?.rule}`];
  }
}

const ensemble = (agents: number, more: object = {}): Partial<OpenTask> => ({
  strategy: { kind: "ensemble", agents, aggregate: "majority", ...more },
});

describe("an internal agent", () => {
  it("gets no first step by a text, by skills or in an ensemble, although it fits best", () => {
    const { internal: _, ...open } = REFUNDS;
    for (const more of [
      {},
      { requires: { a: 1 } },
      ensemble(2),
      { ...ensemble(2), requires: { a: 1 } },
    ]) {
      const [hidden, shown] = [new Team(), new Team([DESK, TRIPS, open])];
      for (const team of [hidden, shown]) team.open("t", more);
      expect(shown.agentsOf("t")).toContain("refunds");
      expect(hidden.agentsOf("t")).toHaveLength(shown.agentsOf("t").length);
      expect(hidden.agentsOf("t")).not.toContain("refunds");
    }
  });

  it("can't be asked for by a request, a schedule or a correction", () => {
    const team = new Team();
    const joinedBy = (by: object): Partial<OpenTask> => ensemble(2, { aggregate: "merge", by });
    const unknown = {
      code: "TRIAD_AGENT_UNKNOWN",
      message: expect.stringContaining("is internal"),
    };
    const nobody = {
      code: "TRIAD_NO_CANDIDATE",
      message: expect.stringContaining("only internal"),
    };
    for (const more of [{ to: "refunds" }, joinedBy({ to: "refunds" })])
      expect(team.open("t", more)).toMatchObject(unknown);
    for (const more of [{ requires: { b: 1 } }, joinedBy({ requires: { b: 1 } })])
      expect(team.open("t", more)).toMatchObject(nobody);
    expect(team.open("t", ensemble(3)).code).toBe("TRIAD_ENSEMBLE_TOO_SMALL");
    const { input, observations, strategy, facts, maxTransitions } = openTask("t");
    const order = { input, observations, strategy, facts, maxTransitions, to: "refunds" };
    const schedule = {
      type: "AddSchedule",
      schedule: "s",
      requestDigest: "d",
      cron: "* * * * *",
      zone: "UTC",
      order,
    } as const;
    expect(team.send(schedule)).toMatchObject(unknown);
    team.open("t");
    expect(
      team.send({
        type: "CorrectRouting",
        task: "t",
        agent: "refunds",
        embedding: VECTORS.stored(REFUND),
      }),
    ).toMatchObject(unknown);
  });

  it("is no candidate of the routing agent, not even after it has answered, and can't be the fallback", () => {
    const team = new Team([DESK, TRIPS, REFUNDS, routerOf()]);
    team.open("t1", { to: "desk" });
    team.end("t1", { kind: "handoff", to: "refunds" });
    team.end("t1");
    team.open("t2");
    const { routing } = team.state.task("t2")!.step!.members[0]!;
    expect([routing?.reason, routing?.candidates.map((one) => one.agent).sort()]).toEqual([
      "deferred",
      ["desk", "trips"],
    ]);
    expect(team.install([DESK, REFUNDS, routerOf({ fallback: "refunds" })]).code).toBe(
      "TRIAD_TEAM_INVALID",
    );
  });

  it("gets no first step as the last agent of a team that is too large to compare in full", () => {
    const team = new Team([
      REFUNDS,
      ...Array.from({ length: 100 }, (_, n) => ({ ...DESK, name: `desk${n}` })),
    ]);
    team.open("t1", { to: "desk0" });
    team.end("t1", { kind: "handoff", to: "refunds" });
    team.end("t1");
    team.open("t2", { requires: { a: 1 } });
    expect(team.agentsOf("t2")).toEqual([expect.stringMatching(/^desk/)]);
  });

  it.each([{ to: "refunds" }, { requires: { b: 1 } }])(
    "is reached by a call and a hand-off with %j",
    (whom) => {
      const team = new Team();
      team.open("t", { to: "desk" });
      team.call("t", "called", whom);
      expect(team.agentsOf("called")).toEqual(["refunds"]);
      team.open("other", { to: "desk", conversation: "other" });
      team.end("other", { kind: "handoff", ...whom });
      expect(team.agentsOf("other")).toEqual(["refunds"]);
    },
  );

  it("does not get a task that was queued before it became internal", () => {
    const { internal: _, ...open } = REFUNDS;
    const team = new Team([DESK, open]);
    for (const [task, more] of Object.entries({
      t1: { to: "desk" },
      t2: { to: "refunds" },
      t3: { requires: { b: 1 } },
    }))
      team.open(task, more);
    team.install([DESK, REFUNDS]);
    team.send({ type: "EndTask", task: "t1", status: "cancelled", assign: [] });
    expect(["t2", "t3"].map((task) => team.state.task(task)?.error?.code)).toEqual([
      "TRIAD_AGENT_UNKNOWN",
      "TRIAD_NO_CANDIDATE",
    ]);
  });

  it("goes on with a message that steers its task", () => {
    const team = new Team([DESK, { ...REFUNDS, instructed: "rounds" }]);
    team.open("t1");
    team.end("t1", { kind: "handoff", to: "refunds" });
    team.open("t2", { whenBusy: "steer" });
    team.send(finished(team.state, "t1", { goesOn: "round", round: "{}" }));
    expect(team.agentsOf("t2")).toEqual(["refunds"]);
  });
});

describe("the next message", () => {
  const agents = [{ ...DESK, isEntry: true as const }, TRIPS, { ...REFUNDS, handoffs: ["trips"] }];

  it("goes to the agent with hand-offs that answered last, or else to the entry, as a dry run says", () => {
    const team = new Team(agents);
    expect(team.next("t1")).toEqual(["desk entry", "desk entry"]);
    team.end("t1", { kind: "handoff", to: "refunds" });
    team.end("t1");
    expect(team.next("t2")).toEqual(["refunds keeps", "refunds keeps"]);
    team.end("t2", { kind: "handoff", to: "trips" });
    team.end("t2");
    expect(team.next("t3")).toEqual(["desk entry", "desk entry"]);
  });

  it("does not reach an internal agent through the conversation of a call", () => {
    const team = new Team(agents);
    team.open("t");
    team.call("t", "called", { to: "refunds" });
    team.end("called");
    team.open("sneaked", { conversation: "of-called" });
    expect(team.agentsOf("sneaked")).toEqual(["desk"]);
  });
});

describe("right after a deployment that renames an agent", () => {
  function deployRenamed(): Team {
    const team = new Team([DESK, agent("old", "Refunds payments.", { capabilities: { a: 1 } })]);
    team.install([DESK, agent("new", "Refunds orders.", { capabilities: { a: 0.5 } })]);
    expect(team.state.tx.team()?.extras).toEqual(["old"]);
    return team;
  }

  it.each([{}, { requires: { a: 1 } }])("a message with %j goes to the new agent", (request) => {
    const team = deployRenamed();
    team.open("t", request);
    expect(team.agentsOf("t")).toEqual(["new"]);
  });

  it("a dry run names the new agent, too", () => {
    const [dryRun, real] = deployRenamed().next("t");
    expect(dryRun).toMatch(/^new /);
    expect(dryRun).toBe(real);
  });

  it.each([{}, { requires: { a: 1 } }])(
    "an ensemble with %j leaves the old agent out",
    (request) => {
      const other = agent("other", "Books trips.", { capabilities: { a: 0.4 } });
      const team = new Team([other, agent("old", "Refunds payments.", { capabilities: { a: 1 } })]);
      team.install([other, agent("new", "Refunds orders.", { capabilities: { a: 0.5 } })]);
      team.open("t", { ...request, ...ensemble(2) });
      expect(team.agentsOf("t").toSorted()).toEqual(["new", "other"]);
    },
  );

  it("a message to the old agent waits for a worker that has it", () => {
    const team = deployRenamed();
    expect(team.open("t", { to: "old" }).outcome).toBe("ok");
    expect(team.agentsOf("t")).toEqual([]);
  });
});
