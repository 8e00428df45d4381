/**
 * GET /v1/tasks/:id/events: the event stream of a task. An error before the first byte is an
 * ordinary JSON error. For later ones see event-stream.ts.
 */

import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { ReadApi } from "../../reads/reads.ts";
import { errorAnswers } from "../error-schema.ts";
import { type EventStreamOptions, pumpEvents } from "../event-stream.ts";
import type { HeldRequests } from "../held-requests.ts";
import { eventsHeadersSchema, idParamsSchema } from "../shapes/requests.ts";
import { taskEventData, taskEventName } from "../shapes/tasks.ts";
import { taskId } from "./task-routes.ts";

/**
 * Declared as text, as in the first release. `contentSchema` describes the JSON behind each
 * `data:`.
 */
const eventText = z
  .string()
  .meta({ contentSchema: z.toJSONSchema(z.union(Object.values(taskEventData.shape))) });

export function registerTaskEventRoutes(
  server: FastifyInstance,
  reads: ReadApi,
  held: HeldRequests,
  options: EventStreamOptions,
): void {
  server.withTypeProvider<ZodTypeProvider>().get("/v1/tasks/:id/events", {
    config: { right: "read", inSpaces: true },
    // A HEAD would keep a stream open and send nothing for as long as the task runs.
    exposeHeadRoute: false,
    schema: {
      tags: ["tasks"],
      operationId: "streamTaskEvents",
      summary: `Server-sent events: ${taskEventName.options.join(", ")}.`,
      description:
        "Committed events have an id. Send it as `Last-Event-ID` to any coordinator to continue after it. `started` and `delta` are only sent live.",
      params: idParamsSchema,
      headers: eventsHeadersSchema,
      response: {
        200: {
          description: "The events, up to the last one of the task.",
          content: { "text/event-stream": { schema: eventText } },
        },
        ...errorAnswers("TRIAD_TASK_NOT_FOUND"),
      },
    },
    handler: async (request, reply) => {
      const id = taskId(request.params.id);
      const { signal, release } = held.hold(reply.raw);
      try {
        const events = (await reads.current()).taskEvents(
          id,
          request.headers["last-event-id"] ?? 0,
          signal,
        );
        reply.hijack();
        const outcome = await pumpEvents(reply.raw, events, signal, options);
        if (outcome.kind === "failed")
          request.log.error({ err: outcome.error, task: id }, "event stream failed");
        else request.log.debug({ task: id, outcome: outcome.kind }, "event stream closed");
      } finally {
        release();
      }
      return reply;
    },
  });
}
