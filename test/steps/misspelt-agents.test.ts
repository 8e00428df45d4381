/** The errors for a hand-off or a call to an agent that the team does not have. */
import type { StepResult, Turn } from "triad";
import { describe, expect, it } from "vitest";
import { SmallCluster, teamOf } from "./small-cluster.ts";

type Use = (turn: Turn, to: string) => Promise<StepResult>;

const USES: Readonly<Record<string, Use>> = {
  "turn.handoff": async (turn, to) => turn.handoff({ to }),
  "turn.call": async (turn, to) => turn.finish({ output: await turn.call(to, { input: "x" }) }),
  "turn.start": async (turn, to) => turn.finish({ output: await turn.start(to, { input: "x" }) }),
};

describe.each(Object.entries(USES))("%s", (_name, use) => {
  async function readError(to: string): Promise<string | undefined> {
    const cluster = new SmallCluster(teamOf(["desk", "billing"], (turn) => use(turn, to)));
    cluster.open("t", "x", { to: "desk" });
    await cluster.settle("t");
    return cluster.task("t").error?.message;
  }

  it("suggests the likely name", async () => {
    expect(await readError("biling")).toMatch(/no agent "biling".*; did you mean "billing"\?/);
  });

  it("suggests nothing if no name is similar", async () => {
    expect(await readError("shipping")).toMatch(/no agent "shipping"[^?]*$/);
  });
});
