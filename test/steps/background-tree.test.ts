/** The links between background tasks in the tree of a run. */
import { defineAgent, type Turn } from "triad";
import { expect, it } from "vitest";
import { readRunTree } from "../../packages/coordinator/src/api/views/run-tree/run-tree.ts";
import { listTasks, openDesk, runAll } from "./background-cluster.ts";
import type { SmallCluster } from "./small-cluster.ts";

/** Each link with the name of its row. A task is named by its input. */
async function listLinks(cluster: SmallCluster, id = "owner"): Promise<readonly string[]> {
  const { state, atMs } = cluster;
  const { rows } = await readRunTree(state, cluster.task(id), async () => "", atMs);
  return rows.flatMap(({ name, links = [] }) =>
    links.map(
      ({ relation, task, agent, status }) =>
        `${name}: ${relation} ${state.input(task)?.input}, ${agent}, ${status}`,
    ),
  );
}

const start = (turn: Turn, input: string): Promise<string> => turn.start("worker", { input });

it("links a start to its task, and the task and its report back", async () => {
  const cluster = openDesk((turn) => turn.start("worker", { input: "a", report: true }));
  await runAll(cluster);
  const [started] = listTasks(cluster, "started");
  const [report] = listTasks(cluster, "report");
  expect(await listLinks(cluster)).toEqual(["turn.start: started a, worker, completed"]);
  expect(await listLinks(cluster, started?.id)).toEqual(["task: startedBy go, desk, completed"]);
  expect(await listLinks(cluster, report?.id)).toEqual(["report: reportOf a, worker, completed"]);
});

it("finds the tool that has started a task, also if it does not return the id", async () => {
  const cluster = openDesk((turn) =>
    turn.effect("remind", null, async () => {
      await turn.start("worker", { input: "a", startAt: "1h" });
      return "set";
    }),
  );
  await cluster.rest();
  expect(await listLinks(cluster)).toEqual(["remind: started a, worker, queued"]);
});

it("tells parallel tools apart by their results, and otherwise names the agent", async () => {
  const cluster = openDesk((turn) =>
    Promise.all([
      turn.effect("first", null, () => start(turn, "a")),
      turn.effect("second", null, async () => ({ id: await start(turn, "b") })),
      turn.effect("silent", null, async () => (await start(turn, "c")).length),
    ]),
  );
  await runAll(cluster);
  expect(await listLinks(cluster)).toEqual([
    "desk: started c, worker, completed",
    "first: started a, worker, completed",
    "second: started b, worker, completed",
  ]);
});

it("finds a tool that has run again after its start", async () => {
  let runs = 0;
  const cluster: SmallCluster = openDesk((turn) =>
    turn.effect("remind", null, async () => {
      const id = await start(turn, "a");
      cluster.atMs += 1_000;
      if (++runs === 1) cluster.lose();
      return id;
    }),
  );
  await runAll(cluster);
  expect([runs, await listLinks(cluster)]).toEqual([2, ["remind: started a, worker, completed"]]);
});

it("shows a subagent's start in both trees, and no link to a removed task", async () => {
  const helper = defineAgent({
    name: "helper",
    step: async (turn) => turn.finish({ output: await start(turn, "a") }),
  });
  const cluster = openDesk(
    (turn) => turn.call("helper", { input: "help" }).then(() => "ok"),
    undefined,
    { agents: [helper] },
  );
  await runAll(cluster);
  const subagent = listTasks(cluster).find(({ parent }) => parent !== undefined);
  const links = ["turn.start: started a, worker, completed"];
  expect([await listLinks(cluster), await listLinks(cluster, subagent?.id)]).toEqual([
    links,
    links,
  ]);
  cluster.remove(`task/${listTasks(cluster, "started")[0]?.id}`);
  expect(await listLinks(cluster)).toEqual([]);
});
