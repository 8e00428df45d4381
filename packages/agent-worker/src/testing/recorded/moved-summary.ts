/**
 * Finds a recorded answer although the history was summarized at another point than in the
 * recording. That point depends on the history's size, which can change: recorded answers lack the
 * model's reasoning, and a new release may add notes.
 */
import { type Json, parsedJson } from "@triad/protocol";
import { removeTriadTexts } from "./triad-texts.ts";

/** A summary may be cut, so its beginning identifies it. */
const SUMMARY_HEAD_LENGTH = 40;

interface Question {
  readonly system?: string | undefined;
  /** The messages as JSON, without thoughts and ids. */
  readonly asked: string;
}

const asksSummary = ({ asked }: Question): boolean => asked.includes("<triad>Sum up");

function readMessages({ asked }: Question): readonly Json[] {
  const messages = parsedJson(asked);
  return Array.isArray(messages) ? messages : [];
}

const listWithoutNotes = (question: Question): readonly string[] =>
  (removeTriadTexts([...readMessages(question)]) as Json[]).map((one) => JSON.stringify(one));

export function findAcrossSummaries<Entry extends Question & { readonly answer: string }>(
  entries: readonly Entry[],
  sought: Question,
): Entry | undefined {
  const summaryHeads = entries
    .filter((entry) => asksSummary(entry) && entry.answer.trim() !== "")
    .map(({ answer }) => JSON.stringify(answer.trim()).slice(1, -1).slice(0, SUMMARY_HEAD_LENGTH));
  const beginsWithSummary = (question: Question): boolean => {
    const first = JSON.stringify(readMessages(question)[0] ?? null);
    return first.includes("<triad>") && summaryHeads.some((head) => first.includes(head));
  };
  const messages = listWithoutNotes(sought);

  /**
   * Returns the number of messages that both requests have, or undefined if the entry answers
   * something else.
   */
  const countShared = (entry: Entry): number | undefined => {
    const recorded = listWithoutNotes(entry);
    if (asksSummary(sought)) {
      return recorded.filter((message) => messages.includes(message)).length;
    }
    let shared = 0;
    while (shared < messages.length && messages.at(-1 - shared) === recorded.at(-1 - shared)) {
      shared++;
    }
    // The message with the summary may repeat an earlier request of the user.
    const isRestSummedUp =
      (shared >= messages.length - 1 && beginsWithSummary(sought)) ||
      (shared >= recorded.length - 1 && beginsWithSummary(entry));
    return shared > 0 && isRestSummedUp ? shared : undefined;
  };

  return entries
    .filter((entry) => entry.system === sought.system && asksSummary(entry) === asksSummary(sought))
    .flatMap((entry) => {
      const shared = countShared(entry);
      return shared === undefined ? [] : [{ entry, shared }];
    })
    .sort((a, b) => b.shared - a.shared)[0]?.entry;
}
