/** Work at real size arrives whole, the log stays small, and deletion leaves no body behind. */

import { defineTeam } from "@triad/agent-worker";
import { type Command, limits } from "@triad/protocol";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { defineAgent, defineTool, type Turn } from "../../packages/agent-worker/src/index.ts";
import { testConversation } from "../../packages/agent-worker/src/testing.ts";
import type { Transaction } from "../../packages/coordinator/src/rules/state/store/transaction.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

/** No two lines are equal. 2,000 lines have about 100 KB. */
const writeText = (name: string, lines: number): string =>
  Array.from(
    { length: lines },
    (_, n) => `${name} ${n} says that the buyer pays for the goods.`,
  ).join(" ");

const listRecords = (cluster: SmallCluster, prefix: string): readonly object[] =>
  [...(cluster.state as Transaction).writes()].flatMap(
    ([key, record]) => (key.startsWith(prefix) && record) || [],
  );

function expectNothingLeft(cluster: SmallCluster, conversation: string): void {
  cluster.apply({ type: "ForgetConversation", conversation });
  while (cluster.state.list("task/").size > 0 || cluster.state.meta().isRemoving)
    cluster.apply({ type: "Tick" });
  const kinds = [
    "chunk/",
    "event/",
    "effect/",
    "fact/",
    "heard/",
    "lastheard/",
    "given/",
    "givenuses/",
    "quota/",
    "stored/",
  ];
  expect(kinds.filter((kind) => listRecords(cluster, kind).length > 0)).toEqual([]);
}

describe("large values", () => {
  test("pass a guardrail, a question, an answer and a call whole, and outside the log", async () => {
    const [input, answer] = [writeText("Clause", 6_000), writeText("Reply", 6_000)];
    const got: string[] = [];
    const step = async (turn: Turn) => {
      if (turn.agent === "clerk") return turn.finish({ output: turn.input });
      const given = await turn.ask(turn.input, { inChat: true });
      got.push(turn.input, (await turn.call("clerk", { input: given })).output);
      return turn.finish();
    };
    const guardrails = [(turn: Turn) => ({ text: turn.input.replace("Clause 5999", "[hidden]") })];
    const cluster = new SmallCluster(
      teamOf(["desk", "clerk"], step, {}, { guardrails, entry: "desk" }),
    );
    const sizes: number[] = [];
    cluster.asSent = (command: Command) => {
      sizes.push(JSON.stringify(command).length);
      return command;
    };
    const task = cluster.say("c", input, { user: "ann" });
    await cluster.rest();
    const rewritten = input.replace("Clause 5999", "[hidden]");
    expect(cluster.questions()[0]?.question === rewritten).toBe(true);
    expect(cluster.say("c", answer, { user: "ann" })).toBe(task);
    await cluster.settle(task);
    expect([got[0] === rewritten, got[1] === answer]).toEqual([true, true]);
    expect(Math.max(...sizes)).toBeLessThan(20_000);
    expectNothingLeft(cluster, "c");
  });

  test("count in their user's quota until they are deleted", async () => {
    const cluster = new SmallCluster(
      teamOf(["desk"], (turn) => turn.finish(), {}, { userFileMib: 1 }),
    );
    const say = (user: string): string => cluster.say("c", "x".repeat(600_000), { user });
    await cluster.settle(say("ann"));
    expect(() => say("ann")).toThrow(/1 MiB of files/);
    await cluster.settle(say("bob"));
    expectNothingLeft(cluster, "c");
    await cluster.settle(say("ann"));
  });

  test("reach an approver and a waiting tool, beside 240 KB of facts that a replay restores", async () => {
    const [diff, rows, report] = [
      writeText("Line", 1_000),
      writeText("Row", 4_800),
      writeText("Test", 9_000),
    ];
    const select = defineTool({
      description: "Selects.",
      inputSchema: z.object({}),
      execute(_input, { facts }) {
        facts["rows"] = rows;
      },
    });
    const apply = defineTool({
      description: "Applies.",
      inputSchema: z.object({ diff: z.string() }),
      needsApproval: true,
      execute: async (input, { turn }) =>
        input.diff === diff && (await turn.waitFor("built")) === report,
    });
    const agents = [
      defineAgent({ name: "coder", instructions: "Code.", tools: { select, apply } }),
    ];
    const calls = [
      { name: "select", input: {} },
      { name: "apply", input: { diff } },
    ];
    const chat = testConversation(defineTeam({ name: "t", model: "openai:any", agents }), {
      model: [{ calls }, "Done."],
    });
    expect((await chat.say("Go.")).question?.includes(diff)).toBe(true);
    await chat.answer("yes");
    expect(await chat.signal("built", report)).toMatchObject({ output: "Done." });
    expect(chat.toolCalls.at(-1)).toMatchObject({ name: "apply", result: true });
    expect(chat.facts["rows"] === rows).toBe(true);
  });
});

