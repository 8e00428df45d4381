/**
 * Small programs for hand-over.test.ts. The task's input chooses one. Each call is a request to the
 * test's backend, with the program, the name of the call, and the version of the process.
 */
import { createOpenAI } from "@ai-sdk/openai";
import { createUIMessageStream, generateText, isStepCount, streamText, type ToolSet } from "ai";
import {
  type ChatTurn,
  defineAgent,
  defineChatAgent,
  defineTeam,
  NonRetryableError,
  type Turn,
} from "triad";
import { z } from "zod";

const { BACKEND, VERSION } = process.env;
const inputSchema = z.object({});
const provider = createOpenAI({ baseURL: `${BACKEND}/${VERSION}`, apiKey: "simulated" });
const model = provider.chat("m");

async function post(program: string, call: string): Promise<string> {
  const response = await fetch(`${BACKEND}/${VERSION}/${program}/${call}`, { method: "POST" });
  if (!response.ok) throw new Error(`the backend has responded with ${response.status}`);
  return response.text();
}

/** The mock model calls these tools in its first round, and answers in its second. */
const toPrompt = (program: string, loop: string, ...tools: string[]): string =>
  [program, loop, ...tools].join(" ");

async function runProgram(turn: Turn): Promise<unknown> {
  const program = turn.input;
  const call = (name: string, options = {}): Promise<string> =>
    turn.effect(name, null, () => post(program, name), options);
  switch (program) {
    case "sequence":
      return [await call("a"), await call("b")];
    case "last":
      await call("a");
      return post(program, "end");
    case "parallel":
      return Promise.all([call("a").then(() => call("b")), call("slow")]);
    case "limit": {
      const limits = { key: "one at a time", concurrency: 1 };
      return Promise.all([call("a", { limits }), call("b", { limits })]);
    }
    case "backoff":
      return call("unavailable", { retry: { attempts: 9 } }).finally(() => post(program, "unlock"));
    case "sleep":
      await call("a");
      return Promise.race([call("b"), turn.sleep("1h")]);
    case "unawaited":
      await call("a");
      // The call is still open when the step returns, as the loser of a race.
      await Promise.race([call("b"), Promise.resolve()]);
      return undefined;
    case "generate":
      await turn.generate({ prompt: toPrompt(program, "a") });
      return turn.generate({ prompt: toPrompt(program, "b") });
    case "undo":
      await call("a", { undo: () => post(program, "undo-a") });
      await call("b", { undo: () => post(program, "undo-b") });
      throw new NonRetryableError("The order is invalid.");
    default:
      return [await call(`${turn.agent}-a`), await call(`${turn.agent}-b`)];
  }
}

const createClerk = (name: string) =>
  defineAgent({
    name,
    capabilities: { filing: 1 },
    timeoutMs: 600_000,
    retry: { attempts: 1 },
    async step(turn) {
      await runProgram(turn);
      return turn.finish({ output: "Done." });
    },
  });

function createChatTools(program: string, turn: ChatTurn): ToolSet {
  const research = async (loop: string, ...tools: string[]): Promise<string> => {
    const { text } = await generateText({
      model: turn.model(model, { id: loop }),
      tools: turn.tools(createChatTools(program, turn)),
      prompt: toPrompt(program, loop, ...tools),
      stopWhen: isStepCount(2),
    });
    return text;
  };
  const limited = turn.model(provider.chat("small"), { id: "limited", limits: { concurrency: 1 } });
  const askLimited = async (loop: string): Promise<string> =>
    (await generateText({ model: limited, prompt: toPrompt(program, loop) })).text;
  const tools = {
    a: { execute: () => post(program, "a") },
    slow: { execute: () => post(program, "slow") },
    inner: { execute: () => research("inner", "a") },
    outer: { execute: () => research("outer", "inner") },
    oneTry: { execute: () => research("outer", "inner"), onDoubt: "ask" },
    thenSlow: { execute: () => research("first").then(() => post(program, "slow")) },
    queue: { execute: () => Promise.all([askLimited("a"), askLimited("b")]) },
  };
  const entries = Object.entries(tools).map(([name, tool]) => [name, { inputSchema, ...tool }]);
  return Object.fromEntries(entries);
}

const assistant = defineChatAgent({
  name: "assistant",
  timeoutMs: 600_000,
  chat({ id: program, body, turn }) {
    const { tools } = body as { readonly tools: readonly string[] };
    const ask = (loop: string) =>
      generateText({ model: turn.model(model, { id: loop }), prompt: toPrompt(program, loop) });
    return createUIMessageStream({
      async execute({ writer }) {
        if (program === "chat-effect") {
          await turn.effect("plan", null, async () => (await ask("a").then(() => ask("b"))).text);
        }
        const result = streamText({
          model: turn.model(model),
          tools: turn.tools(createChatTools(program, turn)),
          prompt: toPrompt(program, "main", ...tools),
          stopWhen: isStepCount(2),
          abortSignal: turn.signal,
        });
        writer.merge(result.toUIMessageStream());
      },
      async onFinish() {
        await post(program, "onFinish");
      },
    });
  },
});

export default defineTeam({
  name: "office",
  model,
  agents: [
    createClerk("ann"),
    createClerk("bob"),
    defineAgent({
      name: "instructed",
      instructions: "Help.",
      tools: { a: { description: "A.", inputSchema, execute: () => post("rounds", "a") } },
    }),
    assistant,
  ],
});
