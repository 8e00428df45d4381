/** No open question holds back the undo of another call, wherever in a task the two are. */
import { defineAgent, defineTeam, type Turn } from "triad";
import { beforeEach, expect, test } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/** The steps of a task. Each books some things, and calls subagents with plans of their own. */
type Plan = readonly (readonly (string | Plan)[])[];

function setUp() {
  const undone: string[] = [];
  const book = (turn: Turn, what: string): Promise<unknown> => {
    const make = (): string => {
      if (what === "doubt") throw new DOMException("no answer came", "TimeoutError");
      return what;
    };
    const undo = (): void => {
      if (what.startsWith("stuck")) throw new Error("the service is down");
      undone.push(what);
    };
    return turn.effect(what, {}, make, { undo, onDoubt: what === "doubt" ? "ask" : "sameKey" });
  };
  const clerk = defineAgent({
    name: "clerk",
    retry: { attempts: 1 },
    async step(turn) {
      const plan: Plan = JSON.parse(turn.input);
      for (const item of plan[turn.step - 1] ?? []) {
        if (item === "fail") throw new Error("no room");
        if (item === "wait") await turn.ask("Shall I go on?");
        else if (typeof item === "string") await book(turn, item);
        else await turn.call("clerk", { input: JSON.stringify(item) });
      }
      return turn.step < plan.length ? turn.handoff({ to: "clerk" }) : turn.finish();
    },
  });
  const cluster = new SmallCluster(defineTeam({ name: "trips", agents: [clerk] }));
  const answerAll = (): Promise<boolean> =>
    cluster.settle("t", () => {
      const [question] = cluster.questions();
      if (question !== undefined) cluster.answer(question, "null");
      return question !== undefined;
    });
  return { cluster, undone, answerAll };
}

test.each<[string, Plan]>([
  ["a later step", [["a"], ["stuck"], ["b", "wait"]]],
  ["two steps", [["a"], ["stuck"], ["b"], ["stuck2", "wait"]]],
  ["a call that may have happened", [["a"], ["b", "doubt"]]],
  ["a subagent", [["a"], ["b", [["stuck"]], "wait"]]],
  ["a subagent that still runs", [["a"], ["b", [["stuck", "wait"]]]]],
  ["subagents of subagents", [[[["a"]], [["b", [["stuck"]]]], [["stuck2"]]], ["wait"]]],
])(
  "a question of %s comes when all else is undone",
  async (_name, plan) => {
    const { cluster, undone, answerAll } = setUp();
    cluster.open("t", JSON.stringify(plan));
    await cluster.settle("t");
    cluster.apply({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
    expect(await cluster.settle("t")).toBe(false);
    expect(undone).toEqual(["b", "a"]);
    expect(cluster.questions()).not.toEqual([]);

    expect([await answerAll(), cluster.task("t").status]).toEqual([true, "cancelled"]);
    expect(undone).toEqual(
      JSON.stringify(plan).includes("doubt") ? ["b", "a", "doubt"] : ["b", "a"],
    );
    expect(cluster.questions()).toEqual([]);
  },
  30_000,
);

test("a retry begins with the earliest undone step", async () => {
  const { cluster, undone, answerAll } = setUp();
  cluster.open("t", JSON.stringify([["a"], ["stuck"], ["b", "fail"]]));
  await answerAll();
  cluster.apply({ type: "RetryTask", task: "t", request: "again", assign: [] });
  expect([await answerAll(), undone]).toEqual([true, ["b", "a", "b", "a"]]);
}, 30_000);
