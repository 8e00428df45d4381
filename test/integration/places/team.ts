/** One agent for each place in which an author's code can make calls. A task names its program. */
import { createOpenAI } from "@ai-sdk/openai";
import { generateText, isStepCount, streamText, tool } from "ai";
import {
  type ChatTurn,
  defineAgent,
  defineChatAgent,
  defineTeam,
  defineTool,
  NonRetryableError,
  type Turn,
} from "triad";
import { z } from "zod";
import { PROGRAMS, type ProgramName, type Scope, send } from "./programs.ts";

const { MODEL_URL = "", VERSION } = process.env;
const model = createOpenAI({ baseURL: MODEL_URL, apiKey: "none" }).chat("simulated");
const inputSchema = z.object({ cell: z.string() });
/** Each deployment edits the instructions too. */
const instructions = `You run shop number ${VERSION}.`;
const common = { concurrency: 128 };

type Adapt = (scope: Scope) => Partial<Scope>;

async function runProgram(
  anyTurn: Turn | ChatTurn,
  cell: string,
  ...adapters: Adapt[]
): Promise<string> {
  const turn = anyTurn as Turn;
  let scope: Scope = {
    turn,
    cell,
    isEdited: VERSION !== "1",
    effect: (...call) => turn.effect(...call),
    wait: () => turn.waitFor(cell),
    getModel: () => turn.model(),
    generate: async (prompt) => (await turn.generate({ prompt, tools: {} })).text,
  };
  for (const adapt of adapters) scope = { ...scope, ...adapt(scope) };
  await PROGRAMS[cell.split("-")[1] as ProgramName](scope);
  return "finished";
}

const throughTools: Adapt = ({ turn }) => ({
  effect(name, input, run, options) {
    const execute = (_input: unknown, { key }: { key: string }): unknown => run(key);
    const tools = turn.tools({
      [name]: { inputSchema: z.unknown(), execute, ...options },
    } as never);
    return Object(tools)[name].execute(input, { toolCallId: name, messages: [] });
  },
});

/** A chat agent can't be suspended, so it waits in a read. */
const inChat: Adapt = ({ turn, cell, effect }) => {
  const getModel = (): typeof model => (turn as unknown as ChatTurn).model(model, { id: "writer" });
  return {
    getModel,
    wait: () => effect("wait", {}, () => send(cell, "wait"), { readOnly: true }),
    generate: async (prompt) => (await generateText({ model: getModel(), prompt })).text,
  };
};

/** The first attempt fails just before the wait. Merely logging the attempt must change nothing. */
const failingFirst =
  (error: Error): Adapt =>
  ({ turn, effect, wait }) => {
    const { attempt } = turn;
    const check = (): unknown => (attempt === 1 ? Promise.reject(error) : true);
    return { wait: () => effect("stock", {}, check, { readOnly: true }).then(wait) };
  };

const stepOf =
  (...adapters: Adapt[]) =>
  async (turn: Turn) =>
    turn.finish({ output: await runProgram(turn, turn.input, ...adapters), quality: 1 });

const unrecorded = defineTool({
  description: "Runs the program.",
  inputSchema,
  effect: false,
  execute: ({ cell }, { turn }) => runProgram(turn, cell),
});

/** An ordinary tool is one effect, so it makes its requests itself. */
const ordinary = defineTool({
  description: "Runs the program.",
  inputSchema,
  execute: ({ cell }, { turn, key }) =>
    runProgram(turn, cell, () => ({ effect: async (_name, _input, run) => run(key) })),
});

type Work = (turn: ChatTurn, cell: string) => Promise<string>;

const loopOf = (turn: ChatTurn, id: string, prompt: string, work: Work) => ({
  model: turn.model(model, { id }),
  tools: turn.tools({ run: tool({ inputSchema, execute: ({ cell }) => work(turn, cell) }) }),
  prompt,
  stopWhen: isStepCount(2),
  abortSignal: turn.signal,
});
const inChatTool: Work = (turn, cell) => runProgram(turn, cell, throughTools, inChat);
const inInnerTool: Work = async (turn, cell) =>
  (await generateText(loopOf(turn, "inner", cell, inChatTool))).text;
const chatAgentOf = (name: string, work: Work) =>
  defineChatAgent({
    name,
    chat: ({ turn, id }) => streamText(loopOf(turn, "outer", id, work)).toUIMessageStream(),
  });

const agents = [
  defineAgent({ ...common, name: "step", description: instructions, step: stepOf() }),
  defineAgent({ ...common, name: "instructed", instructions, step: stepOf() }),
  defineAgent({ ...common, name: "attempt", step: stepOf(failingFirst(new Error("no stock"))) }),
  defineAgent({
    ...common,
    name: "retried",
    step: stepOf(failingFirst(new NonRetryableError("no stock"))),
  }),
  defineAgent({ ...common, name: "wrapped", step: stepOf(throughTools) }),
  defineAgent({ ...common, name: "handoff", step: (turn) => turn.handoff({ to: "step" }) }),
  defineAgent({
    ...common,
    name: "subagent",
    step: async (turn) =>
      turn.finish({ output: (await turn.call("step", { input: turn.input })).output }),
  }),
  defineAgent({ ...common, name: "member", capabilities: { sell: 1 }, step: stepOf() }),
  defineAgent({
    name: "peer",
    capabilities: { sell: 1 },
    step: (turn) => turn.finish({ output: "nothing", quality: 0 }),
  }),
  defineAgent({
    ...common,
    name: "generate",
    async step(turn) {
      const { text } = await turn.generate({ prompt: turn.input, tools: { run: unrecorded } });
      return turn.finish({ output: text });
    },
  }),
  defineAgent({ ...common, name: "unrecorded-tool", instructions, tools: { run: unrecorded } }),
  defineAgent({ ...common, name: "tool", instructions, tools: { run: ordinary } }),
  defineChatAgent({
    name: "chat",
    async *chat({ turn, id }) {
      const delta = await runProgram(turn, id, inChat);
      yield* [
        { type: "text-start", id },
        { type: "text-delta", id, delta },
        { type: "text-end", id },
      ];
    },
  }),
  chatAgentOf("chat-tool", inChatTool),
  chatAgentOf("chat-inner-tool", inInnerTool),
];

export default defineTeam({ name: "places", skills: ["sell"], model, agents });