describe("a model", () => {
  const askLawyer = { calls: [{ name: "ask_lawyer", input: { input: "Check it." } }] };

  function openDesk(contextTokens = 200_000) {
    const lookUp = defineTool({
      description: "Looks up.",
      inputSchema: z.object({}),
      execute: () => "the desk's secret",
    });
    const agents = [
      defineAgent({
        name: "desk",
        instructions: "Help.",
        calls: ["lawyer"],
        tools: { lookUp },
        contextTokens,
      }),
      defineAgent({ name: "lawyer", instructions: "Check.", contextTokens }),
    ];
    const moves: (
      | string
      | typeof askLawyer
      | { calls: { name: string; input: Record<string, string> }[] }
    )[] = [];
    const chat = testConversation(
      defineTeam({ name: "t", model: "openai:any", entry: "desk", agents }),
      { model: () => moves.shift() ?? "Fine." },
    );
    const readBy = (name: string): string =>
      JSON.stringify(chat.modelRequests.findLast(({ agent }) => agent === name)?.messages);
    return { chat, moves, readBy };
  }

  test("of a subagent reads all messages, but no result of its caller's tools", async () => {
    const { chat, moves, readBy } = openDesk();
    const said = [
      writeText("Clause", 4_000),
      ...Array.from({ length: 20 }, (_, n) => `Detail ${n}.`),
    ];
    moves.push({ calls: [{ name: "lookUp", input: {} }] }, askLawyer);
    for (const text of said) await chat.say(text);
    moves.push(askLawyer);
    await chat.say("Can I sue?");
    expect(said.filter((text) => readBy("lawyer").split(text).length !== 2)).toEqual([]);
    expect(readBy("lawyer")).not.toContain("secret");
  });

  test("is not asked about a message above its contextTokens, and the chat goes on", async () => {
    const { chat, readBy } = openDesk(8_000);
    await chat.say("I am Ann.");
    const { error } = await chat.say(writeText("Clause", 40_000));
    expect(error).toMatchObject({
      code: "TRIAD_MESSAGE_TOO_LARGE",
      message: expect.stringContaining("`contextTokens`"),
    });
    expect(chat.modelRequests).toHaveLength(1);
    expect(await chat.say("Who am I?")).toMatchObject({ output: "Fine." });
    expect(readBy("desk")).toMatch(/I am Ann.*more characters are not shown/);
  });

  test("with a template reads a long history, and so does a judge", async () => {
    const contract = writeText("Clause", 3_000);
    const desk = defineAgent({
      name: "desk",
      prompt: { template: "{{transcript:text}} {{input:text}}", version: 1 },
      step: async (turn) => turn.finish({ output: (await turn.generate()).text }),
    });
    const team = defineTeam({
      name: "t",
      model: "openai:any",
      agents: [desk],
      scores: { right: { judge: "Is it right?" } },
    });
    const chat = testConversation(team, {
      scores: true,
      model: () => '{"reason":"Yes.","score":1}',
    });
    await chat.say(contract);
    await chat.say("Who pays?");
    expect(chat.modelRequests.map((request) => JSON.stringify(request).includes(contract))).toEqual(
      [true, true, true, true],
    );
  });
});

