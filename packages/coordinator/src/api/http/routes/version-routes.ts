/**
 * /v1/versions: the versions of the team that run at the same time, and their shares of the tasks.
 */

import { isToken, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { ReadApi } from "../../reads/reads.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import { idParamsSchema } from "../shapes/requests.ts";
import { versionView } from "../shapes/team.ts";

const versionsSchema = z.object({ versions: z.array(versionView) });
const shareSchema = z.strictObject({
  share: z
    .number()
    .gt(0)
    .max(1)
    .describe("Its share of new conversations. The version that had them before gets the rest."),
});

export function registerVersionRoutes(
  server: FastifyInstance,
  commands: CommandApi,
  reads: ReadApi,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  const tags = ["cluster"];

  routes.get("/v1/versions", {
    config: { right: "read" },
    schema: {
      tags,
      operationId: "listVersions",
      summary: "The versions of the team, the newest first.",
      response: { 200: jsonAnswer("The versions.", versionsSchema), ...errorAnswers() },
    },
    handler: async () => ({ versions: [...(await (await reads.current()).versions())] }),
  });

  routes.post("/v1/versions/:id/share", {
    config: { right: "operate" },
    schema: {
      tags,
      operationId: "shareVersion",
      summary: "Give a running version a share of the conversations.",
      params: idParamsSchema,
      body: shareSchema,
      response: {
        200: jsonAnswer("The versions as they are now.", versionsSchema),
        ...errorAnswers(
          ...BODY_ERRORS,
          "TRIAD_VERSION_NOT_FOUND",
          "TRIAD_NOT_AVAILABLE",
          "TRIAD_UNKNOWN_OUTCOME",
        ),
      },
    },
    handler: async (request) => {
      const { id } = request.params;
      if (!isToken(id)) throw new TriadError("TRIAD_VERSION_NOT_FOUND");
      return {
        versions: [...(await commands.shareVersion(id, request.body.share, request.caller.who))],
      };
    },
  });
}
