/** No update of a fact is lost, and code that loses none gets no conflict. */
import type { Json } from "@triad/protocol";
import {
  defineAgent,
  defineTeam,
  defineTool,
  remember,
  type ToolCallContext,
  type Turn,
} from "triad";
import { describe, expect, test } from "vitest";
import { z } from "zod";
import type { StepAgentOptions } from "../../packages/agent-worker/src/index.ts";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { HttpBank } from "./http-bank.ts";
import { SmallCluster } from "./small-cluster.ts";

type Facts = Record<string, Json>;
type Step = StepAgentOptions["step"];

const CONFLICT = "TRIAD_FACT_CONFLICT";
const toNumber = (value: unknown): number => Number(value ?? 0);

interface Setup {
  readonly step?: Step;
  readonly tools?: Record<string, object>;
  /** The agent `desk` calls its tools in `turn.generate`, and not in rounds. */
  readonly generates?: boolean;
  readonly keepsSteps?: boolean;
}

/** The model calls each tool once, and repeats a call that has got a conflict. */
class Bank {
  readonly cluster: SmallCluster;
  readonly errors: string[] = [];
  lastRequest = "";

  constructor({ step, tools = {}, generates, keepsSteps }: Setup) {
    const defined = Object.fromEntries(
      Object.entries(tools).map(([name, options]) => [
        name,
        defineTool({
          description: name,
          inputSchema: z.object({}),
          execute: () => "ok",
          ...options,
        }),
      ]),
    );
    const generate: Step = async (turn) =>
      turn.finish({ output: (await turn.generate({ prompt: "Help.", tools: defined })).text });
    const ownStep = step ?? (generates ? generate : undefined);
    const instructions = ({ facts }: { facts: object }): string => JSON.stringify(facts);
    const prompt = { template: "{{facts:text}} {{input:text}}" };
    const agents = [
      ...["desk", "twin"].map((name) => {
        const common = { name, capabilities: { help: 1 } };
        return ownStep === undefined
          ? defineAgent({ ...common, instructions, tools: defined })
          : defineAgent({ ...common, prompt, step: ownStep });
      }),
      defineAgent({ name: "idle", step: (turn) => turn.finish() }),
      defineAgent({
        name: "caller",
        async step(turn) {
          const calls = ["a", "b"].map((input) => ({ to: "desk", input }));
          return turn.finish({ output: await turn.fanOut(calls, { onError: "keep" }) });
        },
      }),
    ];
    const model = fakeModel("simulated", async (request) => {
      const text = JSON.stringify(request);
      this.lastRequest = text;
      const round = new Set(text.match(/call-\d+/g)).size;
      const results = text.split(`call-${round - 1}-`).slice(1);
      const failed = Object.keys(tools).filter((name) =>
        results.some((part) => part.startsWith(name) && part.includes(CONFLICT)),
      );
      this.errors.push(...failed);
      const names = round === 0 ? Object.keys(tools) : round < 3 ? failed : [];
      const calls = names.map((name) => ({ id: `call-${round}-${name}`, name, input: {} }));
      return { text: "Fine.", calls, tokensIn: 1, tokensOut: 1 };
    });
    this.cluster = new SmallCluster(
      defineTeam({ name: "bank", memory: true, model: "openai:simulated", agents }),
      async () => model,
      keepsSteps ? { isStillKept: () => true } : {},
    );
  }

  get facts(): Facts {
    return this.cluster.facts("chat", "ada");
  }

  /** The status of the task, or the code of its error. */
  get end(): string {
    const { status, error } = this.cluster.task("t");
    return error?.code ?? status;
  }

  async begin(facts: Facts, request: object = { to: "desk" }): Promise<void> {
    this.cluster.open("t", "Go.", { conversation: "chat", user: "ada", facts, ...request });
    await this.cluster.settle("t");
  }

  async change(facts: Facts): Promise<void> {
    this.cluster.atMs += 1_000;
    await this.cluster.settle(this.cluster.say("chat", "Hi.", { to: "idle", user: "ada", facts }));
    this.cluster.atMs += 1_000;
  }

