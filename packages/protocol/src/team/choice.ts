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
  const said = parsed(output);
  const isObject = typeof said === "object" && said !== null;
  const answer = isObject && "answer" in said ? said.answer : undefined;
  const why = isObject && "why" in said ? said.why : undefined;
  const wanted =
    "a judge finishes with { answer, why }: the agent whose answer it chooses, and the reason";
  if (typeof answer !== "string" || typeof why !== "string" || why.trim() === "")
    return `${wanted}; it said ${shown(output)}`;
  if (!agents.includes(answer))
    return `${wanted}; it chose ${shown(answer)}, and the answers are of ${agents.join(", ")}`;
  return { answer, why };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // plain text: the caller reports what was expected
  }
}

const SHOWN_MAX = 200;

const shown = (text: string): string =>
  JSON.stringify(text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}…` : text);
