/**
 * Runs `turn.generate`: asks the model, calls the tools that it asks for, and repeats. Each model
 * call and each tool call is an effect of its own, so a recorded answer is never paid again and a
 * recorded tool call never repeated.
 *
 * - What a round asks the model depends only on recorded values, so it is the same in every start.
 */
import { TriadError } from "@triad/protocol";
import type { Generated, GeneratedToolCall, GenerateOptions } from "../authoring/turn.ts";
import { failureOf } from "../effects/step-failure.ts";
import { mayHaveHappened } from "../effects/uncertain-outcome.ts";
import type { ModelAnswer, ModelRequest, ToolCall } from "../model.ts";
import { askedFor, readAnswer } from "../tools/typed-answer.ts";
import type { Spent } from "./ask-model.ts";
import { callModel, type GenerationPorts } from "./call-model.ts";
import { checkSaid, withheld } from "./early-end.ts";
import { withReader } from "./file-reader.ts";
import { checkOptions, toolSpecs } from "./generate-options.ts";
import { beginningAt } from "./model-list.ts";
import { type RoundRequest, RoundRequests } from "./round-requests.ts";
import { setupDigest } from "./tool-size.ts";
import { roundOf, useAll, useTool } from "./use-tool.ts";

const ROUNDS_DEFAULT = 8;
export const MORE_ROUNDS: string =
  "raise `roundsMax`. For long tasks, give the agent `instructions` instead of a `step`: it then has 100 rounds, or as many as you allow (docs/agents.md)";

type Answer = ModelAnswer & Spent;

/** How many times the model is asked again after an answer that does not fit the schema. */
const MISFITS_MAX = 2;
/** How much of an unusable answer its error quotes. */
const SAID_LENGTH_MAX = 500;

export function generate(
  asked: ModelRequest,
  options: GenerateOptions,
  ports: GenerationPorts,
): Promise<Generated> {
  checkOptions(options);
  return new Generation(asked, options, ports).run();
}

class Generation {
  private readonly requests: RoundRequests;
  private readonly options: GenerateOptions;
  private readonly ports: GenerationPorts;
  private readonly toolCalls: GeneratedToolCall[] = [];
  private readonly spent = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
  private roundsLeft: number;
  private misfits = 0;

  constructor(asked: ModelRequest, options: GenerateOptions, ports: GenerationPorts) {
    const { schema, roundsMax = ROUNDS_DEFAULT } = options;
    const system =
      schema === undefined
        ? undefined
        : [asked.system, askedFor(schema)].filter((part) => part !== undefined).join("\n\n");
    this.requests = new RoundRequests(
      system === undefined ? asked : { ...asked, system, schema },
      options,
      ports,
    );
    this.options = options;
    this.ports = ports;
    this.roundsLeft = roundsMax;
  }

  async run(): Promise<Generated> {
    for (;;) {
      const toolsOver = this.roundsLeft <= 1 && this.toolCalls.length > 0;
      const answer = await this.ask(toolsOver);
      const { text, calls = [], cutShort } = answer;
      const isSpent = toolsOver || (calls.length > 0 && --this.roundsLeft <= 0);
      if (calls.length > 0 && !isSpent) {
        await this.useTools(answer, calls);
        continue;
      }
      const said = isSpent ? this.lastSaid(text) : text;
      const more = {
        ...(cutShort === undefined ? {} : { cutShort }),
        ...(isSpent ? { roundsSpent: true as const } : {}),
      };
      const generated = { text: said, toolCalls: this.toolCalls, ...this.spent, ...more };
      if (this.options.schema === undefined) {
        if (this.toolCalls.length === 0)
          checkSaid(
            answer,
            this.ports.declared,
            this.options.outputTokensMax ?? this.ports.settings?.outputTokensMax,
          );
        const problem = await refusalOf(generated, this.options);
        if (problem === undefined) return generated;
        await this.complain(answer, problem);
        continue;
      }
      const read = await readAnswer(said, this.options.schema);
      const typed = "value" in read ? { ...generated, output: read.value } : generated;
      const refusal = "value" in read ? await refusalOf(typed, this.options) : read.problem;
      if (refusal === undefined) return typed;
      await this.complain(answer, refusal);
    }
  }

