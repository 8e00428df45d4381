/**
 * A long question is stored outside the log as a body, and so are the long arguments of an
 * approval. The effect's record has only their beginnings, and this file restores the whole texts.
 */
import type { BodyRef, StoredBody } from "@triad/protocol";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";

export const isQuestionCut = ({ questionBody, argumentsBody }: EffectRecord): boolean =>
  questionBody !== undefined || argumentsBody !== undefined;

/** @param textOf returns an empty text for a body that it does not have. The effect then stays cut */
export function restoreQuestion(
  stored: EffectRecord,
  textOf: (body: BodyRef) => string,
): EffectRecord {
  if (stored.question === null || !isQuestionCut(stored)) return stored;
  const { questionBody, argumentsBody, ...effect } = stored;
  const [question = stored.question, argumentsText] = [questionBody, argumentsBody].map(
    (body) => body && textOf({ ...body, head: "" }),
  );
  if (question === "" || argumentsText === "") return stored;
  const { approves, answer } = effect;
  return {
    ...effect,
    question,
    ...(argumentsText && approves && { approves: { ...approves, arguments: argumentsText } }),
    ...(argumentsText &&
      answer?.tool && {
        answer: { ...answer, tool: { ...answer.tool, arguments: argumentsText } },
      }),
  };
}

export async function loadQuestion(
  effect: EffectRecord,
  readBody: (body: StoredBody) => Promise<string>,
): Promise<EffectRecord> {
  const texts = new Map<string, string>();
  for (const body of [effect.questionBody, effect.argumentsBody])
    if (body !== undefined) texts.set(body.ref, await readBody(body));
  return restoreQuestion(effect, ({ ref }) => texts.get(ref) ?? "");
}
