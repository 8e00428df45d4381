/** `turn.patched` has one result for a task, its later steps and its subagents. */
import type { StepResult, Turn } from "triad";
import { beforeEach, expect, test, vi } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { loadMigrations } from "../../packages/coordinator/src/log/load-migrations.ts";
import { readTaskPatches } from "../../packages/coordinator/src/rules/state/store/task-patches.ts";
import { Transaction } from "../../packages/coordinator/src/rules/state/store/transaction.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/**
 * Runs a script, in which ">" separates steps, and "call:a+b" runs "a b" in a subagent. Version 1
 * has no patch. It charges at "old", and later versions have moved that charge to "new".
 * @param versions the next one is deployed at each "wait"
 */
async function run(
  script: string,
  versions: readonly number[],
): Promise<{ charges: string[]; cluster: SmallCluster }> {
  const charges: string[] = [];
  let version = 0;
  async function step(turn: Turn): Promise<StepResult> {
    const steps = turn.input.split(" > ");
    for (const word of steps[turn.step - 1]!.split(" ")) {
      if (word === "wait") await turn.ask("Go on?");
      else if (word === "read") await turn.effect("read", {}, String, { readOnly: true });
      else if (word.startsWith("call:"))
        await turn.call("shop", { input: word.slice(5).replaceAll("+", " ") });
      else if ((version > 1 && turn.patched("move")) === (word === "new"))
        await turn.effect(word, {}, () => charges.push(word));
    }
    return turn.step < steps.length ? turn.handoff({ to: "shop" }) : turn.finish({ output: "" });
  }
  const cluster = new SmallCluster(teamOf(["shop"], step));
  cluster.versionOf = () => `000${version}`;
  cluster.open("task", script, { maxTransitions: 50 });
  for (version of versions) {
    for (const question of cluster.questions()) cluster.answer(question, '"yes"');
    await cluster.settle("task");
  }
  return { charges, cluster };
}

test.each([
  "old wait > new",
  "old > wait new",
  "old > wait > read > read > new",
  "new read > wait old",
  "old wait call:new",
  "old call:wait+new",
  "call:old wait new",
  "call:old+wait new",
  "call:old wait call:new",
  "call:call:old > wait call:call:new",
])("%s charges once", async (script) => {
  for (const [versions, path] of [
    [[1, 2], "old"],
    [[2, 2], "new"],
    [[2, 3], "new"],
  ] as const) {
    const { charges, cluster } = await run(script, versions);
    expect([cluster.task("task").status, charges], `${versions}`).toEqual(["completed", [path]]);
  }
});

test("a task takes the new path if its first step has not reached the patch", async () => {
  expect((await run("wait old > new", [1, 2])).charges).toEqual(["new"]);
});

test("a step that ran during a rollback counts", async () => {
  expect((await run("wait > old > wait > read > new", [2, 1, 2])).charges).toEqual(["old"]);
});

test("a task from before level 10 keeps its results", async () => {
  const { cluster } = await run("call:old > wait new", [2]);
  cluster.remove("patches/task");
  const tx = new Transaction(cluster.state);
  loadMigrations().migrate(tx, 10, () => "");
  expect(Object.values(readTaskPatches(tx, cluster.task("task"), 0)!.results)).toEqual([true]);
});

test("a dispatch reads no more after many steps, and the record goes with its task", async () => {
  const countReads = async (steps: number): Promise<number> => {
    const { cluster } = await run(`${"old > ".repeat(steps)}wait`, [2]);
    const tx = new Transaction(cluster.state);
    const get = vi.spyOn(tx, "get");
    readTaskPatches(tx, cluster.task("task"), 0);
    cluster.apply({ type: "EndTask", task: "task", status: "cancelled", assign: [] });
    cluster.apply({ type: "ForgetConversation", conversation: "conversation-of-task" });
    cluster.apply({ type: "Tick" });
    expect(cluster.state.list("patches/").size).toBe(0);
    return get.mock.calls.length;
  };
  expect(await countReads(30)).toBe(await countReads(2));
});
