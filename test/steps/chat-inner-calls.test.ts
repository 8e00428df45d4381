/** The calls inside a chat agent's tools, and what a crash, a retry or a repeat does to them. */
import {
  experimental_toolCaller,
  generateText,
  isStepCount,
  streamText,
  type ToolSet,
  tool,
} from "ai";
import { MockLanguageModelV3 } from "ai/test";
import { type ChatAgentOptions, type ChatTurn, defineChatAgent, defineTeam } from "triad";
import { testConversation } from "triad/testing";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import type { MemoryCluster } from "../../packages/agent-worker/src/testing/memory-cluster.ts";

const model = new MockLanguageModelV3();
const inputSchema = z.object({});
const calling = (...names: string[]) => ({
  calls: names.map((name, n) => ({ id: `call_${n}`, name })),
});

interface Scene {
  readonly turn: ChatTurn;
  /** Counts the starts of the step from 1. */
  readonly start: number;
  /** Loses the worker in the first start, and does nothing in later ones. */
  crash(): Promise<void>;
  /** Asks the inner model, which answers with its prompt. */
  ask(prompt: string): Promise<string>;
  /** Calls an inner tool without a model. */
  call(name: string, inner: object, input?: unknown): Promise<unknown>;
}

interface Given {
  /** The outer model's answers. Default: it calls `outer` once. */
  readonly script?: readonly object[];
  readonly agent?: Partial<ChatAgentOptions>;
  readonly loop?: object;
}

function open(createTools: (scene: Scene) => object, given: Given = {}) {
  const { script = [calling("outer")], agent, loop } = given;
  const answers = [...script];
  const asked: string[] = [];
  let starts = 0;
  const chat: ChatAgentOptions["chat"] = ({ turn }) => {
    const start = ++starts;
    const tools = createTools({
      turn,
      start,
      async crash() {
        if (start === 1) {
          // The results so far reach the log first.
          await new Promise((resolve) => setTimeout(resolve, 50));
          cluster.lose();
          await new Promise(() => undefined);
        }
      },
      ask: async (prompt) =>
        (await generateText({ model: turn.model(model, { id: "inner" }), prompt })).text,
      call: async (name, inner, input = {}) =>
        Object(turn.tools({ [name]: inner })[name]).execute(input),
    });
    return streamText({
      model: turn.model(model),
      tools: turn.tools(tools as ToolSet),
      prompt: "Go.",
      stopWhen: isStepCount(5),
      ...loop,
    }).toUIMessageStream({ onError: String });
  };
  const team = defineTeam({
    name: "shop",
    agents: [defineChatAgent({ name: "assistant", chat, ...agent })],
  });
  const conversation = testConversation(team, {
    model({ prompt }) {
      if (prompt.startsWith("Go.")) {
        return (answers.shift() as never) ?? "Done.";
      }
      asked.push(prompt);
      return prompt;
    },
  });
  const cluster: MemoryCluster = Reflect.get(conversation, "cluster");
  const run = async (): Promise<unknown[]> => {
    const { chunks = [] } = await conversation.say("Hello");
    return chunks.flatMap(({ output, errorText }) => output ?? errorText ?? []);
  };
  return { run, asked, conversation, cluster };
}

/** A tool that notes its keys. */
function createPayment(execute: (count: number) => unknown = () => "paid") {
  const keys: string[] = [];
  const pay = {
    inputSchema,
    execute: async (_input: unknown, { key }: { key: string }) => execute(keys.push(key)),
  };
  return { pay, keys };
}

