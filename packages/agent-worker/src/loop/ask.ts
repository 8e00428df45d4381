/**
 * Asks the model of a round, as a recorded call. The call is known by its place, and its request is
 * prepared inside the effect. So a replay reads no history, and neither newer events nor edited
 * instructions can change a call that a person has approved.
 */
import { type Json, type SentRequest, TriadError } from "@triad/protocol";
import type { Tool } from "../authoring/turn.ts";
import { beforeNote } from "../core/index.ts";
import type { EffectCall } from "../effects/effect-call.ts";
import type { ModelAnswer } from "../model.ts";
import type { Spent } from "../models/ask-model.ts";
import { callModel, isEmpty, type ModelOrder } from "../models/call-model.ts";
import { withheld } from "../models/early-end.ts";
import { beginningAt, type ListedModel } from "../models/model-list.ts";
import { withFileBytes, withStoredFiles } from "./made-files.ts";
import type { Plan, Prepare, Prepared } from "./prepare.ts";
import { Tries } from "./recover.ts";
import type { RoundPorts } from "./round-ports.ts";

export interface Answer extends ModelAnswer, Spent, Plan {
  readonly model: string;
  /** The same in every replay, and another one if the model is asked anew. */
  readonly callsId: string;
  /** The model wrote one of Triad's notes. The answer ends before it. */
  readonly isForged?: true;
  /** Why the request has `less`. */
  readonly why?: string;
}

/** @param prepare called at most once, and not at all if the answer is recorded */
export async function ask(
  prepare: () => Promise<Prepare>,
  tools: Readonly<Record<string, Tool>>,
  ports: RoundPorts,
): Promise<Answer> {
  const { dispatch, generation } = ports;
  const input = {
    model: generation.declared,
    prompt: `(round ${(dispatch.rounds ?? 0) + 1}: the instructions, and the conversation so far)`,
  };
  let preparing: ReturnType<typeof prepare> | undefined;
  let sent: SentRequest | undefined;
  let skipped = 0;
  const call: EffectCall = {
    kind: "model",
    name: "generate",
    id: "round",
    input,
    lasting: null,
    onDoubt: "sameKey",
    hasProviderTools: Object.values(tools).some(({ type }) => type === "provider"),
    request: () => sent,
    // A stream that breaks after its first text ends the attempt.
    onRepeat() {
      if (streams(ports)) skipped = dispatch.attempt - 1;
    },
    async isAnsweredBy({ model, request, less }: Partial<Answer>) {
      preparing ??= prepare();
      const preparedFor = await preparing;
      if (!generation.models.some(({ declared = "" }) => declared === model)) return false;
      const { plan, released } = await preparedFor(model || undefined, less);
      return plan.request === request || released().key === request;
    },
  };
  const answer = (await generation.effects.run(call, async (key) => {
    const tries = new Tries(
      await (preparing ?? prepare()),
      await ports.history(),
      dispatch.attempt >= ports.definition.retry.attempts,
    );
    const { first } = await tries.next(generation.declared);
    const askedOf = async (model: string | undefined): Promise<ModelOrder> => {
      const prepared = await tries.next(model);
      sent = prepared.sent;
      return orderOf(
        prepared,
        { model: model ?? "", callsId: key.slice(0, 12), ...tries.whyOf(model) },
        key,
        ports,
      );
    };
    for (let models = beginningAt(generation.models, first + skipped); ; ) {
      const failures: (readonly [ListedModel, unknown])[] = [];
      try {
        return await callModel(
          tools,
          { ...generation, models, failed: (...failure) => failures.push(failure) },
          askedOf,
        );
      } catch (error) {
        if (failures.at(-1)?.[1] !== error) throw error;
        models = await tries.after(failures);
        if (models.length === 0) throw error;
      }
    }
  })) as Answer;
  generation.spend(answer);
  if (sent === undefined && streams(ports) && answer.summaryUpTo === undefined)
    generation.emit(answer.text);
  return answer;
}

/** A typed answer is no text for people. */
export const streams = ({ definition, generation }: RoundPorts): boolean =>
  definition.output === undefined && !generation.holdsText;

async function orderOf(
  { request, plan, released, isAuthors }: Prepared,
  about: object,
  key: string,
  ports: RoundPorts,
): Promise<ModelOrder> {
  const { definition, generation } = ports;
  const isSummary = plan.summaryUpTo !== undefined;
  // The record says what was shown, so that a later version of the agent changes no earlier answer.
  const show = isSummary || generation.holdsText ? undefined : definition.show;
  // Another request must not have the key of the refused one.
  const idempotencyKey = plan.less === undefined ? key : `${key}-${plan.request.slice(0, 8)}`;
  return {
    request: {
      ...request,
      messages: await withFileBytes(request.messages ?? [], generation),
      idempotencyKey,
    },
    released,
    holdsNotes: true,
    ...(isAuthors ? {} : { isBuilt: true }),
    stream: streams(ports) && !isSummary,
    isReduced: (plan.less?.events.length ?? 0) > 0,
    isLast: isSummary || plan.isLast === true,
    onThought: show?.reasoning === true ? (piece) => generation.emit(piece, "thoughts") : undefined,
    recorded: { ...plan, ...about, ...(show && { show }) },
    check: isSummary ? checkSummary : checkAnswer,
    finish: (given) => withStoredFiles(isSummary ? given : withoutNotes(given), ports),
  };
}

/** A summary replaces its events for good, so half of one must not count. */
function checkSummary({ text, cutShort, calls }: ModelAnswer): void {
  if (text.trim() !== "" && cutShort === undefined && calls === undefined) return;
  const what = cutShort === undefined ? "wrote no summary" : "could not finish its summary";
  throw new TriadError("TRIAD_MODEL_FAILED", `the model ${what} of the conversation`, {
    retryable: true,
    isBadSummary: true,
  });
}

/** Some providers report a prompt that their filter refuses as an empty answer. */
function checkAnswer(answer: ModelAnswer, model: string | undefined): void {
  if (answer.cutShort === "filter" && isEmpty(answer)) throw withheld(model);
}

function withoutNotes(answer: ModelAnswer): ModelAnswer & Pick<Answer, "isForged"> {
  const text = beforeNote(answer.text);
  if (text === answer.text) return answer;
  if (!Array.isArray(answer.parts)) return { ...answer, text, isForged: true };
  const others = (answer.parts as readonly { readonly type: string }[]).filter(
    ({ type }) => type !== "text",
  );
  return { ...answer, text, isForged: true, parts: others as Json };
}
