/** /v1/waiting-steps: what `triad deploy --check` reads to replay the waiting steps with new code. */

import { limits, TriadError } from "@triad/protocol";
import { stepReadSchema } from "@triad/protocol/internal";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { WaitingSteps } from "../../reads/waiting-steps.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import type { LargeAnswers } from "../large-answers.ts";

export type WaitingStepApi = Pick<WaitingSteps, "page" | "read">;

/** A character in the key of an actor takes up to nine in a cursor. */
const CURSOR_LENGTH_MAX = 4 * limits.ID_LENGTH_MAX + 9 * limits.ACTOR_KEY_LENGTH_MAX;

const pageSchema = z.object({
  steps: z
    .array(z.unknown())
    .describe("What a worker would get for each step. The format is internal to Triad."),
  requests: z
    .array(z.unknown())
    .describe(
      "The tasks, reports, schedules and timers that have not begun, and the actors. The format is internal to Triad.",
    ),
  covered: z.number().describe("How many of these the page covers, waiting or not."),
  total: z.number().describe("How many tasks are open."),
  next: z.exactOptional(z.string()).describe("The `after` of the next page, if there is one."),
});
const readSchema = z.strictObject({
  request: z.unknown().describe("What the step reads. The format is internal to Triad."),
});
const replySchema = z.object({ reply: z.string().describe("What a worker would get.") });

export function registerWaitingStepRoutes(
  server: FastifyInstance,
  api: WaitingStepApi | undefined,
  large: LargeAnswers,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  const tags = ["cluster"];
  const getApi = (): WaitingStepApi => {
    if (api !== undefined) return api;
    throw new TriadError("TRIAD_NOT_AVAILABLE", "This coordinator can't list waiting steps.");
  };

  routes.get("/v1/waiting-steps", {
    config: { right: "read" },
    schema: {
      tags,
      operationId: "listWaitingSteps",
      summary: "The steps that wait, as `triad deploy --check` reads them.",
      querystring: z.object({
        after: z
          .string()
          .max(CURSOR_LENGTH_MAX)
          .default("")
          .describe("The `next` of the previous page."),
        tasks: z
          .enum(["open", "failed"])
          .default("open")
          .describe(
            "With `failed`, the page has the steps that a retry of failed tasks would run.",
          ),
      }),
      response: { 200: jsonAnswer("A page of steps.", pageSchema), ...errorAnswers() },
    },
    handler: async ({ query }, reply) =>
      large.send(reply, await getApi().page(query.after, query.tasks)),
  });

  routes.post("/v1/waiting-steps/read", {
    config: { right: "read" },
    schema: {
      tags,
      operationId: "readForWaitingStep",
      summary:
        "Read a large value, older messages, a user's memory or a file for `triad deploy --check`. It changes nothing.",
      body: readSchema,
      response: {
        200: jsonAnswer("What was read.", replySchema),
        ...errorAnswers(
          ...BODY_ERRORS,
          "TRIAD_TASK_NOT_FOUND",
          "TRIAD_CONVERSATION_NOT_FOUND",
          "TRIAD_FILE_NOT_FOUND",
          "TRIAD_FILE_UNAVAILABLE",
          "TRIAD_BODY_UNAVAILABLE",
        ),
      },
    },
    handler: async ({ body }, reply) => {
      const request = stepReadSchema.safeParse(body.request);
      if (!request.success)
        throw new TriadError("TRIAD_BAD_REQUEST", "`request` is not a read that a step can make.");
      return large.send(reply, { reply: await getApi().read(request.data) });
    },
  });
}
