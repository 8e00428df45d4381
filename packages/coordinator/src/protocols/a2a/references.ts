/**
 * An A2A message can refer to earlier tasks in `referenceTaskIds`. This file describes their
 * status, input and output as text for the agent.
 */
import { type Body, isId, limits, toBody } from "@triad/protocol";
import { conversationOf, idOf, reaches } from "../../api/access/owners.ts";
import { markBeginning } from "../../api/views/whole-texts.ts";
import { getAgentInput, getAgentInputBody } from "../../rules/state/records/input-records.ts";
import { isUnchecked } from "../../rules/state/store/guardrail-state.ts";
import type { PlainChatMessage } from "../chats/chat-request.ts";
import type { Session } from "../session/session.ts";

/** Skips the tasks of the message's own conversation, because the agent already knows them. */
export async function describeReferences(
  session: Session,
  taskIds: readonly string[],
  contextId: string | null | undefined,
): Promise<readonly PlainChatMessage[]> {
  const { caller, ports } = session;
  const { state } = ports;
  // The rest of the history's limit is left for the small texts.
  let remainingBytes = limits.VALUE_BYTES_MAX - limits.INLINE_BODY_BYTES_MAX;
  async function readWithinLimit(body: Body): Promise<string> {
    if (typeof body === "string" || body.bytes > remainingBytes) return markBeginning(body);
    remainingBytes -= body.bytes;
    return ports.readBody(body);
  }

  const texts: string[] = [];
  for (const taskId of taskIds) {
    const task = isId(taskId) && session.may("read") ? state.task(idOf(caller, taskId)) : undefined;
    if (task === undefined || !reaches(caller, { task, state })) {
      texts.push("The message refers to a task that is not known here.");
      continue;
    }
    if (contextId && task.conversation === conversationOf(caller, contextId)) continue;
    // A reference must not bring back what a guardrail has refused or redacted.
    const record = task.refusal === "input" || isUnchecked(task) ? undefined : state.input(task.id);
    const input = await readWithinLimit(toBody(getAgentInput(record), getAgentInputBody(record)));
    const output = await readWithinLimit(task.output ?? "");
    texts.push(
      `The message refers to a task that is ${task.status}.\nIts request: ${input}\nIts answer: ${output}`,
    );
  }
  return texts.map((text) => ({ by: "reference", text }));
}
