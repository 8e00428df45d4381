/**
 * Runs `turn.generate`: asks the model, calls the tools that it asks for, and repeats. Each model
 * call and each tool call is an effect of its own, so a recorded answer is never paid for again and
 * a recorded tool call is never repeated.
 *
 * - It calls the model, decides and runs tools with the same functions as round.ts. Its requests
 *   keep the form that they had in earlier releases, because recorded calls are identified by them.
 * - What a round asks the model depends only on recorded values, so it is the same in every start.
 */

import { decodeModelResponse, getCutShort, type ModelResponse, TriadError } from "@triad/protocol";
import type { ModelMessage } from "ai";
import { stringifyReleasedSchema, stringifySchema } from "../authoring/answer-schema.ts";
import type { Generated, GeneratedToolCall, GenerateOptions } from "../authoring/turn.ts";
import { toStepFailure } from "../effects/errors/step-failure.ts";
import { mayHaveHappened } from "../effects/errors/unknown-outcome.ts";
import { shortenToolNames } from "../effects/tool-names.ts";
import type { Model, ModelRequest } from "../model.ts";
import { callModel, type GenerationPorts, type ModelInvocation } from "../models/call-model.ts";
import { assertHasText, createCutShortError, createSpentRoundsError } from "../models/early-end.ts";
import { addFileReader, type ReadableFileList } from "../models/file-reader.ts";
import { checkOptions, toToolSpecs } from "../models/generate-options.ts";
import { rotateModels } from "../models/model-list.ts";
import type { ModelTry } from "../models/model-retries.ts";
import { type RoundRequest, RoundRequests } from "../models/rounds/round-requests.ts";
import { runTools } from "../models/run-tools.ts";
import { hashSetup } from "../models/tool-size.ts";
import { bindToolSearch } from "../tools/tool-search.ts";
import { describeOutputSchema } from "../tools/typed-answer.ts";
import { decide, INVALID_ANSWERS_MAX } from "./decide.ts";

export const ROUNDS_DEFAULT = 8;
const MORE_ROUNDS =
  "raise `roundsMax`. For long tasks, give the agent `instructions` instead of a `step`: it then has 100 rounds, or as many as you allow (docs/agents/agents.md)";

export async function generate(
  request: ModelRequest,
  rawOptions: GenerateOptions,
  ports: GenerationPorts,
): Promise<Generated> {
  checkOptions(rawOptions);
  const options = {
    ...rawOptions,
    tools: bindToolSearch(shortenToolNames(rawOptions.tools ?? {})),
  };
  const { schema, roundsMax = ROUNDS_DEFAULT, onDoubt } = options;
  const outputTokensMax = options.outputTokensMax ?? ports.settings?.outputTokensMax;
  const requests = new RoundRequests(
    addOutputSchema(request, schema, stringifyReleasedSchema),
    addOutputSchema(request, schema, stringifySchema),
    options,
    ports,
  );
  const toolCalls: GeneratedToolCall[] = [];
  const spent = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
  let roundsLeft = roundsMax;
  let invalidAnswers = 0;

  for (;;) {
    const isLast = roundsLeft <= 1;
    const toolsOver = isLast && toolCalls.length > 0;
    const { response, record } = await requestResponse(
      requests.next(toolsOver),
      isLast,
      options,
      ports,
    );
    spent.tokensIn += response.usage.tokensIn;
    spent.tokensOut += response.usage.tokensOut;
    spent.costUsd += response.usage.costUsd;

    const wantsTools = response.toolCalls.length > 0;
    const roundsSpent = toolsOver || (isLast && wantsTools);
    const text = roundsSpent
      ? findLastText([...requests.rounds, response], roundsMax)
      : response.text;
    const cutShort = getCutShort(response);
    const createResult = (output: unknown): Generated => ({
      text,
      toolCalls,
      ...spent,
      ...(cutShort && { cutShort }),
      ...(roundsSpent && { roundsSpent }),
      ...(schema && { output }),
    });
    // After a tool has run, the step's own code judges an empty text.
    const needsText = schema === undefined && toolCalls.length === 0 && (isLast || !wantsTools);
    if (needsText) assertHasText(response, ports.declared, outputTokensMax);
    const decision = await decide(
      { ...response, text },
      {
        model: ports.declared,
        isLast: isLast || !wantsTools,
        mustFit: invalidAnswers >= INVALID_ANSWERS_MAX,
        onSilence: "accept",
        schema,
        check: (output) => runCheck(createResult(output), options),
        schemaName: "the schema",
        roundsMax,
        outputTokensMax,
      },
    );

    switch (decision.kind) {
      case "answer":
        return createResult(decision.output);
      case "again":
        invalidAnswers++;
        await requests.addReply(response, decision.reply ?? "");
        break;
      case "tools": {
        roundsLeft--;
        const tools = addFileReader(options.tools, record, ports.files);
        const getMessages = (): ModelMessage[] => requests.getMessages();
        const toolResults = await runTools(
          response.toolCalls,
          { tools, onDoubt, getMessages },
          ports,
        );
        toolCalls.push(...toolResults.map(({ call }) => call));
        await requests.addToolResults(response, toolResults);
      }
    }
  }
}

