/** /v1/actors: list, read and delete actors, and give them messages. No route is open to `chat`. */
import { ASK_HANDLER, encodeActorMessage, limits, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import { requirePermission } from "../../access/guard.ts";
import type { ReadApi } from "../../reads/reads.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { checkOrderSize } from "../../requests/value-limits.ts";
import { spaceFor } from "../access-check.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import { keyHeadersSchema, withIdempotencyKey } from "../key-header.ts";
import {
  actorList,
  actorMessageSchema,
  actorParamsSchema,
  actorReply,
  actorView,
} from "../shapes/actors.ts";
import { labelsSchema, taskQuerySchema } from "../shapes/requests.ts";
import { taskFilter } from "../shapes/task-filter.ts";
import { traceOf } from "../trace-header.ts";
import { type FileApi, spaceQuery } from "./file-routes.ts";
import type { TaskRouteParts } from "./task-routes.ts";

const tags = ["actors"];
const ADDRESS_ERRORS = ["TRIAD_AGENT_UNKNOWN", "TRIAD_NO_TEAM", "TRIAD_NOT_AVAILABLE"] as const;
/** A tenant, a name and a key, each of whose characters may take nine when it is encoded. */
const CURSOR_LENGTH_MAX = 2_048;
const { user } = labelsSchema.shape;

interface ActorRouteParts extends Omit<TaskRouteParts, "metrics"> {
  readonly files: FileApi | undefined;
}

export function registerActorRoutes(
  server: FastifyInstance,
  commands: CommandApi,
  parts: ActorRouteParts,
): void {
  registerReads(server, parts.reads);
  registerMessage(server, commands, parts);
  registerDelete(server, commands, parts);
}

function registerReads(server: FastifyInstance, reads: ReadApi): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();
  routes.get("/v1/actors", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags,
      operationId: "listActors",
      summary: "The actors that have a state, a timer or a stored message.",
      description: "Without `space`, a key of the whole cluster gets those of all tenants.",
      querystring: z.strictObject({
        name: taskFilter.shape.agent.describe("Only the actors with this name."),
        user: user.describe("Only the actors that are declared `ofUser`, and have this key."),
        space: spaceQuery,
        limit: taskFilter.shape.limit,
        after: z
          .exactOptional(z.string().max(CURSOR_LENGTH_MAX))
          .describe("`next` of the previous page."),
      }),
      response: {
        200: jsonAnswer("A page of them.", actorList),
        ...errorAnswers("TRIAD_NOT_AVAILABLE"),
      },
    },
    handler: async ({ query, caller }) =>
      (await reads.current()).actors.list({ ...query, space: caller.space || query.space }),
  });
  routes.get("/v1/actors/:name/:key", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags,
      operationId: "getActor",
      summary: "An actor's state, queue and timers. The request never waits in the queue.",
      params: actorParamsSchema,
      querystring: z.strictObject({ space: spaceQuery }),
      response: {
        200: jsonAnswer("An actor that was never used has the state `{}`.", actorView),
        ...errorAnswers(...ADDRESS_ERRORS),
      },
    },
    handler: async ({ params, query, caller }) =>
      (await reads.current()).actors.view({ ...params, space: spaceFor(caller, query) }),
  });
}

