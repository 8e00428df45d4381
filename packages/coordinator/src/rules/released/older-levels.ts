/**
 * What clusters below the newest feature level can't do, and what they do differently. Outside this folder, the code is written for the newest level.
 */
import { aggregationOf, type Command, type CommandResult, eachLabel, type OpenTask, type Strategy, TriadError } from "@triad/protocol";

/**
 * Refuses what the rules of an older release don't know, as long as a coordinator that runs it may lead.
 * @param what what can't be done yet, as the beginning of a sentence
 */
export function needsLevel(needed: number, level: number, what: string, details?: object): void {
  if (level >= needed) return;
  const message = `${what} once every coordinator of the cluster runs this version (see \`triad level\`).`;
  throw new TriadError("TRIAD_NOT_AVAILABLE", message, details);
}

type Ensemble = Extract<Strategy, { kind: "ensemble" }>;

/** The level from which a task may have these fields. All others exist since the first release. */
const FIELDS: Partial<Record<keyof OpenTask, number>> = { to: 1, startAt: 1, startInMs: 1, whenBusy: 1, ...eachLabel(() => 2) };
const STRATEGY_FIELDS: Partial<Record<keyof Ensemble, number>> = { by: 1, moreThan: 1, awaitAll: 1 };

export function checkLevel(level: number, order: Partial<OpenTask> & Pick<OpenTask, "strategy">): void {
  const { strategy } = order;
  for (const [field, needed] of Object.entries(FIELDS)) {
    if (order[field as keyof OpenTask] !== undefined) needsLevel(needed, level, `\`${field.replace("startInMs", "startAt")}\` can be used`);
  }
  if (strategy.kind !== "ensemble") return;
  needsLevel(aggregationOf(strategy.aggregate).since ?? 0, level, `\`${strategy.aggregate}\` can be used`, { field: "strategy.aggregate" });
  for (const [field, needed] of Object.entries(STRATEGY_FIELDS)) {
    const what = field === "by" ? strategy.aggregate : field;
    if (strategy[field as keyof Ensemble] !== undefined)
      needsLevel(needed, level, `\`${what}\` can be used`, { field: `strategy.${field}` });
  }
}

/** Until level 1, each answer ends the start of a step. The next start asks the step's other questions again, and until then they are not open. */
export const asksAnew = (level: number): boolean => level < 2;

/** Until level 1, texts are compared by their letters (letter-match.ts), and feedback teaches no texts. */
export const routesByLetters = (level: number): boolean => level < 2;

/** Until level 1, no entry is marked as routine, so every follower applies every entry. */
export const marksRoutine = (level: number): boolean => level >= 2;

/** Until level 1, apply computes the negotiation from the evidence that workers send, and stores the contexts. */
export const storesContexts = (level: number): boolean => level < 2;

/** Experiments on the step size send evidence of their own, and watch stored contexts over thousands of steps. So their clusters stay at this level. */
export const EXPERIMENT_LEVEL = 1;

/** Refuses a team with fields that older coordinators would drop. Its worker tries again until the level is raised. */
export function teamTooNew(level: number, command: Command): CommandResult | undefined {
  if (level >= 2 || !("manifest" in command)) return undefined;
  if (!command.manifest?.agents.some(({ description, toolTexts, routing }) => (description ?? toolTexts ?? routing) !== undefined))
    return undefined;
  const message = "A team with `routing`, `embedding`, `description` or `tools` needs feature level 2 (see `triad level`).";
  return { outcome: "refused", code: "TRIAD_NOT_AVAILABLE", message };
}

/** Until level 1, commands don't say who sent them. */
export function withoutNews(level: number, command: Command): Command {
  if (level >= 2 || !("who" in command)) return command;
  const { who: _who, ...known } = command;
  return known;
}
