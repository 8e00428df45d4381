/**
 * Tests what `triad dev` shows of changing tasks, with a stream that breaks off and one with too
 * many tasks to show.
 */
import { Readable } from "node:stream";
import type { TaskView } from "@triad/client";
import { expect, it, vi } from "vitest";
import { showTasks } from "../../src/tasks/dev-feed.ts";
import { eventually } from "../eventually.ts";

const event = (name: string, data: object): string =>
  `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
const rows = (status: string, ...tasks: readonly string[]): string =>
  event("tasks", { tasks: tasks.map((task) => ({ task, status })), more: false });
const view = (task: string): TaskView =>
  ({ task, status: "completed", input: "x", steps: [] }) as unknown as TaskView;

/**
 * Each stream is sent on one connection; the last one stays open. Resolves with the printed lines
 * once one of them matches `last`.
 */
async function shown(
  streams: readonly string[],
  last: RegExp,
  readTask: (task: string) => TaskView = view,
): Promise<readonly string[]> {
  let text = "";
  const write = vi.spyOn(process.stdout, "write").mockImplementation((piece) => {
    text += String(piece);
    return true;
  });
  const stop = new AbortController();
  const bodies = streams.values();
  const open = async (): Promise<AsyncIterable<string>> => {
    const { value } = bodies.next();
    if (value !== undefined) return Readable.from([value]);
    return new ReadableStream<string>({
      start: (control) => stop.signal.addEventListener("abort", () => control.close()),
    });
  };
  try {
    const { over } = await showTasks({
      open,
      taskOf: async (task) => readTask(task),
      signal: stop.signal,
    });
    await eventually("the last line", () => last.test(text));
    stop.abort();
    await over;
  } finally {
    write.mockRestore();
  }
  return text.trimEnd().split("\n");
}

it("triad dev continues to show tasks after its stream broke off, and shows none twice", async () => {
  const lines = await shown(
    [
      event("hello", {}) + rows("running", "t-1") + rows("running", "t-1"),
      rows("completed", "t-1") + rows("completed", "t-2"),
    ],
    /t-2/,
  );
  expect(lines.map((line) => line.split(/\s+/, 2).join(" "))).toEqual([
    "running t-1",
    "completed t-1",
    "completed t-2",
  ]);
});

it("triad dev shows the failed tasks of a batch and counts the others", async () => {
  const many = Array.from({ length: 50 }, (_, i) => ({
    task: `t-${i}`,
    status: i === 7 ? "failed" : "completed",
  }));
  const lines = await shown([event("tasks", { tasks: many, more: false })], /more tasks/);
  expect(lines).toEqual([
    expect.stringContaining("t-7"),
    expect.stringContaining("49 more tasks; the dashboard lists them"),
  ]);
});

it("triad dev shows each question of a task once, although its status stays the same", async () => {
  const questions = ["Pay?", "Pay?", "Ship?"];
  const readTask = (task: string): TaskView => {
    const waitingFor = [{ n: 1, name: "ask", agent: "clerk", question: questions.shift() }];
    return { ...view(task), status: "waiting", waitingFor } as unknown as TaskView;
  };
  const lines = await shown([rows("waiting", "t-1").repeat(3)], /Ship/, readTask);
  expect(lines.flatMap((line) => /asks: (.*)/.exec(line)?.[1] ?? [])).toEqual(["Pay?", "Ship?"]);
});
