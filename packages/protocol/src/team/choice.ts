/**
 * Parses the answer of an ensemble's judge. The worker checks the answer, so that it can ask again
 * for an invalid one. The coordinators check it once more when they apply the command.
 */

export interface Choice {
  /** Name of the agent whose answer is chosen. */
  readonly answer: string;
  readonly why: string;
}

/**
 * Reads a judge's choice among the answers of these agents. Returns a text that explains the
 * problem if it is invalid.
 */
export function choiceOf(output: string, agents: readonly string[]): Choice | string {
  const verdict = tryParseJson(output);
  const isObject = typeof verdict === "object" && verdict !== null;
  const answer = isObject && "answer" in verdict ? verdict.answer : undefined;
  const why = isObject && "why" in verdict ? verdict.why : undefined;
  const expectation =
    "a judge finishes with { answer, why }: the agent whose answer it chooses, and the reason";
  if (typeof answer !== "string" || typeof why !== "string" || why.trim() === "")
    return `${expectation}; it said ${quote(output)}`;
  if (!agents.includes(answer))
    return `${expectation}; it chose ${quote(answer)}, and the answers are of ${agents.join(", ")}`;
  return { answer, why };
}

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // plain text: the caller reports what was expected
  }
}

const QUOTE_LENGTH_MAX = 200;

const quote = (text: string): string =>
  JSON.stringify(text.length > QUOTE_LENGTH_MAX ? `${text.slice(0, QUOTE_LENGTH_MAX)}…` : text);
