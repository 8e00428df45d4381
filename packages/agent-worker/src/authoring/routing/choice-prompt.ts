/**
 * What a model is asked when it chooses among agents, and how its answer is read. The answer is
 * plain text, which the smallest models manage too.
 */
import { limits, type TranscriptEvent, wordsOfName } from "@triad/protocol";
import { type Described, descriptionOf, gistOf } from "@triad/protocol/meaning";
import { countTokens } from "../../core/index.ts";

const DESCRIPTION_LENGTH_MAX = 600;
const EXAMPLES_SHOWN = 5;
const EARLIER_SHOWN = 4;
const EARLIER_LENGTH_MAX = 300;
const NONE = "none";

function formatAgent(agent: Described): string {
  const examples = agent.examples
    .slice(0, EXAMPLES_SHOWN)
    .map((example) => JSON.stringify(example));
  const parts = [
    descriptionOf(agent, DESCRIPTION_LENGTH_MAX),
    examples.length === 0 ? "" : `Examples: ${examples.join(", ")}`,
  ];
  return `- ${agent.name}: ${parts.join(" ")}`.replace(/\s+/g, " ").trim();
}

/**
 * The agents that fit into the prompt. They keep the team's order, so that a provider can cache it.
 * @param best these get their room first
 */
export function fitIntoPrompt(
  all: readonly Described[],
  best: readonly Described[],
): readonly Described[] {
  const shown = new Set<Described>();
  let tokens = 0;
  for (const agent of new Set([...best, ...all])) {
    tokens += countTokens(formatAgent(agent));
    if (tokens > limits.ROUTING_PROMPT_TOKENS_MAX && !best.includes(agent)) break;
    shown.add(agent);
  }
  return all.filter((agent) => shown.has(agent));
}

/** What people wrote is quoted, so that it can't pass for an instruction or an agent. */
export function buildChoicePrompt(
  text: string,
  agents: readonly Described[],
  earlier: readonly Pick<TranscriptEvent, "by" | "text">[],
): string {
  const earlierLines = earlier
    .slice(-EARLIER_SHOWN)
    .map((event) => `${event.by}: ${JSON.stringify(event.text.slice(0, EARLIER_LENGTH_MAX))}`);
  return [
    `These agents answer the messages of users:\n${agents.map(formatAgent).join("\n")}`,
    ...(earlierLines.length === 0 ? [] : [`The conversation so far:\n${earlierLines.join("\n")}`]),
    `New message: ${JSON.stringify(gistOf(text))}`,
    `Which agent should get this message? Write only its name. Write ${NONE} if no agent fits.`,
  ].join("\n\n");
}

export type ModelVerdict =
  | { readonly kind: "agent"; readonly agent: string }
  /** The model says that no agent fits. */
  | { readonly kind: "none" }
  /** It was not asked, has failed, or has written something else. */
  | { readonly kind: "unknown" };

/** Models write "Card fees." or a whole sentence for `card_fees`. The first name in it counts. */
export function parseModelAnswer(answer: string, names: readonly string[]): ModelVerdict {
  if (names.includes(answer.trim())) return { kind: "agent", agent: answer.trim() };
  // With the spaces at both ends, only whole words match.
  const toWords = (text: string): string => ` ${wordsOfName(text).toLowerCase().trim()} `;
  const [first] = [...names, NONE]
    .map((name) => ({ name, position: toWords(answer).indexOf(toWords(name)) }))
    .filter(({ position }) => position >= 0)
    // At the same position, `card_fees` comes before `card`.
    .sort((a, b) => a.position - b.position || b.name.length - a.name.length);
  if (first === undefined) return { kind: "unknown" };
  return first.name === NONE ? { kind: "none" } : { kind: "agent", agent: first.name };
}
