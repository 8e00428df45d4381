/**
 * Asks a user a question in a team with guardrails. The output guardrails check the question, and
 * the input guardrails check the free text of its answer. Questions for reviewers are not checked.
 *
 * The verdict on an answer is an effect of its own. With it, the cluster replaces a redacted answer
 * (message-check.ts of the coordinator), so a replay has no original to run the guardrails on. Their
 * calls therefore have an inner journal, which a replay skips.
 */
import { type Json, limits, parsedJson } from "@triad/protocol";
import { ANSWER_CHECK_NOTE, type AnswerVerdict } from "@triad/protocol/internal";
import { type QuestionGuard, QuestionRefused, questionGuard } from "../../authoring/guardrails.ts";
import { valueToText } from "../../authoring/results/stored-value.ts";
import type { QuestionCall } from "../../effects/call.ts";
import { EffectJournal } from "../../effects/journal/effect-journal.ts";
import type { StepJournal } from "../../effects/journal/ports.ts";
import { StepStorage } from "../../step-storage.ts";

type Ask = (question: QuestionCall) => Promise<unknown>;

/** What a step records at its first guarded question, so that a deployment does not change its replay. */
interface Scope {
  /** The number of the last question that the step has asked without guardrails. */
  readonly lastUnchecked: number;
  readonly checksAnswers: boolean;
}

const SCOPE_NOTE = "guardrails.questions";
/** From this feature level on, an answer in the chat enters the conversation only once it has passed. */
const HOLDS_ANSWERS_LEVEL = 11;

/** While guardrails check an answer, the step's `turn` records their calls here. */
export const guardrailJournal: StepStorage<EffectJournal> = new StepStorage();

const scopes = new WeakMap<EffectJournal, Scope>();

/**
 * Returns the answer as the guardrails have left it. After a refusal, the user is asked again.
 * @throws QuestionRefused
 */
export function askGuarded(call: QuestionCall, journal: StepJournal, ask: Ask): Promise<unknown> {
  const guard = questionGuard.getStore();
  const isForUser = call.kind === "question" && call.answer?.answeredBy !== "staff";
  if (guard === undefined || !isForUser || !(journal instanceof EffectJournal)) return ask(call);
  // A deployment may have removed the guardrails while an answer waits for its verdict.
  const isGuarded =
    guard.hasGuardrails || scopes.has(journal) || journal.listUnclaimed(SCOPE_NOTE).length > 0;
  return isGuarded ? askUntilPassed(call, journal, guard, ask) : ask(call);
}

async function askUntilPassed(
  call: QuestionCall,
  journal: EffectJournal,
  guard: QuestionGuard,
  ask: Ask,
): Promise<unknown> {
  // The step may have acted on a question from before the guardrails, so its replay must not change.
  const { lastUnchecked, checksAnswers } = recordScope(journal, call.name, guard);
  const mayBeUnchecked = journal.listUnclaimed(call.name).some(({ n }) => n <= lastUnchecked);
  const question = mayBeUnchecked ? call.question : await checkQuestion(call, guard);
  if (!checksAnswers || call.answer?.choices !== undefined) return ask({ ...call, question });

  const holdsAnswer = (journal.stepRun.dispatch.level ?? 0) >= HOLDS_ANSWERS_LEVEL;
  const rules = holdsAnswer && { answer: { ...call.answer, needsCheck: true as const } };
  for (let complaint = ""; ; ) {
    let n = 0;
    const onRecord = (recorded: number): void => {
      n = recorded;
    };
    const given = await ask({
      ...call,
      ...rules,
      question: question + complaint,
      hooks: { onRecord },
    });
    if (n <= lastUnchecked) return given;
    const { answer = given, refusal } = await recordVerdict(journal, n, () =>
      checkAnswer(given, call, guard),
    );
    if (refusal === undefined) return answer;
    // A question that fits the log must still fit it with the complaint.
    const room = limits.QUESTION_LENGTH_MAX - question.length;
    complaint = `\n\n${refusal}`.slice(0, room < 0 ? undefined : room).toWellFormed();
  }
}

function recordScope(
  journal: EffectJournal,
  name: string,
  { checksAnswers }: QuestionGuard,
): Scope {
  const createScope = (): Scope => ({
    lastUnchecked: Math.max(0, ...journal.listUnclaimed(name).map(({ n }) => n)),
    checksAnswers,
  });
  const scope = scopes.get(journal) ?? journal.note(SCOPE_NOTE, createScope, { kind: "note" });
  scopes.set(journal, scope);
  return scope;
}

/** The user also reads the choices. The step's code expects them as they are, so none is rewritten. */
async function checkQuestion(
  { question, answer }: QuestionCall,
  guard: QuestionGuard,
): Promise<string> {
  const choices = (answer?.choices ?? []).map((choice) => `\n${choice}`).join("");
  const verdict = await guard.checkQuestion(question + choices);
  if (verdict === undefined) return question;
  if (typeof verdict === "string") throw new QuestionRefused(verdict);
  if (!verdict.text.endsWith(choices)) throw new QuestionRefused("I can't show these choices.");
  return verdict.text.slice(0, verdict.text.length - choices.length);
}

/**
 * After a new verdict, the step is replayed. Its code then sees the conversation with the checked
 * answer, as all later runs will.
 * @param n the number of the question's record
 */
async function recordVerdict(
  journal: EffectJournal,
  n: number,
  check: () => Promise<AnswerVerdict>,
): Promise<AnswerVerdict> {
  let isNew = false;
  const verdict = await journal.run({ kind: "note", name: ANSWER_CHECK_NOTE, input: n }, () => {
    isNew = true;
    return guardrailJournal.run(journal.openInner(n, false), check);
  });
  return isNew ? journal.stepRun.restart() : (verdict as AnswerVerdict);
}

/** Checks each text of the answer, such as the fields of a form, unless the question has declared it. */
async function checkAnswer(
  given: unknown,
  { answer: rules }: QuestionCall,
  guard: QuestionGuard,
): Promise<AnswerVerdict> {
  const givenText = valueToText(given, "answer");
  if (givenText === rules?.otherwise) return {};
  const declared = listDeclaredValues(parsedJson(rules?.schema ?? "null"));
  let refusal: string | undefined;
  const checkValue = async (value: unknown): Promise<unknown> => {
    if (typeof value === "string" && value.trim() !== "" && !declared.includes(value)) {
      const checked = await guard.checkAnswer(value);
      refusal ??= checked.refusal;
      return checked.text;
    }
    if (typeof value !== "object" || value === null) return value;
    const entries: [string, unknown][] = [];
    for (const [name, field] of Object.entries(value))
      entries.push([name, await checkValue(field)]);
    return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
  };
  const answer = (await checkValue(given)) as Json;
  return {
    ...(valueToText(answer, "answer") !== givenText && { answer }),
    ...(refusal !== undefined && { refusal }),
  };
}

/** The values of `enum` and `const` anywhere in a JSON Schema. */
function listDeclaredValues(schema: unknown): readonly unknown[] {
  if (typeof schema !== "object" || schema === null) return [];
  return Object.entries(schema).flatMap(([keyword, value]) =>
    keyword === "enum" || keyword === "const" ? [value].flat() : listDeclaredValues(value),
  );
}
