/**
 * A step whose simulated model calls a tool in each round, with `turn.generate` or with the AI SDK.
 */
import type { Json, ModelAnswer } from "@triad/protocol";
import { generateText, isStepCount, type ToolSet } from "ai";
import { z } from "zod";
import { LAZY_SDK } from "../../src/adapters/lazy-sdk.ts";
import type { StepAgentOptions, Tool } from "../../src/index.ts";
import type { ModelRequest } from "../../src/model.ts";
import { StepStarts } from "./step-starts.ts";

export const FORMS = ["turn.generate", "turn.model"] as const;

export interface Loop {
  readonly form: (typeof FORMS)[number];
  readonly rounds: number;
  readonly system?: () => string;
  /** What the model says, and what it passes to the tool beside the number of the round. */
  readonly text?: string;
  readonly argument?: string;
  /** Calls in each round. */
  readonly calls?: number;
  readonly result?: (n: number) => Json;
  readonly tool?: Partial<Tool>;
}

export const fileOf = (n: number, lines: number = 250): string =>
  `line of file ${n} `.repeat(lines);

/** The number of the last round that a request shows. */
export const roundIn = ({ rounds = [] }: ModelRequest): number =>
  Number(rounds.at(-1)?.calls[0]?.id.split("_")[1] ?? 0);

export function stepOf(
  { form, system = () => "You read files.", result = fileOf, tool }: Loop,
  called: number[] = [],
): StepAgentOptions["step"] {
  const execute = ({ n }: { n: number }): Json => {
    called.push(n);
    return result(n);
  };
  const tools = {
    read: {
      description: "reads",
      inputSchema: z.object({ n: z.number(), text: z.string() }),
      execute,
      ...tool,
    } as Tool,
  };
  return async (turn) => {
    const asked = { system: system(), prompt: "Read all." };
    const { text } =
      form === "turn.generate"
        ? await turn.generate({ ...asked, tools, roundsMax: 1_000 })
        : await generateText({
            ...asked,
            model: turn.model(),
            tools: turn.tools(tools) as unknown as ToolSet,
            stopWhen: isStepCount(1_000),
          });
    return turn.finish({ output: text });
  };
}

export function answerOf(
  { rounds, text = "", argument = "", calls = 1 }: Loop,
  request: ModelRequest,
): ModelAnswer {
  const n = roundIn(request) + 1;
  const wanted = Array.from({ length: calls }, (_, i) => ({
    id: `c_${n}_${i}`,
    name: "read",
    input: { n, text: argument },
  }));
  return {
    tokensIn: 1,
    tokensOut: 1,
    ...(n > rounds ? { text: "done" } : { text, calls: wanted }),
  };
}

export class ToolLoop extends StepStarts {
  /** The rounds of all calls of the tool. */
  readonly called: number[];

  constructor(loop: Loop, contextTokens: number) {
    const called: number[] = [];
    super(stepOf(loop, called));
    this.called = called;
    this.contextTokens = contextTokens;
    this.sdk = LAZY_SDK;
    this.answer = (request) => answerOf(loop, request);
  }
}
