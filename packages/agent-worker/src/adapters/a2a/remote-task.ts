/** Reads a task or a message of A2A 1.0 or 0.3. */
import { z } from "zod";
import type { RemoteTask } from "../../ports.ts";

const parts = z.array(z.looseObject({ text: z.string().nullish(), data: z.unknown().optional() }));
const message = z.object({ messageId: z.string().nullish(), parts });
const task = z.object({
  id: z.string(),
  contextId: z.string().nullish(),
  status: z.object({
    state: z.string(),
    message: message.nullish(),
    timestamp: z.string().nullish(),
  }),
  artifacts: z.array(z.object({ parts: parts.default([]) })).nullish(),
  history: z.array(z.object({ role: z.string().default(""), parts: parts.default([]) })).nullish(),
});
const reply = z.union([
  task,
  message,
  z.object({ task }).transform((one) => one.task),
  z.object({ message }).transform((one) => one.message),
]);

type Parts = z.output<typeof parts>;

/** Data and files are written as JSON. */
const joinParts = (list: Parts = []): string =>
  list.map((part) => part.text ?? JSON.stringify(part.data ?? part)).join("");

/**
 * Returns undefined if the result is neither a task nor a message. A bare message counts as a
 * completed task without an id. `mark` tells one question of the remote agent from the next.
 */
export function readTask(result: unknown): RemoteTask | undefined {
  const { data } = reply.safeParse(result);
  if (data === undefined) return undefined;
  if ("parts" in data)
    return { id: "", context: "", state: "completed", mark: "", text: joinParts(data.parts) };
  const { id, contextId, status, artifacts, history } = data;
  const state = status.state.replace("TASK_STATE_", "").toLowerCase().replaceAll("_", "-");
  const messageParts =
    (status.message ?? history?.findLast(({ role }) => /agent/i.test(role)))?.parts ?? [];
  const artifactText = (artifacts ?? []).map((artifact) => joinParts(artifact.parts)).join("\n\n");
  const text =
    state === "completed"
      ? artifactText || joinParts(messageParts)
      : messageParts.map((part) => part.text ?? "").join("") || joinParts(messageParts);
  return {
    id,
    context: contextId ?? "",
    state,
    mark: status.message?.messageId ?? status.timestamp ?? "",
    text,
  };
}
