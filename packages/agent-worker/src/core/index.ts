/**
 * The worker's pure modules: templates, views, actors, supervision, triples, and the verification
 * of transcripts.
 *
 * This file is the entry point `@triad/agent-worker/core`, so its released names must stay. Import
 * a new name from its own file.
 */
export {
  type ActorInput,
  type ActorOutput,
  type ActorState,
  IDLE_ACTOR,
  stepActor,
} from "./actor/actor.ts";
export { isBlocked, judgeDeath, restartBackoff, type Verdict } from "./actor/supervision.ts";
export { deepFreeze } from "./deep-freeze.ts";
export { EffectMatcher, type RecordedEffect, type SoughtEffect } from "./effects/effect-matcher.ts";
export { hasSameInput, isIdentified } from "./effects/fingerprint.ts";
export { type DueResult, ResultOrder } from "./effects/result-order.ts";
export { parseTemplate } from "./template/parse-template.ts";
export { renderTemplate, type SlotValues } from "./template/render-template.ts";
export type { Template } from "./template/template.ts";
export { garbledAt, PieceJoiner, textsIn, wholeCharacters } from "./text/broken-text.ts";
export { beforeNote, NoteFilter } from "./text/forged-notes.ts";
export { ThoughtFilter, withoutThoughts } from "./text/thoughts.ts";
export { countTokens } from "./tokens.ts";
export { KeptTranscripts } from "./transcript/kept-transcripts.ts";
export { PinnedCache } from "./transcript/pinned-cache.ts";
export { eventIdOf, type Sha256Hex, verifyEvents } from "./transcript/verify-events.ts";
export { type AgentTriple, TripleCache } from "./triples/triple-cache.ts";
export { beginningWithin, fits } from "./view/beginning.ts";
export { bm25Scores, wordsOf } from "./view/bm25.ts";
export { buildView, type View, type ViewInput } from "./view/build-view.ts";
export type { ViewFact } from "./view/fact-view.ts";
export { chooseNewest, type HandedOn, VIEW_EVENTS_MAX } from "./view/newest-view.ts";
export { type Meaning, relevanceOf } from "./view/relevance.ts";
export { PROMPT_TOKENS_DEFAULT, type Prompt, renderPrompt } from "./view/render-prompt.ts";
export { afterName, withoutName } from "./view/speaker-lines.ts";
export type { ViewEvent } from "./view/text-view.ts";