  async approve(): Promise<void> {
    const { cluster } = this;
    await cluster.settle("t", () => {
      const questions = cluster.questions();
      for (const question of questions) cluster.answer(question, '"yes"');
      return questions.length > 0;
    });
  }

  /** Another task changes the facts while the task waits for a person. */
  static async play(setup: Setup, first: Facts, changes: Facts, request?: object): Promise<Bank> {
    const bank = new Bank(setup);
    await bank.begin(first, request);
    await bank.change(changes);
    await bank.approve();
    return bank;
  }
}

/** A step that asks, and then returns the facts that `change` computes. */
const afterAsking =
  (change: (turn: Turn) => Facts | Promise<Facts>): Step =>
  async (turn) => {
    await turn.ask("Sure?");
    return turn.finish({ facts: await change(turn) });
  };

describe.each([
  { name: "balance", keepsSteps: false },
  { name: "balance", keepsSteps: true },
  { name: "user:balance", keepsSteps: false },
])("a step, if $name has risen to 150 (kept in memory: $keepsSteps)", ({ name, keepsSteps }) => {
  const withdraw = (facts: Readonly<Facts>, euros = 80): Facts => ({
    [name]: toNumber(facts[name]) - euros,
  });
  const readInEffect: Step = async (turn) => {
    const facts = await turn.effect("debit", {}, () => withdraw(turn.facts));
    await turn.ask("Sure?");
    return turn.finish({ facts });
  };
  const readAgain = (euros: number): Step =>
    afterAsking(async (turn) =>
      turn.facts[name] ? withdraw(await turn.latestFacts(), euros) : {},
    );

  test.each<[string, Step, number | null, string, number]>([
    ["fails with an old value", afterAsking(({ facts }) => withdraw(facts)), 100, CONFLICT, 150],
    ["fails if it saw no value", afterAsking(({ facts }) => withdraw(facts)), null, CONFLICT, 150],
    ["fails if an effect has read the old value", readInEffect, 100, CONFLICT, 150],
    ["may read it again", readAgain(80), 100, "completed", 70],
    ["may then set the old value", readAgain(50), 100, "completed", 100],
    ["may set it without a read", afterAsking(() => ({ [name]: 1 })), 100, "completed", 1],
    [
      "may create it without a read",
      afterAsking(({ facts }) => ({ [name]: toNumber(facts["other"]) })),
      null,
      "completed",
      0,
    ],
    [
      "may set the current value",
      afterAsking(({ facts }) => withdraw(facts, -50)),
      100,
      "completed",
      150,
    ],
    [
      "may spread the facts",
      afterAsking(({ facts }) => ({ ...facts, done: true })),
      100,
      "completed",
      150,
    ],
    [
      "may print the facts",
      afterAsking(({ facts }) => ({ log: JSON.stringify(facts) })),
      100,
      "completed",
      150,
    ],
    [
      "may copy the facts",
      afterAsking(({ facts }) => ({ old: facts, clone: structuredClone(facts) })),
      100,
      "completed",
      150,
    ],
    [
      "may show it in a prompt",
      afterAsking((turn) => ({ [name]: Math.sign(turn.prompt().length) })),
      100,
      "completed",
      1,
    ],
  ])("%s", async (_what, step, first, end, balance) => {
    const bank = await Bank.play({ step, keepsSteps }, { [name]: first }, { [name]: 150 });
    expect([bank.end, bank.facts[name]]).toEqual([end, balance]);
  });
});

const withdrawAfterAsking = afterAsking(({ facts }) => ({
  balance: toNumber(facts["balance"]) - 80,
}));

test("a fact that has its old value again is no conflict", async () => {
  const bank = new Bank({ step: withdrawAfterAsking });
  await bank.begin({ balance: 100 });
  for (const balance of [150, 100]) await bank.change({ balance });
  await bank.approve();
  expect([bank.end, bank.facts]).toEqual(["completed", { balance: 20 }]);
});

