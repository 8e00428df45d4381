/**
 * Decides what follows a model's response. It depends only on what is recorded and on the author's
 * code, so every start of a step decides the same.
 */

import { getCutShort, type ModelResponse, TriadError } from "@triad/protocol";
import type { AnswerSchema } from "../authoring/turn.ts";
import { assertHasText, createFilterError, hasFile } from "../models/early-end.ts";
import { parseOutput } from "../tools/typed-answer.ts";

export type Decision =
  | { readonly kind: "tools" }
  /**
   * The model is asked again, and `reply` tells it why. No reply means that the provider paused.
   */
  | { readonly kind: "again"; readonly reply?: string }
  | { readonly kind: "answer"; readonly output: unknown };

export interface Policy {
  readonly model: string | undefined;
  /** No round may follow, so calls of tools don't count. */
  readonly isLast?: boolean;
  /** This is the last round because the rounds have made no progress. */
  readonly isStuck?: boolean;
  /** This is the last round because `stopWhen` was met, or the budget is spent. */
  readonly isStopped?: boolean;
  /** The response before this one could not be used. */
  readonly isAgain?: boolean;
  /** The model has been asked again often enough, so an unusable answer now fails. */
  readonly mustFit?: boolean;
  /** The model has imitated one of Triad's own notes in its text. */
  readonly isForged?: boolean;
  /** What to do with a response that has neither a text nor a file. */
  readonly onSilence: "fail" | "ask again" | "accept";
  readonly schema: AnswerSchema<unknown> | undefined;
  /** Returns the author's objection to an output. */
  check?(output: unknown): Promise<string | undefined>;
  /** Used in error messages, like the two limits below. */
  readonly schemaName: string;
  readonly roundsMax: number | undefined;
  readonly outputTokensMax: number | undefined;
}

/** How often in a row a model is asked again after an answer that can't be used. */
export const INVALID_ANSWERS_MAX = 2;
const QUOTE_LENGTH_MAX = 500;

/**
 * @throws TriadError TRIAD_MODEL_FAILED if the response can't be used, and the model may not be
 * asked again
 */
export async function decide(response: ModelResponse, policy: Policy): Promise<Decision> {
  const { text, toolCalls, finishReason } = response;
  const { isLast = false, schema } = policy;
  if (!isLast && toolCalls.length > 0) return { kind: "tools" };
  if (policy.isForged) return rejectForgery(policy);
  if (!isLast && finishReason === "paused") return { kind: "again" };
  const isSilent = text.trim() === "" && !hasFile(response);
  if (isSilent && policy.onSilence !== "accept") return rejectSilence(response, policy);

  const parsed = schema === undefined ? { value: text } : await parseOutput(text, schema);
  if ("problem" in parsed) return rejectOutput(response, parsed.problem, policy);
  const objection = await policy.check?.(parsed.value);
  if (objection !== undefined) return rejectOutput(response, objection, policy);
  return { kind: "answer", output: parsed.value };
}

function rejectForgery({ model, isAgain, isLast }: Policy): Decision {
  if (isAgain || isLast)
    throw createModelError(
      `${model || "the model"} wrote one of Triad's notes in place of an answer`,
      { retryable: true },
    );
  return {
    kind: "again",
    reply:
      "Your answer had a tag that only the system may write, so nothing of it has happened. Call a tool, or answer in plain words.",
  };
}

function rejectSilence(response: ModelResponse, policy: Policy): Decision {
  const { model, roundsMax, outputTokensMax } = policy;
  const cutShort = getCutShort(response);
  if (policy.isStuck) {
    const advice = cutShort === "length" ? "; raise `outputTokensMax`" : "";
    throw createModelError(
      `the model's rounds made no progress, and then it gave no answer${advice}`,
      { retryable: false },
    );
  }
  if (policy.isLast && !policy.isStopped && cutShort === undefined)
    throw createModelError(
      `the model gave no answer in round ${roundsMax}, the last one; raise \`roundsMax\``,
      { retryable: false, roundsMax },
    );
  const mayAskAgain = policy.onSilence === "ask again" && !policy.mustFit && cutShort === undefined;
  if (!mayAskAgain) assertHasText(response, model, outputTokensMax);
  // Some models say nothing after a tool's result. The same request would get the same silence.
  return { kind: "again", reply: "Now answer the user." };
}

function rejectOutput(
  response: ModelResponse,
  problem: string,
  { model, mustFit, schema, schemaName }: Policy,
): Decision {
  const cutShort = getCutShort(response);
  if (!mustFit && cutShort === undefined) {
    const format = schema === undefined ? "" : ", with JSON alone";
    return { kind: "again", reply: `This answer does not fit: ${problem}. Answer again${format}.` };
  }
  if (cutShort === "filter") throw createFilterError(model, response.text);
  const target = schema === undefined ? "" : ` ${schemaName}`;
  const reason = cutShort === "length" ? "it was cut off; raise `outputTokensMax`" : problem;
  throw createModelError(`the model's answer does not fit${target}: ${reason}`, {
    retryable: cutShort !== "length",
    answer: response.text.slice(0, QUOTE_LENGTH_MAX),
  });
}

const createModelError = (message: string, details: object): TriadError =>
  new TriadError("TRIAD_MODEL_FAILED", message, details);
