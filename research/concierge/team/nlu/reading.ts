/**
 * Reads a user's turn once for all grammar rules: the normalised words, the names in them, the text
 * with each name masked ("from @hotel0 to @restaurant1"), and what the system's last answer asked
 * and offered. The rules work on the masked text, so they never depend on a place's name.
 */
import type { Tables } from "../data/tables.ts";
import { askedSlots } from "./asked.ts";
import { findMentions, type Mention, type Ontology, ontologyOf } from "./ontology.ts";
import { normaliseText } from "./text.ts";

export interface Reading {
  readonly ontology: Ontology;
  readonly words: string;
  readonly masked: string;
  readonly mentions: readonly Mention[];
  readonly asked: ReadonlySet<string>;
  readonly system: {
    readonly words: string;
    readonly masked: string;
    readonly mentions: readonly Mention[];
  };
}

/** Replaces each mention by "@kindN", where N is its index in `mentions`. */
export function maskMentions(normalised: string, mentions: readonly Mention[]): string {
  let masked = "";
  let from = 0;
  mentions.forEach((mention, at) => {
    masked += `${normalised.slice(from, mention.start)}@${mention.kind}${at}`;
    from = mention.end;
  });
  return masked + normalised.slice(from);
}

function readSystem(ontology: Ontology, text: string | undefined): Reading["system"] {
  if (text === undefined) return { words: "", masked: "", mentions: [] };
  const words = normaliseText(text);
  const mentions = findMentions(ontology, words, text);
  return { words, masked: maskMentions(words, mentions), mentions };
}

export function readTurn(tables: Tables, userText: string, lastSystemText?: string): Reading {
  const ontology = ontologyOf(tables);
  const words = normaliseText(userText);
  const mentions = findMentions(ontology, words, userText);
  return {
    ontology,
    words,
    masked: maskMentions(words, mentions),
    mentions,
    asked: askedSlots(lastSystemText),
    system: readSystem(ontology, lastSystemText),
  };
}

/** The mention behind a masked word such as "@hotel0". */
export function mentionAt(reading: Reading, mask: string): Mention | undefined {
  const at = /\d+$/.exec(mask);
  return at ? reading.mentions[Number(at[0])] : undefined;
}