describe("after a crash", () => {
  it("only a changed inner call is made again, whatever the order", async () => {
    const { run, asked, conversation } = open(({ start, ask, crash }) => ({
      outer: {
        inputSchema,
        async execute() {
          const pages = start === 1 ? ["a", "b", "old"] : ["new", "b", "a"];
          const answers = [await ask(`It is ${new Date().toISOString()}.`)];
          for (const page of pages) {
            answers.push(await ask(page));
          }
          await crash();
          return answers.join();
        },
      },
    }));
    expect(await run()).toEqual([`${asked[0]},new,b,a`]);
    expect(asked).toEqual([expect.stringContaining("It is"), "a", "b", "old", "new"]);
    expect(conversation.warnings).toEqual([]);
  });

  it("prompts that differ only in a time code get their own responses", async () => {
    const { run, asked } = open(({ start, ask, crash }) => ({
      outer: {
        inputSchema,
        async execute() {
          const codes = ["At 70:01:10.", "At 70:45:00."];
          const answers = await Promise.all((start === 1 ? codes : codes.toReversed()).map(ask));
          await crash();
          return answers.join(" ");
        },
      },
    }));
    expect([await run(), asked.length]).toEqual([["At 70:45:00. At 70:01:10."], 2]);
  });

  it("equal inputs with different ids are different calls, with different keys", async () => {
    const { pay, keys } = createPayment();
    const { run } = open(({ start, call, crash }) => ({
      outer: {
        inputSchema,
        execute: () => call("pay", { ...pay, id: `order ${start}` }).then(crash),
      },
    }));
    await run();
    expect(new Set(keys).size).toBe(2);
  });

  it("an error has the same text in both runs", async () => {
    const errors: unknown[] = [];
    const { pay } = createPayment(() => Promise.reject(new Error("No. ".repeat(5_000))));
    const { run } = open(({ call, crash }) => ({
      outer: {
        inputSchema,
        execute: () =>
          call("pay", pay)
            .catch((error) => errors.push(error))
            .then(crash),
      },
    }));
    await run();
    expect(errors).toHaveLength(2);
    expect(String(errors[0])).toBe(String(errors[1]));
  });

  it("parallel inner calls end in their recorded order", async () => {
    const { run, asked } = open(({ ask, call, crash }) => ({
      outer: {
        inputSchema,
        async execute() {
          const found: unknown[] = [];
          const fast = Promise.withResolvers<void>();
          await Promise.all([
            call("slow", { execute: () => fast.promise }).then(() => found.push("slow")),
            call("fast", { execute: () => 1 }).then(() => fast.resolve(void found.push("fast"))),
          ]);
          const summary = await ask(found.join());
          await crash();
          return summary;
        },
      },
    }));
    expect([await run(), asked]).toEqual([["fast,slow"], ["fast,slow"]]);
  });

  it("a failed inner call fails again without running, and a local tool gets a warning", async () => {
    const { pay, keys } = createPayment(() => Promise.reject(new RangeError("Sold out.")));
    const { run, conversation } = open(({ call, crash }) => ({
      outer: {
        inputSchema,
        async execute() {
          await call("note", { execute: () => "noted" });
          const error = await call("pay", pay).catch(String);
          await crash();
          return error;
        },
      },
    }));
    expect([await run(), keys.length]).toEqual([["RangeError: Sold out."], 1]);
    expect(conversation.warnings).toEqual([expect.stringContaining('inner tool "note"')]);
  });

  it("an inner tool that must not be repeated has an unknown outcome", async () => {
    const execute = vi.fn();
    const { run } = open(({ call, crash }) => ({
      outer: {
        inputSchema,
        execute: () => call("mail", { onDoubt: "ask", execute: () => crash().then(execute) }),
      },
    }));
    expect(await run()).toEqual([expect.stringContaining("outcome is unknown")]);
    expect(execute).not.toHaveBeenCalled();
  });

  it("`once` finds the inner call of a tool that has ended", async () => {
    const { pay, keys } = createPayment();
    const { run } = open(
      ({ call, crash }) => {
        const execute = () => call("pay", { ...pay, once: true });
        return {
          outer: { inputSchema, execute },
          later: { inputSchema, execute: () => crash().then(execute) },
        };
      },
      { script: [calling("outer"), calling("later")] },
    );
    expect([await run(), keys.length]).toEqual([["paid", "paid"], 1]);
  });

  it("a retry of the outer tool goes on with its own records", async () => {
    let tries = 0;
    const { run, asked } = open(({ ask, crash }) => ({
      outer: {
        inputSchema,
        retry: { attempts: 2, backoffMs: 1 },
        async execute() {
          await ask("Plan.");
          if (++tries === 1) {
            throw new Error("Busy.");
          }
          await crash();
          return "done";
        },
      },
    }));
    expect([await run(), asked]).toEqual([["done"], ["Plan.", "Plan."]]);
  });

  it("the inner calls of a tool that has ended still count as spent", async () => {
    const price = { inputUsdPerMillion: 1e6, outputUsdPerMillion: 1e6 };
    const play = async (crashes: boolean): Promise<unknown> => {
      const { conversation, cluster } = open(
        ({ ask, crash }) => ({
          outer: { inputSchema, execute: () => ask("Plan.") },
          later: { inputSchema, execute: () => (crashes ? crash() : undefined) },
        }),
        { script: [calling("outer"), calling("later")], agent: { price } },
      );
      const { task } = await conversation.say("Hello");
      const { state } = cluster.leader;
      return [state.task(task)?.usage, state.step(task, 1)?.usage];
    };
    expect(await play(true)).toEqual(await play(false));
  });
});

