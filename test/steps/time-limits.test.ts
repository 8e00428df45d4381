/** A sleep can limit the time of any call, and later starts take the same way. */
import { expect, onTestFinished, test, vi } from "vitest";
import { SmallCluster, teamOf } from "./small-cluster.ts";

/**
 * A millisecond passes with each turn of the event loop, so that a busy machine does not change the
 * order of the timers.
 */
function countTurnsAsTime(): void {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const turn = (): void => {
    vi.advanceTimersByTime(1);
    next = setImmediate(turn);
  };
  let next = setImmediate(turn);
  onTestFinished(() => {
    clearImmediate(next);
    vi.useRealTimers();
  });
}

test.each(["nothing else happens", "the worker is lost", "the cluster ends the sleep first"])(
  "a sleep limits a call if %s",
  async (what) => {
    countTurnsAsTime();
    const done: string[] = [];
    const team = teamOf(["clerk"], async (turn) => {
      const after = async (name: string, ms: number): Promise<string> =>
        turn.effect(name, {}, () => new Promise((resolve) => setTimeout(() => resolve(name), ms)));
      const slow = after("slow", 1_500);
      const first = await Promise.race([
        slow,
        after("soon", 100).then(() => slow),
        turn.sleep(200).then(() => "late"),
      ]);
      await turn.effect("then", { first }, () => void done.push(first));
      return turn.finish({ output: first });
    });
    const cluster = new SmallCluster(team);
    let commands = 0;
    cluster.onCommand = () => {
      commands++;
      if (commands === 3 && what === "the cluster ends the sleep first")
        setTimeout(() => expect(cluster.passTime()).toBe(true), 50);
      if (commands === 4 && what === "the worker is lost") cluster.lose();
    };
    cluster.open("t", "x");
    expect([await cluster.settle("t"), cluster.task("t").output, done]).toEqual([
      true,
      "late",
      ["late"],
    ]);
    // The log has the sleep's end where the code was told.
    const seqs = cluster.state
      .effects("t", 1, 0)
      .flatMap(({ name, seq }) => (seq === undefined ? [] : [[name, seq] as const]));
    expect(seqs.toSorted(([, a], [, b]) => a - b).map(([name]) => name)).toEqual([
      "soon",
      "sleep",
      "then",
    ]);
    expect(await cluster.replay("t")).toBe("late");
  },
);

test("members of an ensemble that sleep until the same time all wake", async () => {
  const team = teamOf(
    ["alice", "bob"],
    async (turn) => {
      await turn.sleep("1h");
      return turn.finish({ output: "awake" });
    },
    { capabilities: { vote: 1 } },
  );
  const strategy = { kind: "ensemble", agents: 2, aggregate: "majority" } as const;
  const cluster = new SmallCluster(team);
  const task = cluster.say("chat", "Sleep.", { requires: { vote: 1 }, strategy });
  expect(await cluster.settle(task)).toBe(true);
  expect(cluster.task(task).output).toBe("awake");
});
