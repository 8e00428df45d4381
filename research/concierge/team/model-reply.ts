/**
 * Lets a real model answer a step instead of the rules. The model is asked for slots and a reply as
 * JSON, and the result is checked. Small models often answer in plain words: those become the
 * reply, and no slot is settled, which lowers the scores.
 */
import type { Turn } from "@triad/agent-worker";
import { TriadError } from "@triad/protocol";
import type { Domain } from "./data/dialogue.ts";

const INSTRUCTION = `Answer with one JSON object and nothing else: {"slots": {"<name>": "<value>"}, "reply": "<what you say to the guest>"}.
Slots are what the guest has settled for your desk, values in lower case: area, pricerange, stars, type, name, day, people, stay, time, leaveAt,
arriveBy, departure, destination, food, internet, parking, department. Take over from the known facts what the guest refers to.`;

const SLOT_NAME = /^[A-Za-z]{1,32}$/;
const SLOTS_MAX = 32;
/** Enough for the JSON. A small model that does not stop by itself would go on for minutes. */
const OUTPUT_TOKENS_MAX = 160;

/** The first JSON object in a text, or undefined. Models often add words around it. */
function objectIn(text: string): unknown {
  const start = text.indexOf("{");
  const end = text.lastIndexOf("}");
  if (start < 0 || end <= start) return undefined;
  try {
    return JSON.parse(text.slice(start, end + 1));
  } catch {
    // Not JSON: the caller handles it.
    return undefined;
  }
}

export async function replyByModel(
  self: Domain,
  turn: Turn,
  prompt: string,
): Promise<{ readonly output: string; readonly facts: Readonly<Record<string, string>> }> {
  const { text } = await turn.generate({
    prompt: `${prompt}\n\n${INSTRUCTION}`,
    stream: true,
    temperature: 0,
    outputTokensMax: OUTPUT_TOKENS_MAX,
  });
  const plain = text.trim();
  const answer = objectIn(text);
  if (plain === "") throw new TriadError("TRIAD_MODEL_FAILED", "the model answered nothing");
  if (
    typeof answer !== "object" ||
    answer === null ||
    !("reply" in answer) ||
    typeof answer.reply !== "string"
  ) {
    return { output: plain, facts: {} };
  }
  const slots =
    "slots" in answer && typeof answer.slots === "object" && answer.slots !== null
      ? Object.entries(answer.slots)
      : [];
  const facts: Record<string, string> = {};
  for (const [slot, value] of slots.slice(0, SLOTS_MAX)) {
    if (SLOT_NAME.test(slot) && typeof value === "string" && value !== "")
      facts[`${self}.${slot}`] = value.toLowerCase();
  }
  return { output: answer.reply, facts };
}
