/** What a page's `addToolOutput` means for the question that it answers. */
import { type Json, TriadError } from "@triad/protocol";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { Question } from "../parts/questions.ts";
import type { GivenAnswer } from "./ui-messages.ts";

/**
 * The result of a tool is wrapped, because a message that a person types answers its call too.
 * @throws TriadError TRIAD_BAD_REQUEST
 */
export function toAnswerValue(
  state: StateReader,
  { task, asked, member, n }: Question,
  { value, error }: GivenAnswer,
): Json {
  if (state.effect(task, asked, member, n)?.kind === "browser")
    return error === undefined ? { output: value } : { error };
  if (error !== undefined)
    throw new TriadError(
      "TRIAD_BAD_REQUEST",
      "A question needs an answer. Only a tool of the page can end with an error.",
    );
  return value;
}