test("a step with a conflict sets no fact, and is undone", async () => {
  const undone: string[] = [];
  const step = afterAsking(async (turn) => {
    const receipt = await turn.effect("pay", {}, () => "paid", { undo: (one) => undone.push(one) });
    return { receipt, balance: toNumber(turn.facts["balance"]) - 80 };
  });
  const bank = await Bank.play({ step }, { balance: 100 }, { balance: 150 });
  expect([bank.end, bank.facts, undone]).toEqual([CONFLICT, { balance: 150 }, ["paid"]]);
});

test.each([
  [{ balance: 150 }, CONFLICT, 150],
  [{ other: 1 }, "completed", 20],
])("an ensemble, after the change %j, ends as %s", async (changes, end, balance) => {
  const strategy = { kind: "ensemble", agents: 2, aggregate: "majority" };
  const request = { to: undefined, requires: { help: 1 }, strategy };
  const bank = await Bank.play({ step: withdrawAfterAsking }, { balance: 100 }, changes, request);
  expect([bank.end, bank.facts["balance"]]).toEqual([end, balance]);
});

test.each<[string, Step, object, string, number]>([
  ["has read the fact", withdrawAfterAsking, {}, CONFLICT, 150],
  ["has not read it", afterAsking(() => ({ balance: 1 })), {}, "completed", 1],
  ["has got another value", withdrawAfterAsking, { facts: { balance: 90 } }, "completed", 10],
])(
  "a step passes on the facts of a subagent that %s",
  async (_what, work, options, end, balance) => {
    const step: Step = async (turn) => {
      if (turn.agent === "twin") return work(turn);
      const { facts } = await turn.call("twin", { input: "Go.", ...options });
      return turn.finish({ facts });
    };
    const bank = await Bank.play({ step }, { balance: 100 }, { balance: 150 });
    expect([bank.end, bank.facts["balance"]]).toEqual([end, balance]);
  },
);

test("a background task changes its own copy of the facts", async () => {
  const step: Step = async (turn) => {
    if (turn.input === "Later.")
      return turn.finish({ facts: { balance: toNumber(turn.facts["balance"]) + 1 } });
    await turn.start("twin", { input: "Later." });
    return withdrawAfterAsking(turn);
  };
  const bank = await Bank.play({ step }, { balance: 100 }, { other: 1 });
  expect([bank.end, bank.facts["balance"]]).toEqual(["completed", 20]);
});

/** The tool pays 80 euros, and notes the key of each request. */
function createWithdrawal(when: "before" | "after", name = "balance") {
  const keys: string[] = [];
  const pay = (key: string): number => keys.push(key);
  const execute = (_input: object, { key, facts }: ToolCallContext): string => {
    const balance = toNumber(facts[name]) - 80;
    if (when === "before") facts[name] = balance;
    pay(key);
    facts[name] = balance;
    return "paid";
  };
  return { keys, pay, execute };
}

