/**
 * Measures how much of the prompts of a long conversation a provider can read from its cache, and
 * what they cost: `node bench/prompt-cache.ts`. The conversation and the cache are simulated. The
 * cache keeps the last prompt, and counts an equal beginning from 1,024 tokens on, in blocks
 * of 128.
 */
import {
  buildView,
  countTokens,
  PROMPT_TOKENS_DEFAULT,
  type ViewEvent,
} from "../packages/agent-worker/src/core/index.ts";
import { IS_BRIEF } from "./shared/brief.ts";

const TURNS = IS_BRIEF ? 50 : 1_000;
const CACHED_MIN = 1_024;
const TEXT_TOKENS = 8_192;
const BLOCK = 128;
/**
 * US dollars for a million input tokens, as the price list of LiteLLM 1.114 quotes them from the
 * providers.
 */
const PRICES = [
  { model: "OpenAI gpt-5", fresh: 1.25, cached: 0.125 },
  { model: "Google gemini-2.5-flash", fresh: 0.3, cached: 0.03 },
];
const INSTRUCTIONS =
  "You help the guests of a hotel, and you keep to what the house can offer. ".repeat(15);

/** Texts of different lengths, with `sentences` on average. */
const textOf = (turn: number, sentences: number): string =>
  `This is about wish ${turn} of the guest. `.repeat(1 + ((turn * 7_919) % (2 * sentences - 1)));

function cachedTokens(before: string, prompt: string): number {
  let same = 0;
  while (same < before.length && before[same] === prompt[same]) same++;
  const tokens = countTokens(prompt.slice(0, same));
  return tokens < CACHED_MIN ? 0 : tokens - (tokens % BLOCK);
}

/** Counts only the turns whose earlier messages do not fit any more. */
function measure(sentences: number, isSteady: boolean): Record<string, string | number> {
  const events: ViewEvent[] = [];
  const settings = {
    factTokens: 0,
    textTokens: TEXT_TOKENS,
    handedOnTokens: PROMPT_TOKENS_DEFAULT / 2,
    facts: [],
    eventsElsewhere: 0,
    isNewestFirst: true,
    isSteady,
  };
  let [before, turns, all, cached] = ["", 0, 0, 0];
  for (let turn = 0; turns < TURNS; turn++) {
    const query = textOf(turn, 3);
    const { transcript, report } = buildView({ ...settings, events, query });
    const prompt = `${INSTRUCTIONS}\n${transcript}\nGuest: ${query}`;
    if (report.eventsLeftOut > 0)
      [turns, all, cached] = [
        turns + 1,
        all + countTokens(prompt),
        cached + cachedTokens(before, prompt),
      ];
    before = prompt;
    // The third event of each task is its end, which prompts do not show.
    events.push({ seq: 3 * turn + 1, by: "user", text: query, facts: {} });
    events.push({ seq: 3 * turn + 2, by: "desk", text: textOf(turn, sentences), facts: {} });
  }
  const costs = PRICES.map((price) => [
    `$ ${price.model}`,
    (((all - cached) * price.fresh + cached * price.cached) / 1e6).toFixed(2),
  ]);
  return {
    "tokens a turn": Math.round(
      (2 * events.reduce((sum, { text }) => sum + countTokens(text), 0)) / events.length,
    ),
    cuts: isSteady ? "rare" : "at each turn",
    "tokens a prompt": Math.round(all / turns),
    "% cached": Math.round((100 * cached) / all),
    ...Object.fromEntries(costs),
  };
}

console.log(`Input of ${TURNS} turns of a simulated conversation, with a simulated cache:`);
console.table(
  [10, 40].flatMap((sentences) => [measure(sentences, false), measure(sentences, true)]),
);
