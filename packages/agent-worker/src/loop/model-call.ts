/**
 * Calls the model of a round, as a recorded call. The journal identifies the call by its position,
 * and the request is built inside the effect. So a replay reads no history, and neither newer
 * events nor edited instructions can change a tool call that a person has approved.
 */

import {
  decodeModelResponse,
  getCutShort,
  type ModelResponse,
  type SentRequest,
  TriadError,
} from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import type { Turn } from "../authoring/turn.ts";
import { beforeNote } from "../core/index.ts";
import type { RecordedModelCall, RequestDetails } from "../effects/call.ts";
import {
  callModel,
  type GenerationPorts,
  isEmpty,
  type ModelInvocation,
} from "../models/call-model.ts";
import { createFilterError } from "../models/early-end.ts";
import type { ReadableFileList } from "../models/file-reader.ts";
import { rotateModels } from "../models/model-list.ts";
import type { ListedModel, ModelTry } from "../models/model-retries.ts";
import { isToolSearch } from "../tools/tool-search.ts";
import type { BuildRequest, BuiltRequest, RequestPlan } from "./build-request.ts";
import { loadGeneratedFiles, storeGeneratedFiles } from "./generated-files.ts";
import type { RoundContext, ToolSet } from "./round-context.ts";
import { RouteCalls } from "./route-calls.ts";
import { listDynamicCalls, watchProviderCalls } from "./shown-calls.ts";
import { SmallerRequests } from "./smaller-requests.ts";

/** What is recorded beside the response. The names of the fields are stored. */
export interface CallRecord extends RequestPlan, ReadableFileList {
  readonly model: string;
  /**
   * The prefix of the ids of the response's tool calls. It is the same in every replay, and changes
   * if the model is asked anew.
   */
  readonly callsId: string;
  /** The model has imitated one of Triad's own notes. The recorded text ends before that note. */
  readonly isForged?: true;
  /** The provider's error message, if the request leaves something out (`less`). */
  readonly why?: string;
  /** The `activeTools` of a request whose response searches for tools. */
  readonly searchable?: readonly string[];
}

export interface ModelCallResult {
  readonly response: ModelResponse;
  readonly record: CallRecord;
}

interface RoundCall extends Pick<RoundContext, "dispatch" | "agent" | "loadHistory"> {
  readonly turn: Pick<Turn, "file" | "log">;
  readonly tools: ToolSet;
  /** The agent's tools, without those that hand off to other agents or call them. */
  readonly ownTools: ToolSet;
  readonly memberRound: number | undefined;
  /** Called at most once, and not at all if the response is recorded. */
  prepareRequest(): Promise<BuildRequest>;
}

export async function callRoundModel(
  round: RoundCall,
  generation: GenerationPorts,
): Promise<ModelCallResult> {
  const { dispatch, agent, tools, memberRound, prepareRequest, loadHistory } = round;
  const input = {
    model: generation.declared,
    prompt: `(round ${(dispatch.rounds ?? 0) + 1}: the instructions, and the conversation so far)`,
  };
  let requestBuilder: Promise<BuildRequest> | undefined;
  let sentRequest: SentRequest | undefined;
  let skippedModels = 0;
  const call: RecordedModelCall = {
    kind: "model",
    name: "generate",
    id: memberRound === undefined ? "round" : `round ${memberRound}`,
    input,
    stableInput: null,
    hooks: {
      // A stream that breaks after its first text ends the attempt. So each further attempt begins
      // with the next model of the list.
      onRepeat() {
        if (isStreamed(agent, generation)) skippedModels = dispatch.attempt - 1;
      },
    },
    request: {
      providerTools: listProviderTools(tools),
      readSent: () => sentRequest,
      // Checks whether a response from another run's recording belongs to this request. Older
      // releases built the request differently, so their digests count too.
      async isAnsweredBy({ model, request, less }: Partial<CallRecord>) {
        requestBuilder ??= prepareRequest();
        const buildRequest = await requestBuilder;
        const models = await chooseModels((first) => buildRequest(first, less), generation);
        if (!models.some(({ declared = "" }) => declared === model)) return false;
        const { plan, released } = await buildRequest(model || undefined, less);
        return plan.request === request || released().key === request;
      },
    },
  };
  const record = (await generation.effects.run(call, async (key) => {
    const countedAttempts = dispatch.attempt - (dispatch.forgiven ?? 0);
    const isLastChance = countedAttempts >= agent.retry.attempts || generation.outages.hasExpired;
    const requests = new SmallerRequests(
      await (requestBuilder ?? prepareRequest()),
      await loadHistory(),
      isLastChance,
      dispatch.task,
    );
    const buildOrder = async ({
      model,
      cut,
      why,
      keySuffix,
    }: ModelTry<BuiltRequest>): Promise<ModelInvocation> => {
      // `cut` is a smaller request, which is sent after the provider has rejected the whole one.
      const builtRequest = cut ?? (await requests.buildWhole(model.declared));
      const recordFields = {
        model: model.declared ?? "",
        callsId: key.slice(0, 12),
        ...(cut && { why }),
      };
      const invocation = await createInvocation(
        builtRequest,
        recordFields,
        key + keySuffix,
        round,
        generation,
      );
      sentRequest = builtRequest.sent;
      return {
        ...invocation,
        finish(response) {
          // The accepted response may belong to an earlier request than the last one that was sent.
          sentRequest = builtRequest.sent;
          return invocation.finish(response);
        },
      };
    };
    const selectedModels = await chooseModels((first) => requests.buildWhole(first), generation);
    const models = rotateModels(selectedModels, skippedModels);
    return callModel(
      { models, tools, buildOrder, createCutter: (model) => requests.createCutter(model) },
      generation,
    );
  })) as CallRecord;
  const response = decodeModelResponse(record);
  generation.spend(response.usage);
  // Nothing was sent in a replay, so the recorded text is streamed in one piece.
  if (
    sentRequest === undefined &&
    isStreamed(agent, generation) &&
    record.summaryUpTo === undefined
  )
    generation.emit(response.text);
  return { response, record };
}