describe.each([false, true])("an approved tool (in turn.generate: %s)", (generates) => {
  const play = (withdraw: object, name = "balance"): Promise<Bank> =>
    Bank.play(
      { generates, tools: { withdraw: { needsApproval: true, ...withdraw } } },
      { [name]: 100 },
      { [name]: 150 },
    );

  test.each([
    ["before", "balance", 1],
    ["after", "balance", 2],
    ["after", "user:balance", 2],
  ] as const)(
    "that pays %s it sets %s gets the error, and pays once",
    async (when, name, requests) => {
      const { keys, execute } = createWithdrawal(when, name);
      const bank = await play({ execute }, name);
      expect([bank.end, bank.facts, bank.errors]).toEqual([
        "completed",
        { [name]: 70 },
        ["withdraw"],
      ]);
      expect([keys.length, new Set(keys).size]).toEqual([requests, 1]);
    },
  );

  test.each([{}, { once: true }])(
    "with %j keeps its key if it changes a list in place",
    async (options) => {
      const keys: string[] = [];
      const execute = (_input: object, { key, facts }: ToolCallContext) => {
        (facts["cart"] as string[]).push("lamp");
        return keys.push(key);
      };
      const tools = { add: { needsApproval: true, execute, ...options } };
      const bank = await Bank.play({ generates, tools }, { cart: [] }, { cart: ["sofa"] });
      expect([bank.facts, keys]).toEqual([{ cart: ["sofa", "lamp"] }, [keys[0], keys[0]]]);
    },
  );

  test.each<[string, (call: ToolCallContext) => number, number]>([
    ["does not read the fact", () => 1, 1],
    ["sets the old value without a read", () => 100, 100],
    ["sets the current value", ({ facts }) => toNumber(facts["balance"]) + 50, 150],
  ])("that %s gets no error", async (_what, compute, balance) => {
    const bank = await play({
      execute(_input: object, call: ToolCallContext) {
        call.facts["balance"] = compute(call);
        return JSON.stringify(call.facts);
      },
    });
    expect([bank.end, bank.facts, bank.errors]).toEqual(["completed", { balance }, []]);
  });

  test.each([50, 80])("with `effect: false` may take %i from the latest facts", async (euros) => {
    const bank = await play({
      effect: false,
      async execute(_input: object, { facts, turn }: ToolCallContext) {
        facts["balance"] = toNumber((await turn.latestFacts())["balance"]) - euros;
      },
    });
    expect([bank.end, bank.facts, bank.errors]).toEqual([
      "completed",
      { balance: 150 - euros },
      [],
    ]);
  });

  test("can't hide the conflict by catching the error, or by reading turn.facts", async () => {
    const bank = await play({
      execute(_input: object, { facts, turn }: ToolCallContext) {
        try {
          facts["balance"] = toNumber(turn.facts["balance"]) - 80;
          return "ok";
        } catch {
          return "sorry";
        }
      },
    });
    expect([bank.errors[0], bank.facts]).toEqual(["withdraw", { balance: generates ? 150 : 70 }]);
  });

  test('with onDoubt: "ask" is not repeated before an operator has decided', async () => {
    const { keys, execute } = createWithdrawal("after");
    const tools = { withdraw: { needsApproval: true, onDoubt: "ask", execute } };
    const bank = new Bank({ generates, tools });
    const { cluster } = bank;
    await bank.begin({ balance: 100 });
    await bank.change({ balance: 150 });
    await cluster.settle("t", () => {
      const approval = cluster.questions().find(({ text }) => text.startsWith("May"));
      if (approval !== undefined) cluster.answer(approval, '"yes"');
      return approval !== undefined;
    });
    expect([bank.errors, bank.facts, keys.length]).toEqual([["withdraw"], { balance: 150 }, 1]);
  });
});

describe("a tool that has ended while another call of its round waits", () => {
  const confirm = { needsApproval: true };

  test.each([false, true])(
    "gets the error, and pays once (kept in memory: %s)",
    async (keepsSteps) => {
      const { keys, execute } = createWithdrawal("after");
      const setup = { keepsSteps, tools: { withdraw: { execute }, confirm } };
      const bank = await Bank.play(setup, { balance: 100 }, { balance: 150 });
      expect([bank.end, bank.facts, bank.errors]).toEqual([
        "completed",
        { balance: 70 },
        ["withdraw"],
      ]);
      expect(keys).toEqual([keys[0], keys[0]]);
    },
  );

  test("pays once with `effect: false` too", async () => {
    const { keys, pay } = createWithdrawal("after");
    const execute = async (_input: object, { turn, facts }: ToolCallContext) => {
      facts["balance"] = toNumber(facts["balance"]) - 80;
      return turn.effect("pay", {}, pay);
    };
    const tools = { withdraw: { effect: false, execute }, confirm };
    const bank = await Bank.play({ tools }, { balance: 100 }, { balance: 150 });
    expect([bank.end, bank.facts, new Set(keys).size]).toEqual(["completed", { balance: 70 }, 1]);
  });

  test("takes along the calls that have built on its changes, and no others", async () => {
    const change = (edit: (facts: Facts) => unknown) => ({
      execute: (_input: object, { facts }: ToolCallContext) => void edit(facts),
    });
    const tools = {
      withdraw: change((facts) =>
        Object.assign(facts, { balance: toNumber(facts["balance"]) - 80, count: 1 }),
      ),
      tally: change((facts) => Object.assign(facts, { count: toNumber(facts["count"]) + 1 })),
      paint: change((facts) => Object.assign(facts, { colour: "red" })),
      confirm,
    };
    const bank = await Bank.play({ tools }, { balance: 100 }, { balance: 150 });
    expect([bank.facts, bank.errors]).toEqual([
      { balance: 70, count: 2, colour: "red" },
      ["withdraw", "tally"],
    ]);
  });

  test("fails the step in turn.generate", async () => {
    const { execute } = createWithdrawal("after");
    const setup = { generates: true, tools: { withdraw: { execute }, confirm } };
    const bank = await Bank.play(setup, { balance: 100 }, { balance: 150 });
    expect([bank.end, bank.facts]).toEqual([CONFLICT, { balance: 150 }]);
  });
});

