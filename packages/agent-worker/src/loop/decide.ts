/**
 * Decides what follows a model's answer. Pure: it depends only on the recorded answer and the
 * agent, so every start of a round decides the same.
 */
import { TriadError } from "@triad/protocol";
import type { AgentDefinition } from "../authoring/define.ts";
import type { ToolCall } from "../model.ts";
import { checkSaid, hasFile, withheld } from "../models/early-end.ts";
import { readAnswer } from "../tools/typed-answer.ts";
import type { Answer } from "./ask.ts";

export type Next =
  | { readonly kind: "summary"; readonly from: number }
  | { readonly kind: "tools"; readonly calls: readonly ToolCall[] }
  /** The provider goes on when it gets the answer back. */
  | { readonly kind: "resume" }
  /** The answer can't be used, and the model is told why. */
  | { readonly kind: "again"; readonly reply: string }
  | { readonly kind: "answer"; readonly output: unknown };

const SAID_LENGTH_MAX = 500;

/**
 * @param rounds how many the task has committed
 * @throws TriadError TRIAD_MODEL_FAILED if the model has had its chances
 */
export async function decide(
  answer: Answer,
  { output, roundsMax, settings }: AgentDefinition,
  rounds: number,
): Promise<Next> {
  const { model, text, calls, summaryUpTo, isLast, mustFit, cutShort } = answer;
  if (summaryUpTo !== undefined) {
    checkSaid(answer, model, settings?.outputTokensMax);
    return { kind: "summary", from: summaryUpTo };
  }
  if (isLast !== true && calls !== undefined) return { kind: "tools", calls };
  if (answer.isForged === true) return afterForgery(answer);
  if (isLast !== true && answer.isPaused === true) return { kind: "resume" };
  if (text.trim() === "" && !hasFile(answer)) {
    if (answer.isStuck === true)
      throw failed(
        `the model's rounds made no progress, and then it gave no answer${cutShort === "length" ? "; raise `outputTokensMax`" : ""}`,
        {
          retryable: false,
        },
      );
    if (isLast === true && cutShort === undefined)
      throw failed(
        `the model gave no answer in round ${roundsMax}, the last one; raise \`roundsMax\``,
        { retryable: false, roundsMax },
      );
    // Some models say nothing after a tool's result. The same request would get the same silence.
    if (rounds > 0 && mustFit !== true && cutShort === undefined)
      return { kind: "again", reply: "Now answer the user." };
    checkSaid(answer, model, settings?.outputTokensMax);
  }
  if (output === undefined) return { kind: "answer", output: text };
  const read = await readAnswer(text, output);
  return "value" in read
    ? { kind: "answer", output: read.value }
    : afterMisfit(answer, read.problem);
}

function afterForgery({ model, isAgain, isLast }: Answer): Next {
  if (isAgain === true || isLast === true)
    throw failed(`${model || "the model"} wrote one of Triad's notes in place of an answer`, {
      retryable: true,
    });
  return {
    kind: "again",
    reply:
      "Your answer had a tag that only the system may write, so nothing of it has happened. Call a tool, or answer in plain words.",
  };
}

function afterMisfit({ model, text, mustFit, cutShort }: Answer, problem: string): Next {
  if (mustFit !== true && cutShort === undefined)
    return {
      kind: "again",
      reply: `This answer does not fit: ${problem}. Answer again, with JSON alone.`,
    };
  if (cutShort === "filter") throw withheld(model, text);
  const why = cutShort === "length" ? "it was cut off; raise `outputTokensMax`" : problem;
  throw failed(`the model's answer does not fit \`output\`: ${why}`, {
    retryable: cutShort !== "length",
    answer: text.slice(0, SAID_LENGTH_MAX),
  });
}

const failed = (message: string, details: object): TriadError =>
  new TriadError("TRIAD_MODEL_FAILED", message, details);
