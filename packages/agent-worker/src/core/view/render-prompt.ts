/**
 * Renders a prompt from a template, a view and the step's own values. `facts` and `transcript` come
 * from the view, within its budgets. The other slots share the rest of the prompt's budget in the
 * order of the template, required ones first. A required slot that does not fit throws
 * TRIAD_VIEW_BUDGET. An optional one is cut, with a note.
 */
import { TriadError, type ViewReport } from "@triad/protocol";
import { renderSlot, type SlotValues } from "../template/render-template.ts";
import type { Slot, Template } from "../template/template.ts";
import { countTokens } from "../tokens.ts";
import type { View } from "./build-view.ts";

/** Default budget of a whole prompt: the smallest context window that a team is likely to use. */
export const PROMPT_TOKENS_DEFAULT = 65_536;

export interface Prompt {
  readonly text: string;
  readonly report: ViewReport;
}

/** @throws TriadError TRIAD_VIEW_BUDGET, TRIAD_SLOT_MISSING, TRIAD_SLOT_TYPE */
export function renderPrompt(
  template: Template,
  view: View,
  values: SlotValues,
  tokensMax: number,
): Prompt {
  const fromView = (slot: Slot): string | undefined => {
    if (Object.hasOwn(values, slot.name)) return undefined;
    if (slot.name === "facts") return view.facts;
    return slot.name === "transcript" ? view.transcript : undefined;
  };
  assertRequiredSlotsComplete(template, view, fromView);
  const texts = new Map<Slot, string>();
  let remainingTokens = tokensMax;
  for (const part of template.parts)
    if (typeof part === "string") remainingTokens -= countTokens(part);
  const ordered = [...template.slots].sort((a, b) => Number(b.required) - Number(a.required));
  for (const slot of ordered) {
    const fullText = fromView(slot) ?? renderSlot(slot, values);
    const cost = countTokens(fullText);
    if (cost <= remainingTokens) {
      texts.set(slot, fullText);
      remainingTokens -= cost;
    } else if (slot.required) {
      throw createTooLargeError(slot, cost, Math.max(0, remainingTokens));
    } else {
      const cut = cutToTokens(fullText, Math.max(0, remainingTokens));
      texts.set(slot, cut);
      remainingTokens -= countTokens(cut);
    }
  }
  const shows = (name: string): boolean =>
    template.slots.some((slot) => slot.name === name && fromView(slot) !== undefined);
  return {
    text: template.parts
      .map((part) => (typeof part === "string" ? part : (texts.get(part) ?? "")))
      .join(""),
    report: buildReport(view.report, shows("facts"), shows("transcript")),
  };
}

function assertRequiredSlotsComplete(
  template: Template,
  view: View,
  fromView: (slot: Slot) => string | undefined,
): void {
  for (const slot of template.slots) {
    if (!slot.required || fromView(slot) === undefined) continue;
    if (slot.name === "facts" && view.report.factsLeftOut > 0)
      throw createOmissionError(slot, view.report.factsLeftOut, "facts");
    if (slot.name === "transcript" && view.report.eventsLeftOut > 0)
      throw createOmissionError(slot, view.report.eventsLeftOut, "events");
  }
}

/** If the template lacks a slot, everything that it would show counts as left out. */
function buildReport(report: ViewReport, showsFacts: boolean, showsText: boolean): ViewReport {
  return {
    factTokens: showsFacts ? report.factTokens : 0,
    factsShown: showsFacts ? report.factsShown : 0,
    factsLeftOut: showsFacts ? report.factsLeftOut : report.factsShown + report.factsLeftOut,
    textTokens: showsText ? report.textTokens : 0,
    eventsShown: showsText ? report.eventsShown : 0,
    eventsLeftOut: showsText ? report.eventsLeftOut : report.eventsShown + report.eventsLeftOut,
  };
}

/** Cuts a text and adds a note about the rest. Returns nothing if not even the note fits. */
function cutToTokens(text: string, tokensMax: number): string {
  const note = (kept: string): string =>
    `${kept} […${countTokens(text) - countTokens(kept)} tokens left out]`;
  let low = 0;
  let high = text.length;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (countTokens(note(text.slice(0, middle))) <= tokensMax) low = middle;
    else high = middle - 1;
  }
  return low === 0 ? "" : note(text.slice(0, low));
}

function createTooLargeError(slot: Slot, tokens: number, room: number): TriadError {
  const message = `the required slot "${slot.name}" needs ${tokens} tokens and ${room} are left`;
  return new TriadError("TRIAD_VIEW_BUDGET", message, { slot: slot.name, tokens, room });
}

function createOmissionError(slot: Slot, count: number, what: string): TriadError {
  const message = `the required slot "${slot.name}" would leave out ${count} ${what}; raise its token budget`;
  return new TriadError("TRIAD_VIEW_BUDGET", message, { slot: slot.name, leftOut: count });
}
