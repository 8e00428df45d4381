/** Converts a client's request to the command that opens the task. */
import { canonicalFacts, fileNameOf, limits, type OpenTask, TriadError } from "@triad/protocol";
import type { SubmitRequest } from "./api.ts";
import { parseStartAt, START_FORMS } from "./start-time.ts";

/** Everything except what identifies this one task. */
export type OpenOrder = Omit<
  OpenTask,
  "type" | "task" | "conversation" | "key" | "requestDigest" | "assign"
>;

/**
 * A field that needs no conversion has the same name in the request and in the command, and is
 * passed on here.
 */
export function toOpenOrder(
  request: Omit<SubmitRequest, "conversation" | "idempotencyKey" | "runtimeContext">,
  embedding: Uint8Array | undefined,
): OpenOrder {
  const { startAt, whenBusy, facts = {}, files = [], ...own } = request;
  return {
    observations: [],
    strategy: { kind: "single" },
    maxTransitions: limits.MAX_TRANSITIONS_DEFAULT,
    ...own,
    facts: canonicalFacts(facts),
    ...(embedding === undefined ? {} : { embedding }),
    ...(files.length === 0
      ? {}
      : { files: files.map(({ id, name = "" }) => ({ id, name: fileNameOf(name) })) }),
    ...readStartTime(startAt),
    // "queue" is the default, so it need not be sent.
    ...(whenBusy === undefined || whenBusy === "queue" ? {} : { whenBusy }),
  };
}

function readStartTime(startAt: string | undefined): Pick<OpenTask, "startAt" | "startInMs"> {
  if (startAt === undefined) return {};
  const start = parseStartAt(startAt);
  if (start === undefined)
    throw new TriadError("TRIAD_BAD_REQUEST", `startAt: must be ${START_FORMS}`);
  return "at" in start ? { startAt: start.at } : { startInMs: start.inMs };
}
