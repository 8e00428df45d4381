/** `turn.recall`: checks its options, and searches the conversation or the user's other ones. */
import { type Dispatch, TriadError } from "@triad/protocol";
import type { Recalled, RecallOptions } from "../../authoring/file-types.ts";
import type { ByVectors } from "../../authoring/routing/vector-types.ts";
import { markPrivate } from "../../effects/call-marks.ts";
import type { StepJournal } from "../../effects/journal/ports.ts";
import { journalOfRunningCall } from "../../effects/running-call.ts";
import { isPinned } from "../../stored/unpinned-steps.ts";
import type { ConversationMemory } from "../conversation-memory.ts";
import { scoreByBuiltInVectors, scoreByEmbedding } from "../text-meaning.ts";
import {
  assertHasMemory,
  type CosinesOf,
  findHits,
  type HitPosition,
  readHits,
} from "../user-recall.ts";

const RECALL_DEFAULT = 5;
const RECALL_MAX = 100;

export interface RecallPorts {
  readonly dispatch: Dispatch;
  readonly memory: ConversationMemory;
  readonly byVectors: ByVectors;
  effects(): StepJournal;
}

export async function recall(
  query: string,
  options: number | RecallOptions,
  ports: RecallPorts,
): Promise<readonly Recalled[]> {
  const { dispatch, memory, byVectors } = ports;
  const { k: requestedCount = RECALL_DEFAULT, of = "conversation" } =
    typeof options === "number" ? { k: options } : (options ?? {});
  const k = Math.max(1, Math.min(requestedCount, RECALL_MAX));
  const isEmpty = query.trim() === "";
  const builtInCosines: CosinesOf = async (messages) =>
    isEmpty ? [] : scoreByBuiltInVectors(query, toEmbeddableTexts(messages)).cosines;
  if (of === "user") return recallOfUser(query, k, builtInCosines, ports);
  if (of !== "conversation")
    throw new TriadError(
      "TRIAD_STEP_INVALID",
      'turn.recall: `of` must be "conversation" or "user"',
    );
  // Only a step that began before feature level 3 is unpinned. It keeps the old ranking.
  if (!isPinned(dispatch))
    return memory.recallAsBefore(
      dispatch,
      query,
      k,
      isEmpty ? undefined : (texts) => scoreByEmbedding(query, texts, byVectors),
    );
  // An embedding model finds better matches if each text names its speaker.
  const cosinesOf: CosinesOf = async (messages) => {
    const textsWithSpeakers = messages.map(({ by, text }) => `${by}: ${text}`);
    return isEmpty
      ? []
      : (await scoreByEmbedding(query, toEmbeddableTexts(messages), byVectors, textsWithSpeakers))
          .cosines;
  };
  return memory.recall(dispatch, { query, k, cosinesOf });
}

const toEmbeddableTexts = (messages: readonly { readonly text: string }[]): readonly string[] =>
  messages.map(({ text }) => text || "-");

async function recallOfUser(
  query: string,
  k: number,
  cosinesOf: CosinesOf,
  ports: RecallPorts,
): Promise<readonly Recalled[]> {
  const { dispatch, memory } = ports;
  assertHasMemory(dispatch, 'turn.recall with `of: "user"`');
  markPrivate();
  const search = (): Promise<readonly HitPosition[]> =>
    findHits(memory.reader, dispatch, { query, k, cosinesOf });
  const effects = ports.effects();
  // Inside a tool or an effect, that call's result is recorded, so the search needs no record.
  const hits =
    journalOfRunningCall.getStore() === effects
      ? search()
      : effects.run({ kind: "note", name: "turn.recall", input: { query, k } }, search);
  return readHits(memory.reader, dispatch, (await hits) as readonly HitPosition[]);
}
