/**
 * Measures `turn.recall` on the Schema-Guided Dialogues: `scripts/triad bench recall FOLDER`. The
 * folder has `multi_domain.jsonl` and `schema.json`. At the end of each dialogue, it asks for each
 * slot by the slot's description. The search is right if it finds a message that gave the slot's
 * value.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bm25Scores } from "../packages/agent-worker/src/core/index.ts";
import { relevanceOf } from "../packages/agent-worker/src/core/view/relevance.ts";
import { recallScores } from "../packages/agent-worker/src/steps/recall-rank.ts";
import { scoreByBuiltInVectors } from "../packages/agent-worker/src/steps/text-meaning.ts";
import { mean } from "./shared/statistics.ts";

interface Dialogue {
  readonly turns: readonly {
    readonly s: "U" | "S";
    readonly t: string;
    readonly f: readonly {
      readonly sv: string;
      readonly acts: readonly (readonly [act: string, slot: string, values: readonly string[]])[];
    }[];
  }[];
}
interface Service {
  readonly service_name: string;
  readonly slots: readonly { readonly name: string; readonly description: string }[];
}
type Messages = readonly {
  readonly by: string;
  readonly text: string;
  readonly conversation: string;
}[];

const TOPS = [1, 5];
const textsOf = (messages: Messages): readonly string[] => messages.map(({ text }) => text);
const named = (messages: Messages): readonly string[] =>
  messages.map(({ by, text }) => `${by} ${text}`);
const RANKINGS: Readonly<Record<string, (query: string, messages: Messages) => readonly number[]>> =
  {
    BM25: (query, messages) => bm25Scores(query, named(messages)),
    "words and meaning, as for steps of earlier releases": (query, messages) =>
      relevanceOf(query, named(messages), scoreByBuiltInVectors(query, textsOf(messages))),
    "stems, meaning and neighbours": (query, messages) =>
      recallScores(query, messages, scoreByBuiltInVectors(query, textsOf(messages)).cosines),
  };

const [folder] = process.argv.slice(2);
if (folder === undefined || folder === "--help") {
  console.log(
    "bench recall FOLDER\n\nFOLDER has multi_domain.jsonl and schema.json of the Schema-Guided Dialogues.",
  );
  process.exit(folder === undefined ? 2 : 0);
}
const services = JSON.parse(
  readFileSync(join(folder, "schema.json"), "utf8"),
) as readonly Service[];
const descriptions = new Map(
  services.flatMap(({ service_name: service, slots }) =>
    slots.map(({ name, description }) => [`${service} ${name}`, description]),
  ),
);
const lines = readFileSync(join(folder, "multi_domain.jsonl"), "utf8").trim().split("\n");
const questions = lines.flatMap((line) => {
  const turns = (JSON.parse(line) as Dialogue).turns.toReversed();
  const messages = turns.map(({ s, t }) => ({
    by: s === "U" ? "user" : "agent",
    text: t,
    conversation: "",
  }));
  const given = turns.flatMap(({ s, f }, at) =>
    f.flatMap(({ sv, acts }) =>
      acts.flatMap(([act, slot]) =>
        s === "U" && act === "INFORM" ? [{ slot: `${sv} ${slot}`, at }] : [],
      ),
    ),
  );
  return [...Map.groupBy(given, ({ slot }) => slot)].map(([slot, places]) => ({
    query: descriptions.get(slot) ?? slot,
    messages,
    right: places.map(({ at }) => at),
  }));
});

console.log(
  `${questions.length} questions in ${lines.length} dialogues\n\n| ranking | first | among the first five |\n| --- | --- | --- |`,
);
for (const [name, rank] of Object.entries(RANKINGS)) {
  const places = questions.map(({ query, messages, right }) => {
    const found = [...rank(query, messages).entries()]
      .filter(([, score]) => score > 0)
      .sort(([, a], [, b]) => b - a);
    return found.findIndex(([at]) => right.includes(at));
  });
  console.log(
    `| ${name} | ${TOPS.map((top) => mean(places.map((place) => Number(place >= 0 && place < top))).toFixed(2)).join(" | ")} |`,
  );
}
