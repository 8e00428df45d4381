/** What an edit of its instructions, model or tools does to a waiting agent with instructions. */
import { defineAgent, defineTeam, type Tool, type ToolCallContext, type Turn } from "triad";
import { beforeEach, describe, expect, it } from "vitest";
import { z } from "zod";
import {
  answeringModel,
  inOnePiece,
} from "../../packages/agent-worker/src/models/answering-model.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const toolOf = (execute: (call: ToolCallContext) => unknown, options: object = {}): Tool =>
  ({
    description: "Works.",
    inputSchema: z.object({}),
    execute: (_: unknown, call: ToolCallContext) => execute(call),
    ...options,
  }) as Tool;
const wait = toolOf(({ turn }) => turn.waitFor("packed"), { effect: false });

/** Its simulated model calls all its tools at once, and then answers with its last request. */
class Desk {
  readonly done: string[] = [];
  cluster!: SmallCluster;
  modelCalls = 0;

  pay = (): string => `receipt ${this.done.push("pay")}`;

  /** A tool that makes these effects, and then waits. */
  sell(...names: string[]): Tool {
    const execute = async ({ turn }: ToolCallContext): Promise<unknown> => {
      for (const name of names) await turn.effect(name, {}, () => this.done.push(name));
      return turn.waitFor("packed");
    };
    return toolOf(execute, { effect: false });
  }

  /** The open question, or else the task's answer. */
  get state(): string {
    const answer = this.cluster.events("conversation-of-t").findLast(({ type }) => type === "step");
    return this.cluster.questions()[0]?.text ?? `${this.cluster.task("t").status} ${answer?.text}`;
  }

  async begin(agent: object): Promise<void> {
    const model = answeringModel(
      "simulated",
      inOnePiece(async ({ request: { tools = [], messages, rounds } }) => {
        const calls = tools.map(({ name }) => ({ id: name, name, input: { input: "Go." } }));
        const isFirst = ++this.modelCalls === 1;
        const text = isFirst ? "First." : JSON.stringify([messages, rounds]);
        return { text, calls: isFirst ? calls : [], tokensIn: 1, tokensOut: 1 };
      }),
    );
    this.cluster = new SmallCluster(this.createTeam(agent), async () => model);
    this.cluster.open("t", "Order 7.");
    await this.cluster.rest();
  }

  async deploy(agent: object): Promise<string> {
    this.cluster.deployed = this.createTeam(agent);
    this.cluster.versionOf = () => "0002";
    this.cluster.signal("packed");
    await this.cluster.rest();
    return this.state;
  }

  async answer(value: string): Promise<string> {
    this.cluster.answer(this.cluster.questions()[0]!, JSON.stringify(value));
    await this.cluster.rest();
    return this.state;
  }

  private createTeam(agent: object): ReturnType<typeof defineTeam> {
    const clerk = defineAgent({
      name: "clerk",
      step: async (turn) => turn.finish({ output: await turn.effect("pay", {}, this.pay) }),
    });
    const agents = [defineAgent({ name: "desk", instructions: "Sell.", ...agent }), clerk];
    return defineTeam({ name: "shop", model: "openai:simulated", agents });
  }
}

const STOPPED = /^The code no longer fits/;
const generating = {
  step: async (turn: Turn) => turn.finish({ output: (await turn.generate()).text }),
};

