/** Validates what an author has passed to a call, before the journal looks for its record. */
import {
  checkValueSize,
  type Defaults,
  limits,
  type OnDoubt,
  TriadError,
  utf8Length,
} from "@triad/protocol";
import { isSmallQuestion } from "../compat/small-values.ts";
import type { EffectCall, StepJournal } from "../effect-call.ts";
import { journalOfRunningCall } from "./running-call.ts";

const POLICIES: ReadonlySet<string> = new Set<OnDoubt>(["sameKey", "repeat", "ask"]);

/** @throws TriadError if the call is invalid, or is made inside another call of this journal */
export function checkCall(journal: StepJournal, { name, onDoubt, id, question }: EffectCall): void {
  if (typeof name !== "string" || name === "" || name.length > limits.NAME_LENGTH_MAX) {
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `an effect needs a name of 1 to ${limits.NAME_LENGTH_MAX} characters`,
    );
  }
  if (!POLICIES.has(onDoubt))
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `effect "${name}": \`onDoubt\` must be one of ${[...POLICIES].join(", ")}`,
    );
  if (
    id !== undefined &&
    (typeof id !== "string" || id === "" || id.length > limits.KEY_LENGTH_MAX)
  ) {
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `effect "${name}": \`id\` must be a text of 1 to ${limits.KEY_LENGTH_MAX} characters`,
    );
  }
  if (question !== undefined) checkQuestion(question, journal.defaults);
  if (journalOfRunningCall.getStore() === journal) {
    const advice =
      "call it before or after that one. If that one is a tool, give the tool `effect: false`";
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `effect "${name}" is called inside another effect; ${advice}`,
    );
  }
}

function checkQuestion(question: unknown, defaults: Defaults | undefined): void {
  const isText = typeof question === "string" && question !== "";
  if (isText && defaults?.allowsLargeValues) {
    checkValueSize("The question has", utf8Length(question));
  } else if (!isText || !isSmallQuestion(question)) {
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      `a question must be a text of 1 to ${limits.QUESTION_LENGTH_MAX} characters`,
    );
  }
}