describe("idempotency keys and random values", () => {
  it("each inner call has its own key, which survives a crash", async () => {
    const { pay, keys } = createPayment();
    const { run } = open(({ call, crash }) => ({
      outer: {
        inputSchema,
        async execute() {
          await call("pay", pay);
          const execute: typeof pay.execute = (...all) => pay.execute(...all).then(crash);
          await call("pay", { execute });
        },
      },
    }));
    await run();
    const [first, second] = keys;
    expect(first).toMatch(/^[\da-f]{64}$/);
    expect(first).not.toBe(second);
    expect(keys).toEqual([first, second, second]);
  });

  it("an inner call keeps its key when it or its outer tool is repeated after an error", async () => {
    const { pay, keys } = createPayment((count) => count > 1 || Promise.reject(new Error("Lost.")));
    const { run } = open(
      ({ call }) => ({
        outer: {
          inputSchema,
          async execute() {
            await call("pay", pay).catch(() => call("pay", pay));
            if (keys.length === 2) {
              throw new Error("The receipt was not saved.");
            }
          },
        },
      }),
      { script: [calling("outer"), calling("outer"), calling("outer")] },
    );
    await run();
    // The third outer call follows a success, so it is a new order.
    expect(keys.map((key) => key === keys[0])).toEqual([true, true, true, false]);
  });

  it("another outer tool does not get the key of a failed inner call", async () => {
    const { pay, keys } = createPayment(() => Promise.reject(new Error("Lost.")));
    const { run } = open(
      ({ call }) => {
        const outer = { inputSchema, execute: () => call("pay", pay) };
        return { tea: outer, coffee: outer };
      },
      { script: [calling("tea"), calling("coffee")] },
    );
    await run();
    expect(new Set(keys).size).toBe(2);
  });

  it("each tool call has its own values of `turn.uuid()`", async () => {
    const drawn: string[] = [];
    const { run } = open(
      ({ turn, call, crash }) => {
        const draw = (name: string): void => void drawn.push(`${name} ${turn.uuid()}`);
        async function* count(): AsyncGenerator<number> {
          yield 1;
          draw("generator");
        }
        const execute = async (): Promise<void> => {
          await call("inner", { execute: () => draw("inner") });
          await Array.fromAsync((await call("count", { execute: count })) as AsyncIterable<number>);
          draw("outer");
          await crash();
        };
        return {
          first: { inputSchema, execute: () => draw("first") },
          outer: { inputSchema, execute },
        };
      },
      { script: [calling("first", "outer")] },
    );
    await run();
    expect(drawn).toHaveLength(5);
    expect(new Set(drawn).size).toBe(4);
    expect(new Set(drawn.map((one) => one.split(" ")[1])).size).toBe(4);
  });

  it("code mode runs its tools, and is recorded", async () => {
    const { pay, keys } = createPayment();
    const bind = (tools: ToolSet) =>
      tool({
        inputSchema,
        async execute(_input, options) {
          await tools["pay"]?.execute?.({}, options);
          return tools["pay"]?.execute?.({}, options);
        },
      });
    const { run } = open(
      ({ crash }) => ({
        outer: experimental_toolCaller(bind({}), { type: "local", bind }),
        pay,
        later: { inputSchema, execute: crash },
      }),
      {
        script: [calling("outer"), calling("later")],
        loop: { experimental_toolCallers: { pay: ["outer"] } },
      },
    );
    expect([await run(), keys.length, new Set(keys).size]).toEqual([["paid"], 2, 2]);
  });
});

it("counts inner calls towards `modelCallsMax`", async () => {
  const { conversation, asked } = open(
    ({ ask }) => ({
      outer: {
        inputSchema,
        async execute() {
          for (;;) {
            await ask("More.");
          }
        },
      },
    }),
    { agent: { modelCallsMax: 4 } },
  );
  expect((await conversation.say("Hello")).error?.code).toBe("TRIAD_EFFECTS_TOO_MANY");
  expect(asked).toHaveLength(3);
});

it("fails the answer at once although another tool is in an inner call", async () => {
  const hasBegun = Promise.withResolvers<void>();
  const untilAbort = (_input: unknown, { abortSignal }: { abortSignal: AbortSignal }) =>
    new Promise((_resolve, reject) => {
      abortSignal.addEventListener("abort", () => reject(abortSignal.reason));
      hasBegun.resolve();
    });
  const { conversation } = open(
    ({ turn, call }) => ({
      outer: {
        inputSchema,
        execute: () =>
          call("wait", {
            execute: (input: unknown) => untilAbort(input, { abortSignal: turn.signal }),
            timeoutMs: 200,
          }),
      },
      breaks: {
        inputSchema,
        onError: "fail",
        execute: () => hasBegun.promise.then(() => Promise.reject(new Error("Broken."))),
      },
    }),
    { script: [calling("outer", "breaks")] },
  );
  expect((await conversation.say("Hello")).error?.message).toContain("Broken.");
});

it("keeps all properties of a wrapped tool", async () => {
  const mark = Symbol("mark");
  class Counter {
    readonly inputSchema = inputSchema;
    readonly [mark] = "marked";
    #count = 0;
    get description(): string {
      return `Has run ${this.#count} times.`;
    }
    needsApproval(): boolean {
      return this.#count > 0;
    }
    execute(): number {
      return ++this.#count;
    }
    toModelOutput(): object {
      return { type: "json", value: this.#count };
    }
  }
  const counter = Object.freeze(Object.defineProperty(new Counter(), "hidden", { value: 1 }));
  let wrapped = counter;
  const { run } = open(({ turn }) => {
    wrapped = turn.tools({ counter }).counter;
    return { outer: wrapped };
  });
  expect(await run()).toEqual([1]);
  expect(wrapped).toBeInstanceOf(Counter);
  expect([wrapped.description, wrapped[mark]]).toEqual(["Has run 1 times.", "marked"]);
  expect(Object.getOwnPropertyDescriptor(wrapped, "hidden")).toEqual(
    Object.getOwnPropertyDescriptor(counter, "hidden"),
  );
});
