/**
 * Warns the operator if routing can't understand the users' language. The built-in embedding looks
 * words up in a table. A message with mostly unknown words is "unread", and its agent is little
 * more than a guess. The warning begins when 20 of the last 100 routed messages were unread. Each
 * coordinator counts in its own memory.
 */
import type { Assignment, ClusterView } from "@triad/protocol";
import { describeUnreadTexts } from "@triad/protocol/words";
import { ROUTER_DEFAULTS } from "../../rules/routing/router-settings.ts";
import { readRoutingSettings } from "../../rules/state/learning/routing-feedback.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { VECTORS } from "./meaning-match.ts";

const WINDOW = 100;
/** The warning begins and ends at these counts. They differ, so that it does not come and go. */
const WARNS_FROM = 20;
const ENDS_BELOW = 10;
/**
 * A text is unread if the table knows few of its words, and no example or routing feedback is near.
 */
const KNOWN_MIN = 0.4;
const AFFINITY_MIN = 0.25;
/** A shorter text may be a name or a code. */
const LETTERS_MIN = 10;

export class UnreadTexts {
  /** By task, oldest first. */
  private readonly isUnreadByTask = new Map<string, boolean>();
  /** Set while the warning holds. */
  summary: ClusterView["unreadTexts"];

  /** Returns the warning for the log if it begins with this choice. */
  count(tx: StateReader, pick: Assignment): string | undefined {
    // Only a choice that was made by a text has a confidence.
    if (pick.routing.confidence === undefined) return undefined;
    this.isUnreadByTask.set(pick.task, !isReadByModel(tx) && isUnread(tx, pick));
    if (this.isUnreadByTask.size > WINDOW)
      this.isUnreadByTask.delete(this.isUnreadByTask.keys().next().value!);
    const unread = [...this.isUnreadByTask.values()].filter(Boolean).length;
    const hasWarned = this.summary !== undefined;
    const warns = unread >= (hasWarned ? ENDS_BELOW : WARNS_FROM);
    this.summary = warns ? { unread, routed: this.isUnreadByTask.size } : undefined;
    if (hasWarned || this.summary === undefined) return undefined;
    const { what, next } = describeUnreadTexts(this.summary);
    return `${what} ${next}`;
  }
}

/**
 * Whether a model reads what the table can't. It gets the texts with a confidence below
 * `modelBelow`.
 */
function isReadByModel(tx: StateReader): boolean {
  return (readRoutingSettings(tx)?.modelBelow ?? 0) > 0;
}

function isUnread(tx: StateReader, { task, routing }: Assignment): boolean {
  const weightedAffinityMin = AFFINITY_MIN * ROUTER_DEFAULTS.textAffinityWeight;
  if (routing.reason === "only") return false;
  if (routing.candidates.some(({ parts }) => parts.affinity >= weightedAffinityMin)) return false;
  const { known: knownShare, letters } = VECTORS.measureReadability(tx.input(task)?.input ?? "");
  return letters >= LETTERS_MIN && knownShare < KNOWN_MIN;
}