function registerMessage(
  server: FastifyInstance,
  commands: CommandApi,
  { reads, held, large }: ActorRouteParts,
): void {
  server.withTypeProvider<ZodTypeProvider>().post("/v1/actors/:name/:key/:handler", {
    bodyLimit: limits.VALUE_REQUEST_BYTES_MAX,
    config: { right: "submit", inSpaces: true },
    schema: {
      tags,
      operationId: "sendActorMessage",
      summary: "Give a message to an actor's handler. With `wait`, the response has its result.",
      description:
        "`wait` also needs the permission `read`. If that time passes first, go on with GET /v1/tasks/{id}.",
      params: actorParamsSchema.extend({
        handler: z.string().describe("An agent with instructions has the one handler `ask`."),
      }),
      querystring: z.strictObject({ wait: taskQuerySchema.shape.wait, space: spaceQuery }),
      headers: keyHeadersSchema,
      body: actorMessageSchema.nullish(),
      response: {
        200: jsonAnswer("The message has ended. `status` says whether it has failed.", actorReply),
        202: jsonAnswer("A majority has the message on disk. It may not have ended.", actorReply),
        ...errorAnswers(
          ...BODY_ERRORS,
          ...ADDRESS_ERRORS,
          "TRIAD_TASK_NOT_FOUND",
          "TRIAD_IDEMPOTENCY_CONFLICT",
          "TRIAD_QUEUE_FULL",
          "TRIAD_DISK_FULL",
          "TRIAD_UNKNOWN_OUTCOME",
        ),
      },
    },
    handler: async (request, reply) => {
      const { caller, query, params, headers } = request;
      const { name, key, handler } = params;
      const { wait: waitMs = 0 } = query;
      if (waitMs > 0) requirePermission(caller, "read", "`wait`");
      // This coordinator may lag behind a deployment. Only a rejection is worth asking the leader.
      const refusal =
        reads.actors.checkHandler(name, handler) &&
        (await reads.current()).actors.checkHandler(name, handler);
      if (refusal !== undefined) throw refusal;
      const { input, ...fields } = withIdempotencyKey(request, request.body ?? {});
      if (handler === ASK_HANDLER && (typeof input !== "string" || input === ""))
        throw new TriadError("TRIAD_BAD_REQUEST", "input: `ask` takes a text that is not empty");
      const message = { ...fields, to: name, input: encodeActorMessage(handler, input) };
      checkOrderSize(message);
      const options = { space: spaceFor(caller, query), actorKey: key, ...traceOf(headers) };
      if (waitMs === 0) {
        const { task, conversation, status } = await commands.submit(message, options);
        return reply.code(202).send({ task, conversation, status });
      }

      // The slot is taken first, so that a request which gets none has no effect.
      const { signal, release } = held.hold(reply.raw);
      try {
        const { task: id, commitIndex } = await commands.submit(message, options);
        const task = await reads.recordWhenEnded(id, commitIndex, waitMs, signal);
        if (signal.reason instanceof TriadError) throw signal.reason;
        const outcome = await reads.actors.reply(task, handler);
        return large.send(reply.code(task.phase === "ended" ? 200 : 202), outcome);
      } finally {
        release();
      }
    },
  });
}

function registerDelete(
  server: FastifyInstance,
  commands: CommandApi,
  { reads, files }: ActorRouteParts,
): void {
  server.withTypeProvider<ZodTypeProvider>().delete("/v1/actors/:name/:key", {
    config: { right: "operate", inSpaces: true },
    schema: {
      tags,
      operationId: "deleteActor",
      summary:
        "Delete an actor with its state, timers and messages, all of which must have ended. A later message finds a new actor.",
      params: actorParamsSchema,
      querystring: z.strictObject({
        user: user.describe(
          "Delete only this user's messages, and the timers that have this `user`.",
        ),
        space: spaceQuery,
      }),
      response: {
        200: jsonAnswer(
          "It is gone. `existed` is false if there was no such actor.",
          z.object({ existed: z.boolean() }),
        ),
        ...errorAnswers(
          ...BODY_ERRORS,
          ...ADDRESS_ERRORS,
          "TRIAD_CONVERSATION_BUSY",
          "TRIAD_FILE_UNAVAILABLE",
          "TRIAD_UNKNOWN_OUTCOME",
        ),
      },
    },
    handler: async ({ params, query, caller }) => {
      const address = { ...params, space: spaceFor(caller, query) };
      const actor = (await reads.current()).actors.find(address);
      if (actor === undefined) return { existed: false };
      const scope = query.user === undefined ? {} : { user: query.user };
      const forget = (): Promise<void> => commands.forget(actor.id, caller.who, scope);
      await (files === undefined ? forget() : files.garbage.after(actor.id, forget));
      return { existed: true };
    },
  });
}
