/** /v1/conversations: transcript, facts and the hash chain. */

import { describeAddress, isId, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { ReadApi } from "../../reads/reads.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import type { LargeAnswers } from "../large-answers.ts";
import { conversationQuerySchema, idParamsSchema } from "../shapes/requests.ts";
import { conversationView } from "../shapes/team.ts";
import type { FileApi } from "./file-routes.ts";

export function registerConversationRoutes(
  server: FastifyInstance,
  commands: CommandApi,
  reads: ReadApi,
  { large, files }: { readonly large: LargeAnswers; readonly files: FileApi | undefined },
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();

  routes.get("/v1/conversations/:id", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags: ["conversations"],
      operationId: "getConversation",
      summary: "A conversation. `verify=true` recomputes its hash chain.",
      params: idParamsSchema,
      querystring: conversationQuerySchema,
      response: {
        200: jsonAnswer("The conversation.", conversationView),
        ...errorAnswers("TRIAD_CONVERSATION_NOT_FOUND"),
      },
    },
    handler: async (request, reply) => {
      const { id } = request.params;
      if (!isId(id)) throw new TriadError("TRIAD_CONVERSATION_NOT_FOUND");
      const { verify, ...page } = request.query;
      return large.send(
        reply,
        await (await reads.current()).conversation(id, { verify: verify === "true", ...page }),
      );
    },
  });
  routes.delete("/v1/conversations/:id", {
    config: { right: "operate", inSpaces: true },
    schema: {
      tags: ["conversations"],
      operationId: "removeConversation",
      summary:
        "Remove a conversation now, with its files, its tasks and those that they called. All of them must have ended. The actors that they called stay.",
      params: idParamsSchema,
      response: {
        200: jsonAnswer("It is removed.", z.object({ conversation: z.string() })),
        ...errorAnswers(
          ...BODY_ERRORS,
          "TRIAD_CONVERSATION_NOT_FOUND",
          "TRIAD_CONVERSATION_BUSY",
          "TRIAD_NOT_AVAILABLE",
          "TRIAD_FILE_UNAVAILABLE",
          "TRIAD_UNKNOWN_OUTCOME",
        ),
      },
    },
    handler: async ({ params: { id }, caller }) => {
      if (!isId(id)) throw new TriadError("TRIAD_CONVERSATION_NOT_FOUND");
      const forget = (): Promise<void> => commands.forget(id, caller.who);
      // A program that deletes the conversations of a user must not delete an actor that others share.
      const actor = (await reads.current()).findAddress(id);
      if (actor !== undefined)
        throw new TriadError(
          "TRIAD_BAD_REQUEST",
          `Conversation ${id} belongs to the actor ${describeAddress(actor)}. Delete it by its name and key, with \`triad actors delete\` or DELETE /v1/actors.`,
        );
      await (files === undefined ? forget() : files.garbage.after(id, forget));
      return { conversation: id };
    },
  });
}