function listProviderTools(tools: ToolSet): NonNullable<RequestDetails["providerTools"]> {
  return Object.entries(tools)
    .filter(([, { type }]) => type === "provider")
    .map(([name, { execute, readOnly }]) => ({
      name,
      mayWrite: execute === undefined && readOnly !== true,
    }));
}

/** `prepareStep` sees the request for the agent's first model, and may pick others. */
async function chooseModels(
  build: (model: string | undefined) => Promise<BuiltRequest>,
  { listModels }: GenerationPorts,
): Promise<readonly ListedModel[]> {
  const models = await listModels();
  const { first, picked } = await build(models[0]?.declared);
  return picked === undefined ? rotateModels(models, first) : listModels(picked);
}

/** Whether the answer is streamed. A typed answer is not, because it is no text for people. */
export function isStreamed({ output }: AgentDefinition, { holdsText }: GenerationPorts): boolean {
  return output === undefined && !holdsText;
}

/** Combines a request with the callbacks that stream, check and record its response. */
async function createInvocation(
  { request, plan, released, isAuthors, activeTools }: BuiltRequest,
  recordFields: object,
  key: string,
  { turn, dispatch, agent, tools, ownTools, memberRound, loadHistory }: RoundCall,
  generation: GenerationPorts,
): Promise<ModelInvocation & Required<Pick<ModelInvocation, "finish">>> {
  const fileName =
    memberRound === undefined
      ? `answer-${dispatch.step}`
      : `answer-${dispatch.step}-${agent.name}-${memberRound + 1}`;
  const isSummary = plan.summaryUpTo !== undefined;
  // The record says what was shown, so that a later version of the agent changes no earlier answer.
  const show = isSummary || generation.holdsText ? undefined : agent.show;
  // A smaller request must not reuse the idempotency key of the rejected one.
  const idempotencyKey = plan.less === undefined ? key : `${key}-${plan.request.slice(0, 8)}`;
  // For a task of `client.streamChat`, each tool call gets a unique id, under which its input is
  // streamed to the browser.
  const routeCalls = dispatch.hasRoute && new RouteCalls(await loadHistory(), key);
  const renameToolCalls = (response: ModelResponse): ModelResponse =>
    routeCalls?.renameCalls(response) ?? response;
  const showPart = (part: object): void => generation.emit(`${JSON.stringify(part)}\n`, "parts");
  const showProviderCall = watchProviderCalls(showPart);
  // Tool inputs are streamed only if the calls will be made. The response to a smaller request may
  // be discarded, and the calls of a last round never run.
  const streamsInput = plan.less === undefined && request.toolsOver !== true;
  return {
    request: {
      ...request,
      messages: await loadGeneratedFiles(request.messages ?? [], generation),
      idempotencyKey,
    },
    released,
    isMember: dispatch.ensemble,
    holdsNotes: true,
    ...(isAuthors ? {} : { isBuilt: true }),
    stream: isStreamed(agent, generation) && !isSummary,
    isReduced: (plan.less?.events.length ?? 0) > 0 || plan.less?.thoughtsUpTo !== undefined,
    isLast: isSummary || plan.isLast === true,
    onThought: show?.reasoning === true ? (piece) => generation.emit(piece, "thoughts") : undefined,
    onPart:
      dispatch.hasPage &&
      ((part) => {
        showProviderCall(part);
        const piece = streamsInput && routeCalls?.takePiece(part, ownTools);
        if (piece) showPart(piece);
      }),
    recorded: { ...plan, ...recordFields, ...(show && { show }) },
    check: isSummary ? checkSummary : checkAnswer,
    annotate(received) {
      const { text, toolCalls } = renameToolCalls(received);
      return {
        ...(!isSummary && beforeNote(text) !== text && { isForged: true }),
        ...listDynamicCalls(toolCalls, tools),
        ...(activeTools &&
          toolCalls.some(({ name }) => isToolSearch(tools[name])) && { searchable: activeTools }),
      };
    },
    finish: (response) =>
      storeGeneratedFiles(
        isSummary ? response : cutForgedNote(renameToolCalls(response)),
        fileName,
        turn,
      ),
  };
}

/** A summary replaces its events permanently, so an incomplete one is an error. */
function checkSummary(response: ModelResponse): void {
  const { text, toolCalls } = response;
  const cutShort = getCutShort(response);
  if (text.trim() !== "" && cutShort === undefined && toolCalls.length === 0) return;
  const what = cutShort === undefined ? "wrote no summary" : "could not finish its summary";
  throw new TriadError("TRIAD_MODEL_FAILED", `the model ${what} of the conversation`, {
    retryable: true,
    isBadSummary: true,
  });
}

/** If their content filter rejects a prompt, some providers just return an empty response. */
function checkAnswer(response: ModelResponse, model: string | undefined): void {
  if (response.finishReason === "content-filter" && isEmpty(response))
    throw createFilterError(model);
}

/**
 * Cuts the text where the model begins to imitate a `<triad>` note, so that later rounds can't take
 * it for one of Triad's own.
 */
function cutForgedNote(response: ModelResponse): ModelResponse {
  const text = beforeNote(response.text);
  if (text === response.text) return response;
  const parts = response.message.parts.filter(({ type }) => type !== "text");
  return { ...response, text, message: { ...response.message, parts } };
}
