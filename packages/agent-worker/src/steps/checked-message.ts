/**
 * Shows guardrails the conversation as it will be if the message passes them: with the message's
 * facts, and with the message as the last event. None of this is stored.
 */
import type { Dispatch, Json, TranscriptEvent } from "@triad/protocol";
import { eventIdOf } from "../core/index.ts";
import { sha256 } from "../sha256.ts";

/** Returns the dispatch unchanged unless it is for a guardrail check. */
export function withCheckedMessage(dispatch: Dispatch): Dispatch {
  const { check, task, input, files } = dispatch;
  if (check === undefined) return dispatch;
  const said = [
    ...check.observations.map(
      ({ by, text, body }) =>
        ({ type: "observed", by, text, ...(body && { body }), facts: {} }) as const,
    ),
    {
      type: "opened",
      by: "user",
      text: input,
      ...(dispatch.inputBody && { body: dispatch.inputBody }),
      facts: check.facts,
      ...(files === undefined ? {} : { files }),
    } as const,
  ];
  const events: TranscriptEvent[] = [...dispatch.events];
  let { eventsTotal, root } = dispatch;
  for (const one of said) {
    const event = { ...one, seq: ++eventsTotal, prev: root, at: check.openedAt, task, step: 0 };
    root = eventIdOf(event, sha256);
    events.push({ ...event, id: root });
  }
  const facts: Readonly<Record<string, Json>> = Object.fromEntries([
    ...Object.entries(dispatch.facts).filter(([name]) => !Object.hasOwn(check.facts, name)),
    ...Object.entries(check.facts).filter(([, value]) => value !== null),
  ]);
  return { ...dispatch, events, eventsTotal, root, facts };
}