function addOutputSchema(
  request: ModelRequest,
  schema: GenerateOptions["schema"],
  stringify: typeof stringifySchema,
): ModelRequest {
  if (schema === undefined) return request;
  const instructions = [request.system, describeOutputSchema(schema, stringify)].filter(
    (text) => text !== undefined,
  );
  return { ...request, system: instructions.join("\n\n"), schema };
}

/** An incomplete answer is an error, unless the call itself has set the limit that it has reached. */
export function findIncompleteError(
  { text, cutShort, roundsSpent }: Generated,
  { outputTokensMax, roundsMax }: GenerateOptions,
  model: string | undefined,
): TriadError | undefined {
  if (cutShort === "filter" || (cutShort === "length" && outputTokensMax === undefined))
    return createCutShortError(cutShort, model, text);
  if (roundsSpent !== true || roundsMax !== undefined) return undefined;
  return createSpentRoundsError(`it has used all ${ROUNDS_DEFAULT} rounds; ${MORE_ROUNDS}`, text);
}

/** The text to return if the model still asks for tools in its last round. */
function findLastText(rounds: readonly { readonly text: string }[], roundsMax: number): string {
  const last = rounds.findLast(({ text }) => text !== "");
  if (last !== undefined) return last.text;
  const message = `the model still called tools in round ${roundsMax}, the last one; ${MORE_ROUNDS}`;
  throw new TriadError("TRIAD_MODEL_FAILED", message, { retryable: false, roundsMax });
}

/** Runs the author's `check`, and returns its objection to the answer, if it has one. */
async function runCheck(
  generated: Generated,
  { check }: GenerateOptions,
): Promise<string | undefined> {
  try {
    return (await check?.(generated)) ?? undefined;
  } catch (error) {
    return toStepFailure(error).error.message;
  }
}

async function requestResponse(
  { call, requestFor }: RoundRequest,
  isLast: boolean,
  options: GenerateOptions,
  ports: GenerationPorts,
): Promise<{ readonly response: ModelResponse; readonly record: ReadableFileList }> {
  const stream = options.stream === true && !ports.holdsText;
  const showsThoughts = stream && ports.showsThoughts;
  let isCalled = false;
  const hashTools = (): Promise<string | undefined> =>
    hashSetup(toToolSpecs(options.tools ?? {}), ports.settings);
  // A response from another run's recording fits only if its tools and settings were the same.
  const isAnsweredBy = async ({ setup }: { readonly setup?: string }): Promise<boolean> =>
    setup === (await hashTools());
  let skippedModels = 0;
  // A stream that breaks after its first text ends the attempt. So each further attempt begins with
  // the next model of the list.
  const onRepeat = (): void => {
    if (stream) skippedModels = ports.attempt - 1;
  };
  const record = (await ports.effects.run(
    { ...call, request: { ...call.request, isAnsweredBy }, hooks: { onRepeat } },
    async (idempotencyKey) => {
      isCalled = true;
      const setup = await hashTools();
      // With another `onDoubt`, the journal decides whether to repeat a call with an unknown
      // outcome.
      const mayRepeat = (error: unknown): boolean =>
        call.onDoubt === "sameKey" || !mayHaveHappened(error);
      const buildOrder = ({ keySuffix }: ModelTry, model: Model): ModelInvocation => ({
        request: {
          ...ports.settings,
          ...requestFor(model),
          idempotencyKey: idempotencyKey + keySuffix,
        },
        stream,
        isLast,
        recorded: { setup, ...(showsThoughts && { show: { reasoning: true } }) },
        onThought: showsThoughts ? (piece) => ports.emit(piece, "thoughts") : undefined,
      });
      const models = rotateModels(await ports.listModels(), skippedModels);
      return callModel({ models, tools: options.tools ?? {}, mayRepeat, buildOrder }, ports);
    },
  )) as ReadableFileList;
  const response = decodeModelResponse(record);
  // Counts for this step even if an earlier start paid for it.
  ports.spend(response.usage);
  // A new call has already emitted its pieces. A recorded answer is emitted as a whole.
  if (!isCalled && stream) ports.emit(response.text);
  return { response, record };
}
