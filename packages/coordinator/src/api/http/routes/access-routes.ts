/**
 * Routes for API keys (/v1/keys), tenants (/v1/spaces), the audit log (/v1/deeds) and the caller's
 * own identity (/v1/me).
 */

import { isSpace, spaceLimitsSchema, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { AccessApi } from "../../access/access-api.ts";
import { encodeRights } from "../../access/rights.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import {
  accessKeyView,
  auditFilterSchema,
  callerIdentity,
  deedView,
  keyRequest,
  newKeyView,
  spaceView,
  spaceWebhookRequest,
  spaceWebhookView,
} from "../shapes/access.ts";
import { idParamsSchema } from "../shapes/requests.ts";

const tags = ["access"];
const inSpaces = true;

export function registerAccessRoutes(
  server: FastifyInstance,
  access: Pick<AccessApi, keyof AccessApi>,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();

  routes.get("/v1/me", {
    config: { right: "read", inSpaces, forUsers: true },
    schema: {
      tags,
      operationId: "getCaller",
      summary: "Who you are, and what you may do.",
      response: {
        200: jsonAnswer("The sender of this request.", callerIdentity),
        ...errorAnswers(),
      },
    },
    handler: async ({ caller: { who, can, space, user } }) => ({
      who,
      ...encodeRights(can),
      ...(space === "" ? {} : { space }),
      ...(user === undefined ? {} : { user }),
    }),
  });

  routes.post("/v1/keys", {
    config: { right: "operate", inSpaces },
    schema: {
      tags,
      operationId: "addKey",
      summary: "Make a key for somebody else.",
      body: keyRequest,
      response: {
        201: jsonAnswer("The key, with its secret. It can't be shown again.", newKeyView),
        ...errorAnswers(
          ...BODY_ERRORS,
          "TRIAD_KEY_EXISTS",
          "TRIAD_KEYS_MAX",
          "TRIAD_NOT_AVAILABLE",
          "TRIAD_UNKNOWN_OUTCOME",
        ),
      },
    },
    handler: async ({ body, caller }, reply) => {
      const space = caller.space === "" ? body.space : caller.space;
      if (body.space !== undefined && body.space !== space)
        throw new TriadError(
          "TRIAD_FORBIDDEN",
          `${caller.who} can only create keys for the tenant ${space}.`,
        );
      return reply
        .code(201)
        .send(await access.addKey({ ...body, ...(space === undefined ? {} : { space }) }, caller));
    },
  });

  routes.get("/v1/keys", {
    config: { right: "operate", inSpaces },
    schema: {
      tags,
      operationId: "listKeys",
      summary: "All keys, without their secrets.",
      response: {
        200: jsonAnswer("The keys.", z.object({ keys: z.array(accessKeyView) })),
        ...errorAnswers(),
      },
    },
    handler: async ({ caller }) => ({ keys: [...(await access.keys(caller))] }),
  });

  routes.delete("/v1/keys/:id", {
    config: { right: "operate", inSpaces },
    schema: {
      tags,
      operationId: "removeKey",
      summary: "Revoke a key and the keys that it made, at all coordinators.",
      params: idParamsSchema,
      response: {
        200: jsonAnswer("The key is revoked.", z.object({ key: z.string() })),
        ...errorAnswers(...BODY_ERRORS, "TRIAD_KEY_NOT_FOUND", "TRIAD_UNKNOWN_OUTCOME"),
      },
    },
    handler: async ({ params: { id }, caller }) => {
      await access.removeKey(id, caller);
      return { key: id };
    },
  });

  registerSpaceRoutes(server, access);
  registerWebhookRoutes(server, access);
}

function spaceNamed(name: string): string {
  if (isSpace(name)) return name;
  throw new TriadError(
    "TRIAD_BAD_REQUEST",
    "A tenant's name consists of letters, digits, _ and -.",
  );
}

/**
 * A tenant's own keys may not set its webhook, because coordinators call that URL from inside the
 * operator's network.
 */
function registerWebhookRoutes(
  server: FastifyInstance,
  access: Pick<AccessApi, keyof AccessApi>,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  const errors = errorAnswers(...BODY_ERRORS, "TRIAD_NOT_AVAILABLE", "TRIAD_UNKNOWN_OUTCOME");

  routes.post("/v1/spaces/:id/webhook", {
    config: { right: "operate" },
    schema: {
      tags,
      operationId: "setSpaceWebhook",
      summary: "Give a tenant its own address and secret for webhooks.",
      params: idParamsSchema,
      body: spaceWebhookRequest,
      response: { 200: jsonAnswer("The address, with its secret.", spaceWebhookView), ...errors },
    },
    handler: async ({ params: { id }, body, caller }) =>
      await access.setWebhook(spaceNamed(id), body, caller),
  });

  routes.delete("/v1/spaces/:id/webhook", {
    config: { right: "operate" },
    schema: {
      tags,
      operationId: "removeSpaceWebhook",
      summary: "Remove a tenant's own address, and the webhooks that it has not accepted yet.",
      params: idParamsSchema,
      response: { 200: jsonAnswer("The tenant.", spaceView), ...errors },
    },
    handler: async ({ params: { id }, caller }) =>
      await access.removeWebhook(spaceNamed(id), caller),
  });
}

function registerSpaceRoutes(
  server: FastifyInstance,
  access: Pick<AccessApi, keyof AccessApi>,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();

  routes.get("/v1/spaces", {
    config: { right: "read", inSpaces },
    schema: {
      tags,
      operationId: "listSpaces",
      summary: "Tenants with their limits, and what they use.",
      response: {
        200: jsonAnswer(
          "The tenants that have had tasks or limits.",
          z.object({ spaces: z.array(spaceView) }),
        ),
        ...errorAnswers(),
      },
    },
    handler: async ({ caller }) => ({ spaces: [...(await access.spaces(caller))] }),
  });

  routes.post("/v1/spaces/:id", {
    config: { right: "operate" },
    schema: {
      tags,
      operationId: "limitSpace",
      summary: "Set all limits of a tenant. Those that are absent are removed.",
      params: idParamsSchema,
      body: spaceLimitsSchema,
      response: {
        200: jsonAnswer("The tenant.", spaceView),
        ...errorAnswers(...BODY_ERRORS, "TRIAD_NOT_AVAILABLE", "TRIAD_UNKNOWN_OUTCOME"),
      },
    },
    handler: async ({ params: { id }, body, caller }) =>
      await access.limitSpace(spaceNamed(id), body, caller),
  });

  routes.get("/v1/deeds", {
    config: { right: "operate", inSpaces },
    schema: {
      tags,
      operationId: "listDeeds",
      summary: "Who did what, without texts. The newest first.",
      querystring: auditFilterSchema,
      response: {
        200: jsonAnswer("Up to 200 audit entries.", z.object({ deeds: z.array(deedView) })),
        ...errorAnswers(),
      },
    },
    handler: async ({ caller, query }) => ({
      deeds: [...(await access.auditLog(caller, query.before))],
    }),
  });
}
