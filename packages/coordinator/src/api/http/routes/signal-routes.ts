/** /v1/signals: what other systems tell the tasks that wait for them. */

import { limits } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { ReadApi } from "../../reads/reads.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { spaceFor } from "../access-check.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import { signalBodySchema, signalNameSchema } from "../shapes/requests.ts";
import { signalList, signalReceipt } from "../shapes/tasks.ts";
import { spaceQuery } from "./file-routes.ts";

const tags = ["signals"];
const WRITE_ERRORS = [...BODY_ERRORS, "TRIAD_NOT_AVAILABLE", "TRIAD_UNKNOWN_OUTCOME"] as const;
/** The name is not in the path, because it may be any text, also `..`. */
const nameQuery = z.strictObject({ name: signalNameSchema, space: spaceQuery });

export function registerSignalRoutes(
  server: FastifyInstance,
  commands: CommandApi,
  reads: ReadApi,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  routes.post("/v1/signals", {
    bodyLimit: limits.VALUE_REQUEST_BYTES_MAX,
    config: { right: "signal", inSpaces: true },
    schema: {
      tags,
      operationId: "sendSignal",
      summary:
        "Send a signal to the tasks that wait for its name, now or later. It is safe to repeat.",
      querystring: z.strictObject({ space: spaceQuery }),
      body: signalBodySchema,
      response: {
        200: jsonAnswer("A majority has the signal on disk.", signalReceipt),
        ...errorAnswers(...WRITE_ERRORS, "TRIAD_SIGNALS_MAX"),
      },
    },
    handler: ({ query, caller, body: { name, data = null } }) =>
      commands.sendSignal(spaceFor(caller, query), name, data, caller.who),
  });
  routes.get("/v1/signals", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags,
      operationId: "getSignals",
      summary: "The signals that are kept under a name, and the tasks that wait for it.",
      querystring: nameQuery,
      response: { 200: jsonAnswer("Both lists may be empty.", signalList), ...errorAnswers() },
    },
    handler: async ({ query, caller }) =>
      (await reads.current()).signals(spaceFor(caller, query), query.name),
  });
  routes.delete("/v1/signals", {
    config: { right: "operate", inSpaces: true },
    schema: {
      tags,
      operationId: "removeSignals",
      summary: "Remove the signals of a name. Tasks that have got one keep it.",
      querystring: nameQuery,
      response: {
        200: jsonAnswer("They are removed.", z.object({ name: z.string() })),
        ...errorAnswers(...WRITE_ERRORS),
      },
    },
    handler: async ({ query, caller }) => {
      await commands.removeSignals(spaceFor(caller, query), query.name, caller.who);
      return { name: query.name };
    },
  });
}
