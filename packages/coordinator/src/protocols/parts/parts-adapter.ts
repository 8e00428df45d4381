/** GET /v1/tasks/:id/parts: the parts as they are, for programs with a display of their own. */
import type { Part } from "@triad/protocol";
import { sendError } from "../../api/http/error-answers.ts";
import type { StreamEvent } from "../../api/http/event-stream.ts";
import type { AdapterCall, ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { sendEvents } from "../session/send-events.ts";
import { Session } from "../session/session.ts";
import { partsOf } from "./task-parts.ts";

export function partsAdapter(ports: AdapterPorts): ProtocolAdapter {
  const streamTaskParts = async (call: AdapterCall): Promise<void> => {
    const { caller, params } = call.request;
    const { id } = await new Session(ports, caller).find((params as { readonly id: string }).id);
    await sendEvents(call, named(partsOf(id, ports, call.signal)));
  };
  return { operations: { streamTaskParts }, sendError };
}

async function* named(parts: AsyncIterable<Part>): AsyncGenerator<StreamEvent, void> {
  for await (const part of parts) yield { event: part.type, data: part };
}
