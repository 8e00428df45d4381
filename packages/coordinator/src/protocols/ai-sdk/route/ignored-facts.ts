/**
 * A request with an approval or a browser tool's result continues an existing task, so the facts
 * that come with it are not set. This file warns the route if any of those facts has changed.
 */
import type { FactsDelta } from "@triad/protocol";
import { isSameJson } from "@triad/protocol/internal";
import { readFacts } from "../../../rules/state/conversations/facts.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";

/** A fact has changed if neither the task's message nor its conversation has this value. */
export function warnOfIgnoredFacts(
  state: StateReader,
  task: string,
  sent: FactsDelta = {},
): readonly string[] {
  const first = state.input(task)?.facts ?? {};
  const current = readFacts(state, state.task(task)?.conversation ?? "");
  return Object.entries(sent)
    .filter(([name, value]) =>
      [first[name], current[name]?.value].every((known) => !isSameJson(known ?? null, value)),
    )
    .map(
      ([name]) =>
        `the changed fact ${JSON.stringify(name)} is ignored, because only a new message sets facts; an agent of \`defineChatAgent\` gets the values of each request`,
    );
}
