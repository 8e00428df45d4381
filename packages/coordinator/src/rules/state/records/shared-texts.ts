/**
 * Avoids storing a long text twice. A tool's result is first recorded in the step's journal, as an
 * effect. When the step is committed, the conversation's event has the same text. So the effect
 * then keeps only an offset and a length in that event, such as [120, 4000], and readers restore
 * the text. From feature level 4 on.
 */
import type { TranscriptEvent } from "@triad/protocol";
import type { EffectRecord, SharingRecord, TextPieces } from "./effect-records.ts";
import { keys } from "./keys.ts";

/** What this needs of a transaction. */
interface RecordStore {
  get(key: string): unknown;
  put(key: string, record: SharingRecord): void;
}

/** A shorter text takes less room than the reference to it. */
const LENGTH_MIN = 96;
/** Each search reads the whole event. */
const SEARCHES_MAX = 64;

/** Effects hold JSON, so they have an answer in its quoted form. */
const toEventJson = ({ type, text }: TranscriptEvent): string =>
  type === "round" ? text : JSON.stringify(text);

export function shareTexts(
  tx: RecordStore,
  conversation: string,
  event: TranscriptEvent,
  effects: readonly EffectRecord[],
): void {
  const { task, step, seq } = event;
  const search = { text: toEventJson(event), left: SEARCHES_MAX };
  for (const effect of effects) {
    const { outcome, input: given, ...rest } = effect;
    if (outcome?.kind !== "returned") continue;
    const [value, input] = [
      findSharedPieces(outcome.value, search),
      findSharedPieces(given ?? "", search),
    ];
    if (value === undefined && input === undefined) continue;
    tx.put(keys.effect(task, step, 0, effect.n), {
      ...rest,
      ...(input === undefined && given !== undefined ? { input: given } : {}),
      outcome: value === undefined ? outcome : { ...outcome, value: "" },
      shares: [conversation, seq, value ?? null, input ?? null],
    });
  }
}

/**
 * The whole JSON text if the event has it, or else each long string in it. Undefined if the event
 * has none of them.
 */
function findSharedPieces(
  json: string,
  search: { readonly text: string; left: number },
): TextPieces | undefined {
  const find = (text: string): number =>
    text.length < LENGTH_MIN || search.left-- <= 0 ? -1 : search.text.indexOf(text);
  const whole = find(json);
  if (whole !== -1) return [[whole, json.length]];
  const pieces: TextPieces[number][] = [];
  let done = 0;
  for (let from = json.indexOf('"'); from !== -1 && search.left > 0; ) {
    let to = from + 1;
    while (to < json.length && json[to] !== '"') to += json[to] === "\\" ? 2 : 1;
    const at = find(json.slice(from, to + 1));
    if (at !== -1) {
      pieces.push(json.slice(done, from), [at, Math.min(to + 1, json.length) - from]);
      done = to + 1;
    }
    from = json.indexOf('"', to + 1);
  }
  return pieces.length === 0 ? undefined : [...pieces, json.slice(done)];
}

/** The effect with its whole texts. */
export function restoreEffectTexts(
  state: Pick<RecordStore, "get">,
  record: EffectRecord | SharingRecord,
): EffectRecord {
  if (!("shares" in record)) return record;
  const { shares, ...effect } = record;
  const [conversation, seq, value, input] = shares;
  // A transcript outlives its tasks. Only their removal may find it gone, and that reads no text.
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
