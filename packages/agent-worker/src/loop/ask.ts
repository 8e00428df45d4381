/**
 * Asks the model of a round, as a recorded call. The call is known by its place, and its request is prepared inside the effect. So a replay reads no history, and
 * neither newer events nor edited instructions can change a call that a person has approved.
 */
import type { Json, SentRequest } from "@triad/protocol";
import type { Tool } from "../authoring/turn.ts";
import { beforeNote } from "../core/index.ts";
import type { EffectCall } from "../effects/effect-call.ts";
import type { ModelAnswer } from "../model.ts";
import type { Spent } from "../models/ask-model.ts";
import { callModel } from "../models/call-model.ts";
import { withFileBytes, withStoredFiles } from "./made-files.ts";
import type { Plan, Prepared } from "./prepare.ts";
import type { RoundPorts } from "./round-ports.ts";

export interface Answer extends ModelAnswer, Spent, Plan {
  readonly model: string;
  /** The same in every replay, and another one if the model is asked anew. */
  readonly callsId: string;
  /** The model wrote one of Triad's notes. The answer ends before it. */
  readonly isForged?: true;
}

/** @param prepare called at most once, and not at all if the answer is recorded */
export async function ask(
  prepare: () => Promise<(model: string | undefined) => Prepared>,
  tools: Readonly<Record<string, Tool>>,
  ports: RoundPorts,
): Promise<Answer> {
  const { dispatch, definition, generation } = ports;
  // A typed answer is no text for people.
  const streams = definition.output === undefined && !generation.holdsText;
  const input = {
    model: generation.declared,
    prompt: `(round ${(dispatch.rounds ?? 0) + 1}: the instructions, and the conversation so far)`,
  };
  let preparing: ReturnType<typeof prepare> | undefined;
  let sent: SentRequest | undefined;
  const call: EffectCall = {
    ...{ kind: "model", name: "generate", id: "round", input, lasting: null, onDoubt: "sameKey" },
    hasProviderTools: Object.values(tools).some(({ type }) => type === "provider"),
    request: () => sent,
    async isAnsweredBy({ model, request }: Partial<Answer>) {
      preparing ??= prepare();
      const preparedFor = await preparing;
      if (!generation.models.some(({ declared = "" }) => declared === model)) return false;
      const { plan, released } = preparedFor(model || undefined);
      return plan.request === request || released().key === request;
    },
  };
  const answer = (await generation.effects.run(call, async (key) => {
    const preparedFor = await (preparing ?? prepare());
    return callModel(tools, generation, async (model) => {
      const { request, plan, released, sent: shown } = preparedFor(model);
      sent = shown;
      return {
        request: { ...request, messages: await withFileBytes(request.messages ?? [], generation), idempotencyKey: key },
        ...{ released, isBuilt: true, holdsNotes: true },
        stream: streams && plan.summaryUpTo === undefined,
        recorded: { ...plan, model: model ?? "", callsId: key.slice(0, 12) },
        finish: (given) => withStoredFiles(plan.summaryUpTo === undefined ? withoutNotes(given) : given, ports),
      };
    });
  })) as Answer;
  generation.spend(answer);
  if (sent === undefined && streams && answer.summaryUpTo === undefined) generation.emit(answer.text);
  return answer;
}

function withoutNotes(answer: ModelAnswer): ModelAnswer & Pick<Answer, "isForged"> {
  const text = beforeNote(answer.text);
  if (text === answer.text) return answer;
  if (!Array.isArray(answer.parts)) return { ...answer, text, isForged: true };
  const others = (answer.parts as readonly { readonly type: string }[]).filter(({ type }) => type !== "text");
  return { ...answer, text, isForged: true, parts: others as Json };
}
