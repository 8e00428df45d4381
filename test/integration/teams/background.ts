/** Agents that start background tasks: one for chats, and one that follows a plan. */
import { appendFileSync, existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import {
  defineAgent,
  defineTeam,
  defineTool,
  NonRetryableError,
  type Turn,
} from "@triad/agent-worker";
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import { z } from "zod";

type Prompt = Parameters<MockLanguageModelV4["doStream"]>[0]["prompt"];

const USAGE = {
  inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};

/** Blocks until the test creates the file. */
async function waitForFile(file: string, signal?: AbortSignal): Promise<void> {
  while (!existsSync(file)) await pause(20, undefined, { signal });
}

/**
 * "research X" starts a task, and "hold FILE" waits for that file. Any other answer lists the user's
 * words and the results that the model has read in notes. The result "found renew…" makes it ask.
 */
async function answer(prompt: Prompt, signal?: AbortSignal) {
  const text = prompt
    .flatMap(({ role, content }) => (role === "user" ? content : []))
    .map((part) => (part.type === "text" ? part.text : ""))
    .join("\n");
  const NOTE = /<triad>.*?<\/triad>/gs;
  const lines = text.replace(NOTE, "").split("\n").filter(Boolean);
  const results = (text.match(NOTE) ?? []).join().match(/(?<=said: ")found \w+/g) ?? [];
  const isNew = prompt.at(-1)?.role === "user" && !text.trimEnd().endsWith("</triad>");
  const [word, rest = ""] = isNew ? (lines.at(-1) ?? "").split(" ") : [];
  if (word === "hold") await waitForFile(rest, signal);
  const input = JSON.stringify({ input: rest });
  const delta = `heard ${lines.map((line) => line.split(" ")[0])}; read ${results}`;
  const renews =
    prompt.at(-1)?.role === "user" && !isNew && /found renew/.test(results.at(-1) ?? "");
  const toolName = word === "research" ? "ask_researcher" : renews && "renew";
  const parts = toolName
    ? ([{ type: "tool-call", toolCallId: rest || toolName, toolName, input }] as const)
    : ([
        { type: "text-start", id: "t" },
        { type: "text-delta", id: "t", delta },
        { type: "text-end", id: "t" },
      ] as const);
  const finishReason = { unified: toolName ? "tool-calls" : "stop", raw: "" } as const;
  return [...parts, { type: "finish", finishReason, usage: USAGE } as const];
}

const model = new MockLanguageModelV4({
  doStream: async ({ prompt, abortSignal }) => ({
    stream: simulateReadableStream({
      chunks: await answer(prompt, abortSignal),
      initialDelayInMs: null,
      chunkDelayInMs: null,
    }),
  }),
});

const renew = defineTool({
  description: "Renews, if the user agrees.",
  inputSchema: z.object({}),
  execute: (_, { turn }) => turn.ask("Renew?", { choices: ["yes", "no"], inChat: true }),
});

const buy = defineTool({
  description: "Buys.",
  inputSchema: z.object({}),
  needsApproval: true,
  answeredBy: "user",
  execute: () => "ticket",
});

/** Some topics have a question, whose answer is the finding. */
async function research(turn: Turn): Promise<unknown> {
  const topic = turn.input;
  if (topic.startsWith("buy"))
    return turn.tools({ buy }).buy.execute({}, { toolCallId: "buy", messages: [] });
  if (topic.startsWith("seat")) return turn.ask("Which seat?", { answeredBy: "user" });
  if (topic.startsWith("fraud"))
    await Promise.all([turn.ask("Is it fraud?", { answeredBy: "staff" }), turn.ask("Why fraud?")]);
  return topic;
}

const desk = defineAgent({
  name: "desk",
  instructions: "Help.",
  model,
  tools: { renew },
  calls: [{ to: "researcher", background: true }],
});

const researcher = defineAgent({
  name: "researcher",
  internal: true,
  async step(turn) {
    await turn.waitFor(turn.input);
    const appendix = turn.input.startsWith("long") ? " word".repeat(40_000) : "";
    return turn.finish({ output: `found ${await research(turn)}${appendix}` });
  },
});

export interface Job {
  readonly name: string;
  /** Where its start stands. */
  readonly place: "step" | "effect" | "subagent";
  /** `fails`: until its task is retried. `cancelled`: by its owner. */
  readonly course: "completes" | "fails" | "cancelled";
}

export interface Plan {
  /** The files `FOLDER/started` and `FOLDER/fixed` let the tasks go on. */
  readonly folder: string;
  readonly jobs: readonly Job[];
  /** The owner fails after its starts, until it is retried. */
  readonly fails: boolean;
}

function startJob(turn: Turn, folder: string, job: Job): Promise<string> {
  return turn.start("job", { input: { folder, ...job }, report: true });
}

/** Like `startJob`, but holds its effect open, so that a kill makes it run again. */
function startInEffect(turn: Turn, folder: string, job: Job): Promise<string> {
  return turn.effect("start", job, async () => {
    const id = await startJob(turn, folder, job);
    await waitForFile(`${folder}/started`, turn.signal);
    return id;
  });
}

const planner = defineAgent({
  name: "planner",
  async step(turn) {
    if (!turn.input.startsWith("{")) return turn.finish({ output: "noted" });
    const { folder, jobs, fails } = JSON.parse(turn.input) as Plan;
    const follow = async (job: Job): Promise<void> => {
      const id =
        job.place === "subagent"
          ? (await turn.call("starter", { input: { folder, job } })).output
          : await (job.place === "step" ? startJob : startInEffect)(turn, folder, job);
      if (job.course === "cancelled") await turn.cancel(id);
    };
    await Promise.all(jobs.map(follow));
    if (fails && !existsSync(`${folder}/fixed`)) throw new NonRetryableError("the plan is broken");
    return turn.finish({ output: "started" });
  },
});

const starter = defineAgent({
  name: "starter",
  internal: true,
  async step(turn) {
    const { folder, job } = JSON.parse(turn.input) as { folder: string; job: Job };
    return turn.finish({ output: await startInEffect(turn, folder, job) });
  },
});

const job = defineAgent({
  name: "job",
  internal: true,
  async step(turn) {
    const { folder, name, course } = JSON.parse(turn.input) as Job & { folder: string };
    await turn.waitFor("work");
    await turn.effect("work", name, (key) =>
      appendFileSync(`${folder}/ledger`, `${name} ${key}\n`),
    );
    if (course === "fails" && !existsSync(`${folder}/fixed-${name}`))
      throw new NonRetryableError("the job is broken");
    return turn.finish({ output: name });
  },
});

export default defineTeam({
  name: "background",
  entry: "desk",
  memory: true,
  agents: [desk, researcher, planner, starter, job],
});