describe("a large step", () => {
  test("fans out with one copy of its facts and without its messages", async () => {
    const rows = writeText("Row", 4_000);
    const step = async (turn: Turn) => {
      if (turn.agent === "checker") return turn.finish({ output: Object.keys(turn.facts).join() });
      if (turn.agent === "reader") {
        const isRight = turn.facts["rows"] === rows && turn.transcript.length === 1;
        return turn.handoff({ to: "checker", facts: { rows: null, [String(isRight)]: 1 } });
      }
      const results = await turn.fanOut(
        Array.from({ length: 40 }, (_, n) => ({ to: "reader", input: `${n}` })),
      );
      return turn.finish({ output: [...new Set(results.map(({ output }) => output))].join() });
    };
    const cluster = new SmallCluster(teamOf(["lead", "reader", "checker"], step));
    const task = cluster.say("c", "Read.", { to: "lead", facts: { rows } });
    await cluster.settle(task);
    expect(cluster.task(task).output).toBe("true");
    const holders = ["input/", "event/", "fact/", "given/"].map(
      (kind) =>
        listRecords(cluster, kind).filter((record) => JSON.stringify(record).includes(rows)).length,
    );
    expect(holders).toEqual([1, 1, 1, 1]);
    expectNothingLeft(cluster, "c");
  });

  test("gets the results of all its effects in the same order in a replay", async () => {
    const orders: number[][] = [];
    let calls = 0;
    const step = async (turn: Turn) => {
      const order: number[] = [];
      const save = async (n: number) => {
        calls++;
        await new Promise((resolve) => setTimeout(resolve, n % 7));
        return n;
      };
      await Promise.all(
        Array.from({ length: limits.EFFECTS_MAX - 1 }, async (_, n) =>
          order.push(await turn.effect("save", n, () => save(n))),
        ),
      );
      orders.push(order);
      await turn.ask("Publish?");
      return turn.finish();
    };
    const cluster = new SmallCluster(teamOf(["indexer"], step));
    const task = cluster.say("c", "Index.");
    await cluster.rest();
    cluster.answer(cluster.questions()[0]!, '"yes"');
    await cluster.settle(task);
    expect([cluster.task(task).status, calls]).toEqual(["completed", limits.EFFECTS_MAX - 1]);
    expect(orders[1]).toEqual(orders[0]);
    expectNothingLeft(cluster, "c");
  }, 120_000);

  test("is not replayed after each sleep", async () => {
    let starts = 0;
    const step = async (turn: Turn) => {
      starts++;
      for (let n = 1; n <= 500; n++) {
        await turn.effect("save", n, () => n);
        if (n % 100 === 0) await turn.sleep("1m");
      }
      return turn.finish();
    };
    const cluster = new SmallCluster(teamOf(["indexer"], step), undefined, {
      isStillKept: () => true,
    });
    const task = cluster.say("c", "Index.");
    await cluster.settle(task);
    expect([cluster.task(task).status, starts]).toEqual(["completed", 1]);
  });

  test.each([true, false])(
    "gets the same answers and messages, kept in memory: %s",
    async (isKept) => {
      let starts = 0;
      const step = async (turn: Turn) => {
        starts++;
        const heard: unknown[] = [];
        for (let n = 1; n <= 300; n++) {
          await turn.effect("save", n, () => n);
          if (n % 100 === 0)
            heard.push(await turn.ask(`${n}?`, { inChat: true }), turn.transcript.length);
        }
        return turn.finish({ output: heard.join(" ") });
      };
      const cluster = new SmallCluster(teamOf(["indexer"], step), undefined, {
        isStillKept: () => isKept,
      });
      const task = cluster.say("c", "Index.");
      for (const answer of ["a", "b", "c"]) {
        await cluster.rest();
        cluster.atMs += 1_000;
        cluster.say("c", answer);
      }
      await cluster.settle(task);
      expect([cluster.task(task).output, starts]).toEqual(["a 3 b 5 c 7", isKept ? 1 : 4]);
    },
  );
});
