/**
 * MASSIVE's requests in seven languages, for 18 agents that are described in English. The router's
 * settings were chosen on the rows `example`. The rows `test` are measured.
 */
import { readFileSync } from "node:fs";
import { parse } from "csv-parse/sync";
import { agentOf, FILES, read, type Sentence, shuffled } from "./cases.ts";
import { type EmbeddingModel, RoutedTeam } from "./routed-team.ts";

export const LANGUAGES = {
  en: "English",
  de: "German",
  es: "Spanish",
  fr: "French",
  zh: "Chinese",
  ja: "Japanese",
  ru: "Russian",
} as const;
type Language = keyof typeof LANGUAGES;
type Request = Readonly<Record<Language | "use" | "scenario", string>>;

interface Way {
  readonly label: string;
  readonly model?: "embedding" | "simulated";
  readonly feedback?: "agent" | "quality";
  /** Second messages are measured too. */
  readonly converses?: boolean;
}

const CORRECTED = "after English corrections";
const RATED = "after English ratings, a fifth of them wrong";
export const LANGUAGE_WAYS: Readonly<Record<string, Way>> = {
  plain: { label: "no model", converses: true },
  corrected: { label: `no model, ${CORRECTED}`, feedback: "agent" },
  rated: { label: `no model, ${RATED}`, feedback: "quality" },
  chosen: { label: "a simulated routing model that makes no mistake", model: "simulated" },
  embedded: { label: "embedding model", model: "embedding", converses: true },
  embeddedCorrected: {
    label: `embedding model, ${CORRECTED}`,
    model: "embedding",
    feedback: "agent",
  },
  embeddedRated: { label: `embedding model, ${RATED}`, model: "embedding", feedback: "quality" },
};

/** Shares of the messages in one language. The last three are of second messages. */
export type LanguageShares = {
  readonly language: string;
  readonly tested: number;
  readonly taught: number;
  readonly right: number;
  readonly wrong: number;
  readonly changed?: number;
  readonly continued?: number;
  readonly replied?: number;
};

const CONVERSATIONS_MAX = 160;
const REPLIES: Readonly<Record<Language, readonly string[]>> = JSON.parse(
  readFileSync(new URL("short-replies.json", import.meta.url), "utf8"),
);

/** @param most the number of messages of each kind, at most */
export async function measureLanguages(
  { model, feedback, converses }: Way,
  embedding: EmbeddingModel | undefined,
  most: number,
): Promise<readonly LanguageShares[]> {
  const rows = parse<Request>(read(FILES.requests), {
    columns: true,
    delimiter: "\t",
    quote: false,
  });
  const select = (use: string, language: Language): readonly Sentence[] =>
    shuffled(rows, 1)
      .filter((row) => row.use === use)
      .slice(0, most)
      .map((row) => ({ text: row[language], agent: row.scenario }));
  const scenarios = Object.entries<{ en: string }>(JSON.parse(read(FILES.scenarios)));
  const agents = scenarios.map(([name, { en }]) => agentOf(name, "", { description: en }));
  let expected = "";
  // The simulated model knows the answer, but can only name an agent that it is shown.
  const choose = async (prompt: string): Promise<string> =>
    prompt.includes(`\n- ${expected}: `) ? expected : "none";
  const helpers = { embedding, ...(model === "simulated" && { choose }) };
  const team = new RoutedTeam(agents, helpers);
  const taught = feedback === undefined ? [] : select("feedback", "en");
  if (feedback !== undefined) await team.teach({ by: feedback, sentences: taught, wrongEvery: 5 });

  const measure = async (
    sentences: readonly Sentence[],
  ): Promise<{ right: number; wrong: number }> => {
    let [right, wrong] = [0, 0];
    for (const sentence of sentences) {
      expected = sentence.agent!;
      const agent = await team.send(sentence);
      if (agent === expected) right++;
      else if (agent !== undefined) wrong++;
    }
    const count = Math.max(1, sentences.length);
    return { right: right / count, wrong: wrong / count };
  };
  const results: LanguageShares[] = [];
  for (const language of Object.keys(LANGUAGES) as Language[]) {
    const tested = select("test", language);
    const first = await measure(tested);
    const kinds = converses === true ? buildSecondMessages(tested, REPLIES[language]) : {};
    const second: Record<string, number> = {};
    for (const [kind, sentences] of Object.entries(kinds))
      second[kind] = (await measure(sentences)).right;
    results.push({ language, tested: tested.length, taught: taught.length, ...first, ...second });
  }
  return results;
}

/** After a request: one for another agent, one for the same agent, and a short reply. */
function buildSecondMessages(
  requests: readonly Sentence[],
  replies: readonly string[],
): Readonly<Record<string, readonly Sentence[]>> {
  const follow = (pick: (agent: string, i: number) => Sentence | undefined): readonly Sentence[] =>
    requests.slice(0, CONVERSATIONS_MAX).flatMap(({ text, agent }, i) => {
      const next = pick(agent!, i);
      return next === undefined ? [] : [{ ...next, before: { text, agent: agent! } }];
    });
  return {
    changed: follow((agent, i) => requests.slice(i + 1).find((next) => next.agent !== agent)),
    continued: follow((agent, i) => requests.slice(i + 1).find((next) => next.agent === agent)),
    replied: follow((agent, i) => ({ text: replies[i % replies.length]!, agent })),
  };
}