test.each([{ needsApproval: true }, {}])(
  "the model is told not to repeat a tool with %j that has written without its key",
  async (options) => {
    const provider = await HttpBank.start();
    async function execute(_input: object, { facts }: ToolCallContext): Promise<void> {
      await fetch(provider.url, { method: "POST" });
      facts["balance"] = toNumber(facts["balance"]) - 80;
    }
    const tools = { withdraw: { ...options, execute }, confirm: { needsApproval: true } };
    const bank = new Bank({ tools });
    await bank.begin({ balance: 100 });
    await bank.change({ balance: 150 });
    await bank.approve();
    expect(bank.lastRequest).toContain("Don't repeat the call");
  },
);

test("`remember` replaces a newer value", async () => {
  const execute = (_input: object, call: ToolCallContext) =>
    remember.execute!({ name: "diet", value: "vegan" } as never, call as never);
  const tools = { note: { needsApproval: true, execute } };
  const bank = await Bank.play({ tools }, { "user:diet": "none" }, { "user:diet": "fish" });
  expect([bank.facts, bank.errors]).toEqual([{ "user:diet": "vegan" }, []]);
});

describe("parallel subagents that add to a fact of their user", () => {
  const append = (facts: Readonly<Facts>, item: string): string[] =>
    [...((facts["user:list"] ?? []) as string[]), item].sort();

  test("both count if their models repeat the call, and each pays once", async () => {
    const keys = new Set<string>();
    const execute = (_input: object, { facts, turn, key }: ToolCallContext) => {
      keys.add(key);
      facts["user:list"] = append(facts, turn.input);
    };
    const bank = new Bank({ tools: { add: { execute } } });
    await bank.begin({}, { to: "caller" });
    expect([bank.facts, bank.errors, keys.size]).toEqual([{ "user:list": ["a", "b"] }, ["add"], 2]);
  });

  test("lose nothing in silence if they are hand-written", async () => {
    const step: Step = (turn) =>
      turn.finish({ facts: { "user:list": append(turn.facts, turn.input) } });
    const bank = new Bank({ step });
    await bank.begin({}, { to: "caller" });
    expect([bank.facts, bank.cluster.task("t").output]).toEqual([
      { "user:list": ["a"] },
      expect.stringContaining(CONFLICT),
    ]);
  });
});

test("at the feature level of 1.1.0, a worker sends no reads", async () => {
  const { execute } = createWithdrawal("after");
  const bank = new Bank({ tools: { withdraw: { execute } } });
  const commands: unknown[] = [];
  bank.cluster.asDispatched = (dispatch) => ({ ...dispatch, level: 10 });
  bank.cluster.asSent = (command) => {
    commands.push(command);
    return command;
  };
  await bank.begin({ balance: 100 });
  expect(bank.facts).toEqual({ balance: 20 });
  expect(JSON.stringify(commands)).not.toMatch(/readFacts|rejectedCalls/);
});