  private async ask(toolsOver: boolean): Promise<Answer> {
    const answer = await askOnce(
      this.requests.next(toolsOver),
      this.roundsLeft <= 1,
      this.options,
      this.ports,
    );
    this.spent.tokensIn += answer.tokensIn;
    this.spent.tokensOut += answer.tokensOut;
    this.spent.costUsd += answer.costUsd;
    return answer;
  }

  private async useTools(answer: Answer, calls: readonly ToolCall[]): Promise<void> {
    const { text, parts } = answer;
    const tools = withReader(this.options.tools ?? {}, answer, this.ports.files);
    const ends = await useAll(calls, tools, (call) =>
      useTool(call, tools, { onDoubt: this.options.onDoubt }, this.ports),
    );
    this.toolCalls.push(...ends.map(({ call }) => call));
    await this.requests.add({
      text,
      calls,
      ...roundOf(ends),
      ...(parts === undefined ? {} : { parts }),
    });
  }

  /** The text to return if the model still asks for tools in its last round. */
  private lastSaid(text: string): string {
    const said =
      text === "" ? this.requests.rounds.findLast((round) => round.text !== "")?.text : text;
    if (said !== undefined) return said;
    const { roundsMax = ROUNDS_DEFAULT } = this.options;
    const message = `the model still called tools in round ${roundsMax}, the last one; ${MORE_ROUNDS}`;
    throw new TriadError("TRIAD_MODEL_FAILED", message, { retryable: false, roundsMax });
  }

  /** Tells the model what is wrong with its answer, to ask again. */
  private async complain({ text, cutShort }: Answer, problem: string): Promise<void> {
    if (this.misfits++ < MISFITS_MAX && cutShort === undefined) {
      await this.requests.add({
        text,
        calls: [],
        results: [],
        reply: `This answer does not fit: ${problem}. Answer again${this.options.schema === undefined ? "" : ", with JSON alone"}.`,
      });
      return;
    }
    if (cutShort === "filter") throw withheld(this.ports.declared, text);
    const why = cutShort === "length" ? "it was cut off; raise `outputTokensMax`" : problem;
    throw new TriadError(
      "TRIAD_MODEL_FAILED",
      `the model's answer does not fit${this.options.schema === undefined ? "" : " the schema"}: ${why}`,
      {
        retryable: cutShort !== "length",
        answer: text.slice(0, SAID_LENGTH_MAX),
      },
    );
  }
}

/** What the author's `check` says against the answer. */
async function refusalOf(
  generated: Generated,
  { check }: GenerateOptions,
): Promise<string | undefined> {
  try {
    return (await check?.(generated)) ?? undefined;
  } catch (error) {
    return failureOf(error).error.message;
  }
}

async function askOnce(
  { call, requestFor }: RoundRequest,
  isLast: boolean,
  options: GenerateOptions,
  ports: GenerationPorts,
): Promise<Answer> {
  const stream = options.stream === true && !ports.holdsText;
  let isCalled = false;
  const setupOf = (): Promise<string | undefined> =>
    setupDigest(toolSpecs(options.tools ?? {}), ports.settings);
  const isAnsweredBy = async ({ setup }: { readonly setup?: string }): Promise<boolean> =>
    setup === (await setupOf());
  let { models } = ports;
  // A stream that breaks after its first text ends the attempt.
  const onRepeat = (): void => {
    if (stream) models = beginningAt(ports.models, ports.attempt - 1);
  };
  const answer = (await ports.effects.run(
    { ...call, isAnsweredBy, onRepeat },
    async (idempotencyKey) => {
      isCalled = true;
      const setup = await setupOf();
      // With another policy, the journal decides about a call that may have happened.
      const mayRepeat = (error: unknown): boolean =>
        call.onDoubt === "sameKey" || !mayHaveHappened(error);
      return callModel(
        options.tools ?? {},
        { ...ports, models, mayRepeat },
        (_declared, model) => ({
          request: { ...ports.settings, ...requestFor(model), idempotencyKey },
          stream,
          isLast,
          recorded: { setup },
        }),
      );
    },
  )) as Answer;
  // Counts for this step even if an earlier start paid for it.
  ports.spend(answer);
  // A new call has already emitted its pieces. A recorded answer is emitted as a whole.
  if (!isCalled && stream) ports.emit(answer.text);
  return answer;
}
