/** Serves GET /v1/tasks/:id/parts, which streams a task's parts unchanged, for custom UIs. */
import type { AnyPart, Part } from "@triad/protocol";
import { sendError } from "../../api/http/error-answers.ts";
import type { StreamEvent } from "../../api/http/event-stream.ts";
import type { AdapterCall, ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { sendEvents } from "../session/send-events.ts";
import { Session } from "../session/session.ts";
import { hideReviewerQuestions } from "./reviewer-questions.ts";
import { followTaskParts } from "./task-parts.ts";

export function partsAdapter(ports: AdapterPorts): ProtocolAdapter {
  const streamTaskParts = async (call: AdapterCall): Promise<void> => {
    const { caller, params, query } = call.request;
    const { id } = await new Session(ports, caller).find((params as { readonly id: string }).id);
    const { all } = query as { readonly all?: unknown };
    const parts = followTaskParts(id, ports, call.signal);
    const visible = caller.user === undefined ? parts : hideReviewerQuestions(parts);
    await sendEvents(call, toStreamEvents(visible, all === "true"));
  };
  return { operations: { streamTaskParts }, sendError };
}

/** The part types that are sent without `?all=true`. Such a client may not know any others. */
const BASIC: Readonly<Record<Part["type"], true>> = {
  step: true,
  text: true,
  void: true,
  call: true,
  result: true,
  question: true,
  answer: true,
  stepEnd: true,
  waits: true,
  end: true,
};

async function* toStreamEvents(
  parts: AsyncIterable<AnyPart>,
  isAll: boolean,
): AsyncGenerator<StreamEvent, void> {
  for await (const part of parts)
    if (isAll || part.type in BASIC) yield { event: part.type, data: part };
}
