/** The files that a subagent attaches reach the workspace of its caller. */
import { defineAgent, NonRetryableError, type Turn } from "triad";
import { expect, test } from "vitest";
import { listTasks, openDesk, runAll } from "./background-cluster.ts";

/** Each file of the workspace, as `path=content`. */
async function readAll({ workspace }: Turn): Promise<string> {
  const files: string[] = [];
  for (const { path } of await workspace.list())
    files.push(`${path}=${await workspace.read(path)}`);
  return files.join(" ");
}

async function plan(turn: Turn): Promise<void> {
  await turn.workspace.write("scratch.md", "notes");
  await turn.file(turn.input, "plan.md");
}

const reader = defineAgent({
  name: "reader",
  internal: true,
  step: async (turn) => turn.finish({ output: await readAll(turn) }),
});
const askReader = async (turn: Turn): Promise<string> =>
  (await turn.call("reader", { input: "Read." })).output;

async function runDesk(desk: (turn: Turn) => unknown): Promise<unknown> {
  const cluster = openDesk(desk, plan, { agents: [reader] });
  await runAll(cluster);
  return cluster.task("owner").output;
}

test("the caller, the next subagent and the next task read only what was attached", async () => {
  const desk = async (turn: Turn): Promise<string> => {
    if (turn.input === "go") await turn.call("worker", { input: "A" });
    return `${await askReader(turn)}, ${await readAll(turn)}`;
  };
  const cluster = openDesk(desk, plan, { agents: [reader] });
  const next = cluster.say("chat", "again", { to: "desk" });
  await runAll(cluster);
  for (const task of ["owner", next])
    expect(cluster.task(task).output).toBe("plan.md=A, plan.md=A");
});

test("a replay does not bring back a file that the caller has changed since", async () => {
  const output = await runDesk(async (turn) => {
    await turn.call("worker", { input: "A" });
    await turn.workspace.write("plan.md", "edited");
    await turn.sleep("1h");
    return askReader(turn);
  });
  expect(output).toBe("plan.md=edited");
});

test("no file is lost if several have one name", async () => {
  const output = await runDesk(async (turn) => {
    await turn.workspace.write("plan.md", "own");
    await turn.fanOut(["A", "B"].map((input) => ({ to: "worker", input })));
    return readAll(turn);
  });
  expect(output).toMatch(/^plan.1.md=own plan.2.md=(A plan.md=B|B plan.md=A)$/);
});

test("a report brings the files of its background task", async () => {
  const desk = (turn: Turn): Promise<string> =>
    turn.input === "go" ? turn.start("worker", { input: "A", report: true }) : askReader(turn);
  const cluster = openDesk(desk, plan, { agents: [reader] });
  await runAll(cluster);
  expect(listTasks(cluster, "report")).toHaveLength(1);
  const next = cluster.say("chat", "Show it.", { to: "desk" });
  await runAll(cluster);
  expect(cluster.task(next).output).toBe("plan.md=A");
});

test.each([true, false])(
  "an undo gets past the files, if they are recorded: %s",
  async (isRecorded) => {
    const undone: unknown[] = [];
    const desk = async (turn: Turn): Promise<never> => {
      await turn.call("worker", { input: "A" });
      await turn.effect("pay", {}, () => "paid", { undo: (result) => undone.push(result) });
      throw new NonRetryableError("The shop is closed.");
    };
    const cluster = openDesk(desk, plan);
    // Release 1.1.0 has made no such record.
    cluster.asDispatched = ({ effects = [], ...dispatch }) => ({
      ...dispatch,
      effects: effects.filter(({ name }) => isRecorded || name !== "turn.workspace.receive"),
    });
    await runAll(cluster);
    expect([cluster.task("owner").status, undone]).toEqual(["failed", ["paid"]]);
  },
);
