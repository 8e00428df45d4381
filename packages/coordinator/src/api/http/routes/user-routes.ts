/** /v1/users: what a team with `memory` knows about a person. */
import { isId, limits, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { ReadApi } from "../../reads/reads.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { spaceFor } from "../access-check.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import { userConversations, userList, userView } from "../shapes/files.ts";
import { userFactsSchema } from "../shapes/requests.ts";
import { spaceQuery } from "./file-routes.ts";

const tags = ["users"];
const WRITE_ERRORS = [...BODY_ERRORS, "TRIAD_NOT_AVAILABLE", "TRIAD_UNKNOWN_OUTCOME"] as const;
/** The name is in the query, because it may be any text, also `..`. */
const user = z
  .string()
  .min(1)
  .max(limits.NAME_LENGTH_MAX)
  .describe("The `user` of the person's tasks.");
const person = z.strictObject({ user, space: spaceQuery });
const after = z
  .exactOptional(z.string().refine(isId, "must be the `next` of a page"))
  .describe("`next` of the previous page.");
const before = z
  .exactOptional(z.string().regex(/^\d{1,15}$/, "must be a whole number"))
  .describe("Only exchanges with a smaller `n`.");

export function registerUserRoutes(
  server: FastifyInstance,
  commands: CommandApi,
  reads: ReadApi,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  routes.get("/v1/users", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags,
      operationId: "findUsers",
      summary:
        "The remembered people with this name. The same name in another tenant is somebody else.",
      querystring: z.strictObject({ user }),
      response: { 200: jsonAnswer("The people.", userList), ...errorAnswers() },
    },
    handler: async ({ query, caller }) => {
      const users = (await reads.current()).usersNamed(query.user);
      return { users: users.filter(({ space }) => caller.space === "" || space === caller.space) };
    },
  });
  routes.get("/v1/users/conversations", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags,
      operationId: "listUserConversations",
      summary: "The conversations in which a user has written, also if their tasks have expired.",
      description: "Without `space`, a key of the whole cluster gets those of all tenants.",
      querystring: person.extend({ after }),
      response: { 200: jsonAnswer("A page of them.", userConversations), ...errorAnswers() },
    },
    handler: async ({ query, caller }) =>
      (await reads.current()).userConversations(
        query.user,
        caller.space || query.space,
        query.after,
      ),
  });
  routes.get("/v1/users/memory", {
    config: { right: "read", inSpaces: true, forUsers: true },
    schema: {
      tags,
      operationId: "getUser",
      summary: "A user's facts and remembered messages.",
      querystring: person.extend({ before }),
      response: {
        200: jsonAnswer("Both are empty if nothing is known.", userView),
        ...errorAnswers(),
      },
    },
    handler: async ({ query, caller }) =>
      (await reads.current()).user(
        spaceFor(caller, query),
        query.user,
        Number(query.before ?? Infinity),
      ),
  });
  routes.post("/v1/users/memory", {
    config: { right: "answer", inSpaces: true },
    schema: {
      tags,
      operationId: "setUserFacts",
      summary: "Correct a user's facts. Other facts stay as they are.",
      querystring: person,
      body: userFactsSchema,
      response: {
        200: jsonAnswer("The user afterwards.", userView),
        ...errorAnswers(...WRITE_ERRORS),
      },
    },
    handler: async ({ query, caller, body: { facts } }) => {
      if (JSON.stringify(facts).length > 2 * limits.USER_FACTS_BYTES_MAX)
        throw new TriadError(
          "TRIAD_BODY_TOO_LARGE",
          `The facts of a user may have ${limits.USER_FACTS_BYTES_MAX} bytes.`,
        );
      await commands.setUserFacts({
        space: spaceFor(caller, query),
        user: query.user,
        facts,
        who: caller.who,
      });
      return reads.user(spaceFor(caller, query), query.user);
    },
  });
  routes.delete("/v1/users/memory", {
    config: { right: "operate", inSpaces: true, forUsers: true },
    schema: {
      tags,
      operationId: "forgetUser",
      summary: "Remove a user's facts and remembered messages. The conversations stay.",
      querystring: person,
      response: {
        200: jsonAnswer("The user afterwards.", userView),
        ...errorAnswers(...WRITE_ERRORS),
      },
    },
    handler: async ({ query, caller }) => {
      await commands.forgetUser({
        space: spaceFor(caller, query),
        user: query.user,
        who: caller.who,
      });
      return reads.user(spaceFor(caller, query), query.user);
    },
  });
}
