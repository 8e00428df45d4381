/** The recorded history of agents is bounded, however large the team is. */
import { expect, test } from "vitest";
import { AgentHistory, type CommittedStep } from "../../src/api/reads/agent-history.ts";
import type { HistoryReader } from "../../src/ports.ts";

test("the history of a large team keeps the steps of the agents that worked last", () => {
  const agents = Array.from({ length: 3_000 }, (_, n) => `a${n}`);
  const reader = { team: () => ({ agents }) } as unknown as HistoryReader;
  const history = new AgentHistory(reader);
  const stepOf = (agent: string): CommittedStep => ({
    task: "t",
    conversation: "c",
    step: 1,
    agent,
    worker: "w",
    outcome: "finish",
    startedAt: 1,
    finishedAt: 2,
  });
  const keeps = (agent: string): boolean => history.view(agent).steps.length > 0;
  for (const agent of agents) {
    history.note(stepOf(agent));
    history.note(stepOf("a0"));
  }
  expect([keeps("a0"), keeps("a1"), keeps("a2999")]).toEqual([true, false, true]);
  expect(agents.filter(keeps).length).toBeLessThanOrEqual(1_024);
});
