/** GET /v1/tasks/:id/parts: the parts as they are, for programs with a display of their own. */
import type { Part } from "@triad/protocol";
import { sendError } from "../../api/http/error-answers.ts";
import type { StreamEvent } from "../../api/http/event-stream.ts";
import type { Door, DoorCall } from "../../api/http/routes/door-routes.ts";
import { Desk } from "../desk/desk.ts";
import { sendEvents } from "../desk/send-events.ts";
import type { DoorPorts } from "../door-ports.ts";
import { partsOf } from "./task-parts.ts";

export function partsDoor(ports: DoorPorts): Door {
  const streamTaskParts = async (call: DoorCall): Promise<void> => {
    const { caller, params } = call.request;
    const { id } = await new Desk(ports, caller).find((params as { readonly id: string }).id);
    await sendEvents(call, named(partsOf(id, ports, call.signal)));
  };
  return { operations: { streamTaskParts }, sendError };
}

async function* named(parts: AsyncIterable<Part>): AsyncGenerator<StreamEvent, void> {
  for await (const part of parts) yield { event: part.type, data: part };
}
