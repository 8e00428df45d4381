/**
 * Tests what the figures of `bench agents` rest on: the workload, the simulated model's scripts,
 * the options and the tables.
 */
import { describe, expect, it } from "vitest";
import type { Machine } from "../../shared/machine.ts";
import { mean } from "../../shared/statistics.ts";
import { readAgentsOptions } from "../options.ts";
import { shortened } from "../peers/history.ts";
import { renderAgentsReport } from "../report.ts";
import type { Series } from "../run.ts";
import { FINAL_ANSWER, LongTask, supportReply } from "../scripts.ts";
import type { ChatRequest } from "../simulated-model.ts";
import { AGENTS, chatOf } from "../workload.ts";

describe("the support chats", () => {
  it("are the same in each run, and have the sizes of the recorded ones", () => {
    const chats = Array.from({ length: 300 }, (_, n) => chatOf(n));
    expect(chatOf(7)).toEqual(chats[7]);
    const exchanges = chats.flat();
    expect(mean(chats.map(({ length }) => length)) / 5.86).toBeCloseTo(1, 0.6);
    expect(mean(exchanges.map(({ replies }) => replies.length - 1)) / 0.88).toBeCloseTo(1, 0.6);
    expect(
      mean(exchanges.map(({ replies }) => replies.at(-1)?.text.length ?? 0)) / 315,
    ).toBeCloseTo(1, 0.6);
    const called = new Set(
      exchanges.flatMap(({ replies }) => replies.flatMap(({ call }) => call?.name ?? [])),
    );
    expect(called).toEqual(new Set(AGENTS.support.tools.map(({ name }) => name)));
  });

  it("fail if a system leaves out earlier replies, or if a tool fails", () => {
    const [first, second] = chatOf(0).map(({ input }) => ({ role: "user", content: input }));
    expect(supportReply({ messages: first ? [first] : [] })).toEqual(chatOf(0)[0]?.replies[0]);
    expect(() => supportReply({ messages: second ? [second] : [] })).toThrow("earlier replies");
    expect(() =>
      supportReply({ messages: [{ role: "tool", content: "Error: no such tool" }] }),
    ).toThrow("no such tool");
  });
});

describe("the long task", () => {
  const after = (...rounds: number[]): ChatRequest => ({
    tools: [{}],
    messages: rounds.map((round) => ({
      role: "tool",
      content: `result ${round} `.padEnd(1_000, "x"),
    })),
  });

  it("calls a tool in each round, and answers a request for a summary with text", () => {
    const task = new LongTask(2);
    expect(task.reply(after()).call?.input).toEqual({ round: 1 });
    const summary = task.reply({ ...after(1), tool_choice: "none" });
    expect([summary.call, summary.text.slice(0, 13), task.summaries]).toEqual([
      undefined,
      "Rounds 1 to 1",
      1,
    ]);
    expect(task.reply(after()).call?.input).toEqual({ round: 2 });
    expect(task.reply(after(2))).toEqual({ text: FINAL_ANSWER });
  });

  it("counts only what is new as uncached, and nearly all once the beginning has changed", () => {
    const task = new LongTask(9);
    const uncachedKb = (request: ChatRequest): number => {
      const before = task.uncachedBytes;
      task.reply(request);
      return Math.round((task.uncachedBytes - before) / 1_000);
    };
    expect(
      [after(1, 2), after(1, 2, 3), after(2, 3, 4), after(1, 2, 3, 4)].map(uncachedKb),
    ).toEqual([2, 1, 3, 1]);
  });

  it("is cut for the peers to its first message and whole rounds", () => {
    const messages = [
      "user",
      ...Array.from({ length: 18 }, () => ["assistant", "tool"]).flat(),
    ].map((role) => ({
      role,
      content: "x".repeat(role === "tool" ? 10_000 : 10),
    }));
    const roles = (count: number): unknown =>
      shortened(messages.slice(0, count), ({ role }) => role === "assistant")?.map(
        ({ role }) => role,
      );
    expect([roles(35), roles(37)]).toEqual([
      undefined,
      ["user", "assistant", "tool", "assistant", "tool"],
    ]);
  });
});

it.each([
  [["chats"], 'unknown part "chats"'],
  [["--systems", "temporal"], 'unknown system "temporal"'],
  [["idle", "--systems", "restate"], "idle measures only cluster, dev"],
  [["--repeats", "0"], "--repeats takes whole numbers"],
  [["long", "--rounds", "250"], "whole hundreds"],
])("the arguments %j are refused", (args, message) => {
  expect(() => readAgentsOptions(args)).toThrow(message);
});

it("the table has medians and ratios, and says why a system has no figure", () => {
  const series = (
    system: Series["system"],
    values: readonly number[],
    failure?: string,
  ): Series => ({
    part: "task",
    system,
    size: 200,
    limitSeconds: 60,
    failure,
    figures: values.map((value) => ({ "processor ms a round": value })),
  });
  const all = [
    series("restate", [], "no result within 60 s"),
    series("langgraph", [20, 40, 22]),
    series("dev", [10, 10, 11]),
  ];
  const report = renderAgentsReport({
    command: "bench agents",
    machine: {} as Machine,
    series: all,
    wallSeconds: 1,
  });
  expect(report).toContain("| processor ms a round | – | 22 (20 to 40) | 10 (10 to 11) |");
  expect(report).toContain("triad dev ÷ this system | – | 0.50 | – |");
  expect(report).toContain("Restate: no result within 60 s");
});