describe.each([
  ["a round", {}],
  ["a step", generating],
])("in %s", (_, agent) => {
  async function edit(createTools: (desk: Desk) => [object, object]): Promise<Desk> {
    const desk = new Desk();
    const [before, after] = createTools(desk);
    await desk.begin({ ...agent, tools: before });
    await desk.deploy({
      ...agent,
      tools: after,
      instructions: "Offer 5 % to Ada.",
      model: "openai:other",
    });
    return desk;
  }

  it.each([{}, { id: () => "order 7" }])("a renamed tool keeps its result: %o", async (options) => {
    const desk = await edit(({ pay }) => [
      { pay: toolOf(pay, options), wait },
      { collect: toolOf(pay), wait },
    ]);
    expect([desk.state, desk.done, desk.modelCalls]).toEqual([
      expect.stringMatching(/^completed.*receipt 1/),
      ["pay"],
      2,
    ]);
  });

  it("a removed tool that was waiting has an unknown outcome", async () => {
    const desk = await edit(() => [
      { sell: toolOf(({ turn }) => turn.waitFor("packed")), wait },
      { wait },
    ]);
    expect(desk.state).toMatch(/^completed.*The outcome is unknown/);
  });

  it("removing a neighbour that waits for its approval stops nothing", async () => {
    const desk = await edit((one) => [
      { sell: one.sell("charge"), pay: toolOf(one.pay, { needsApproval: true }) },
      { sell: one.sell("charge") },
    ]);
    expect([desk.state, desk.done]).toEqual([expect.stringMatching(/^completed/), ["charge"]]);
  });

  it("a renamed tool with its own write stops, and the model is warned after redo", async () => {
    const desk = await edit((one) => [{ sell: one.sell("charge") }, { trade: one.sell("charge") }]);
    expect(desk.state).toMatch(STOPPED);
    expect([await desk.answer("redo"), desk.done]).toEqual([
      expect.stringMatching(/^completed.*The outcome is unknown/),
      ["charge"],
    ]);
  });

  it.each<[string, (desk: Desk) => Tool]>([
    ["renames its write", (desk) => desk.sell("collect")],
    ["becomes an ordinary tool", (desk) => toolOf(desk.pay)],
  ])("a tool that %s stops", async (_edit, create) => {
    const desk = await edit((one) => [{ sell: one.sell("charge") }, { sell: create(one) }]);
    expect([desk.state, desk.done]).toEqual([expect.stringMatching(STOPPED), ["charge"]]);
  });

  it.each([{}, { needsApproval: () => false }, { once: true }])(
    "a denial counts after its tool has changed to %o",
    async (options) => {
      const desk = await edit(({ pay }) => [
        { pay: toolOf(pay, { needsApproval: true }) },
        { pay: toolOf(pay, options) },
      ]);
      expect([await desk.answer("no"), desk.done]).toEqual([
        expect.stringMatching(/^completed.*did not allow/),
        [],
      ]);
    },
  );

  it("an added write stops", async () => {
    const desk = await edit((one) => [
      { sell: one.sell("charge") },
      { sell: one.sell("audit", "charge") },
    ]);
    expect([STOPPED.test(desk.state), desk.done]).toEqual([true, ["charge"]]);
  });

  it("a tool that gets `effect: false` does not pay again", async () => {
    const desk = await edit((one) => [
      { pay: toolOf(one.pay), wait },
      { pay: one.sell("charge"), wait },
    ]);
    const expected = agent === generating ? STOPPED : /^completed.*receipt 1/;
    expect([desk.state, desk.done]).toEqual([expect.stringMatching(expected), ["pay"]]);
  });
});

it("nobody is asked about a finished call whose tool now needs approval", async () => {
  const desk = new Desk();
  await desk.begin({ tools: { pay: toolOf(desk.pay), wait } });
  const state = await desk.deploy({
    tools: { pay: toolOf(desk.pay, { needsApproval: true }), wait },
  });
  expect([state, desk.done]).toEqual([expect.stringMatching(/^completed.*receipt 1/), ["pay"]]);
});

it("added guardrails skip a question that a waiting step has acted on, and check the next", async () => {
  const desk = new Desk();
  const sell = async ({ turn }: ToolCallContext): Promise<unknown> => {
    await turn.effect("pay", { card: await turn.ask("Card?") }, desk.pay);
    await turn.waitFor("packed");
    return turn.ask("Note?");
  };
  const tools = { sell: toolOf(sell, { effect: false }) };
  await desk.begin({ tools });
  await desk.answer("4111");
  const guardrails = [({ input }: Turn) => ({ text: input.replace("4111", "[card]") })];
  const outputGuardrails = [(_: Turn, text: string) => (text === "Card?" ? "No." : undefined)];
  expect(await desk.deploy({ tools, guardrails, outputGuardrails })).toBe("Note?");
  expect([await desk.answer("Use 4111."), desk.done]).toEqual([
    expect.stringMatching(/^completed.*Use \[card\]/),
    ["pay"],
  ]);
});

it("a removed subagent keeps its answer", async () => {
  const desk = new Desk();
  await desk.begin({ tools: { wait }, calls: ["clerk"] });
  expect([await desk.deploy({ tools: { wait } }), desk.done]).toEqual([
    expect.stringMatching(/^completed.*receipt 1/),
    ["pay"],
  ]);
});

it("an operator is asked to undo the call of a removed tool", async () => {
  const desk = new Desk();
  const hold = toolOf(({ turn }) => turn.waitFor("never"), { effect: false });
  await desk.begin({ tools: { pay: toolOf(desk.pay, { undo: () => undefined }), hold } });
  await desk.deploy({ tools: { hold } });
  desk.cluster.apply({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  await desk.cluster.settle("t");
  expect(desk.state).toContain("could not be undone");
});

it("an approval does not count for a changed text", async () => {
  const desk = new Desk();
  let euros = 100;
  const buy = ({ turn }: ToolCallContext): unknown => {
    const { pay } = turn.tools({ pay: toolOf(desk.pay, { needsApproval: true }) });
    return Object(pay).execute({ euros: euros++ }, { toolCallId: "pay", messages: [] });
  };
  await desk.begin({ tools: { buy: toolOf(buy, { effect: false }) } });
  expect(await desk.answer("yes")).toContain("101");
  expect(await desk.answer("yes")).toContain("102");
  expect([await desk.answer("yes"), desk.done]).toEqual([
    expect.stringContaining("none of them counts"),
    [],
  ]);
});
