/**
 * Avoids storing a long text twice. A tool's result is first recorded in the step's journal, as an
 * effect. When the step is committed, the conversation's event has the same text. So the effect
 * then keeps only an offset and a length in that event, such as [120, 4000], and readers restore
 * the text. From feature level 4 on.
 */
import type { TranscriptEvent } from "@triad/protocol";
import type { EffectRecord, SharingRecord, TextPieces } from "./effect-records.ts";
import { keys } from "./keys.ts";

/** The methods of a transaction that this file needs. */
interface RecordStore {
  get(key: string): unknown;
  put(key: string, record: SharingRecord): void;
}

/** A text below this length is not shared, because a reference to it would take more room. */
const LENGTH_MIN = 96;
/** Limits the searches for one event, because each search reads the whole event. */
const SEARCHES_MAX = 64;

/** Effects store JSON, so a plain answer must be quoted before it can be compared with them. */
const toEventJson = ({ type, text }: TranscriptEvent): string =>
  type === "round" ? text : JSON.stringify(text);

export function shareTexts(
  tx: RecordStore,
  conversation: string,
  event: TranscriptEvent,
  effects: readonly EffectRecord[],
): void {
  const { task, step, seq } = event;
  const search = { text: toEventJson(event), searchesLeft: SEARCHES_MAX };
  for (const effect of effects) {
    const { outcome, input, ...rest } = effect;
    if (outcome?.kind !== "returned") continue;
    const [valuePieces, inputPieces] = [
      findSharedPieces(outcome.value, search),
      findSharedPieces(input ?? "", search),
    ];
    if (valuePieces === undefined && inputPieces === undefined) continue;
    tx.put(keys.effect(task, step, 0, effect.n), {
      ...rest,
      ...(inputPieces === undefined && input !== undefined ? { input } : {}),
      outcome: valuePieces === undefined ? outcome : { ...outcome, value: "" },
      shares: [conversation, seq, valuePieces ?? null, inputPieces ?? null],
    });
  }
}

/**
 * Splits a JSON text into literal pieces and references to the event. It looks for the whole text
 * first, and otherwise for each long string in it. Returns undefined if the event has none of them.
 */
function findSharedPieces(
  json: string,
  search: { readonly text: string; searchesLeft: number },
): TextPieces | undefined {
  const find = (text: string): number =>
    text.length < LENGTH_MIN || search.searchesLeft-- <= 0 ? -1 : search.text.indexOf(text);
  const wholeOffset = find(json);
  if (wholeOffset !== -1) return [[wholeOffset, json.length]];
  const pieces: TextPieces[number][] = [];
  let coveredLength = 0;
  for (let openingQuote = json.indexOf('"'); openingQuote !== -1 && search.searchesLeft > 0; ) {
    let closingQuote = openingQuote + 1;
    while (closingQuote < json.length && json[closingQuote] !== '"')
      closingQuote += json[closingQuote] === "\\" ? 2 : 1;
    const offset = find(json.slice(openingQuote, closingQuote + 1));
    if (offset !== -1) {
      pieces.push(json.slice(coveredLength, openingQuote), [
        offset,
        Math.min(closingQuote + 1, json.length) - openingQuote,
      ]);
      coveredLength = closingQuote + 1;
    }
    openingQuote = json.indexOf('"', closingQuote + 1);
  }
  return pieces.length === 0 ? undefined : [...pieces, json.slice(coveredLength)];
}

/** Returns the effect with its shared texts filled in again. */
export function restoreEffectTexts(
  state: Pick<RecordStore, "get">,
  record: EffectRecord | SharingRecord,
): EffectRecord {
  if (!("shares" in record)) return record;
  const { shares, ...effect } = record;
  const [conversation, seq, value, input] = shares;
  // A transcript outlives its tasks. The event can be missing only while the tasks are being
  // removed, and a removal does not use the texts.
  const event = state.get(keys.event(conversation, seq)) as TranscriptEvent | undefined;
  const text = event === undefined ? "" : toEventJson(event);
  const joinPieces = (pieces: TextPieces): string =>
    pieces
      .map((piece) =>
        typeof piece === "string" ? piece : text.slice(piece[0], piece[0] + piece[1]),
      )
      .join("");
  return {
    ...effect,
    ...(input === null ? {} : { input: joinPieces(input) }),
    ...(value === null || effect.outcome?.kind !== "returned"
      ? {}
      : { outcome: { ...effect.outcome, value: joinPieces(value) } }),
  };
}
