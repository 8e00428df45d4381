/**
 * Routes for the dashboard, also open to other programs: the list of tasks, the timeline of a
 * conversation, the details of a step, and live events. All are answered from what this coordinator
 * has applied, without the leader.
 */

import { isId, isToken, limits, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { z } from "zod";
import type { ObserverApi } from "../../reads/observer.ts";
import type { ReadApi } from "../../reads/reads.ts";
import { onlyOwn } from "../access-check.ts";
import { errorAnswers, jsonAnswer } from "../error-schema.ts";
import { type EventStreamOptions, pumpEvents } from "../event-stream.ts";
import type { HeldRequests } from "../held-requests.ts";
import type { LargeAnswers } from "../large-answers.ts";
import {
  agentHistoryView,
  liveEventView,
  openStepView,
  spaceEventView,
  stepDetailView,
  taskListView,
  timelineView,
} from "../shapes/observer.ts";
import { effectParamsSchema, idParamsSchema } from "../shapes/requests.ts";
import { runTree } from "../shapes/run-tree.ts";
import { taskFilter } from "../shapes/task-filter.ts";
import { taskId } from "./task-routes.ts";

const recordingHead = z.looseObject({
  format: z.number().describe("The version of the format: 1."),
  task: z.string(),
  conversation: z.string(),
  obstacle: z.exactOptional(z.string()).describe("Why the task can't be replayed."),
});

export function registerObserverRoutes(
  server: FastifyInstance,
  reads: ReadApi,
  observer: ObserverApi,
  large: LargeAnswers,
): void {
  const routes = server.withTypeProvider<ZodTypeProvider>();

  routes.get("/v1/tasks", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags: ["tasks"],
      operationId: "listTasks",
      summary:
        "The tasks, as far as this coordinator knows: open ones first, then ended ones, then the older messages of stored chats.",
      querystring: taskFilter,
      response: { 200: jsonAnswer("A page of the list.", taskListView), ...errorAnswers() },
    },
    handler: ({ query, caller }) => reads.tasks(onlyOwn(caller, query)),
  });

  routes.get("/v1/tasks/:id/steps/:n", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags: ["tasks"],
      operationId: "getStep",
      summary:
        "Everything that the log has about a step: its effects, its failed attempts, and its result once it is committed.",
      params: effectParamsSchema,
      querystring: z.object({
        request: z
          .exactOptional(z.enum(["true", "false"]))
          .describe("`false` leaves out what the model of a round was sent."),
        after: z.coerce
          .number()
          .int()
          .min(0)
          .default(0)
          .describe("Only effects with a higher number: the `next` of the previous page."),
        limit: z.coerce
          .number()
          .int()
          .min(1)
          .max(limits.EFFECTS_PAGE_MAX)
          .default(limits.EFFECTS_PAGE_MAX)
          .describe("The most effects of each member."),
        whole: z
          .exactOptional(z.enum(["true", "false"]))
          .describe("`true` cuts no large result. A page then ends after 8 MiB."),
      }),
      response: {
        200: jsonAnswer(
          "A committed step, or one that is running, is waiting or made its task fail.",
          z.union([stepDetailView, openStepView]),
        ),
        ...errorAnswers("TRIAD_TASK_NOT_FOUND", "TRIAD_BODY_UNAVAILABLE"),
      },
    },
    handler: async (request, reply) => {
      const id = taskId(request.params.id);
      if (!/^[1-9]\d{0,8}$/.test(request.params.n))
        throw new TriadError("TRIAD_TASK_NOT_FOUND", "The task has no step with this number.");
      return large.send(
        reply,
        await reads.step(id, Number(request.params.n), {
          hasRequests: request.query.request !== "false",
          after: request.query.after,
          limit: request.query.limit,
          isWhole: request.query.whole === "true",
        }),
      );
    },
  });

  routes.get("/v1/tasks/:id/tree", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags: ["tasks"],
      operationId: "getTree",
      summary:
        "A whole run as a tree: the task, its agents and subagents, and their calls, waits and crashes.",
      params: idParamsSchema,
      response: { 200: jsonAnswer("The tree.", runTree), ...errorAnswers("TRIAD_TASK_NOT_FOUND") },
    },
    handler: async (request, reply) =>
      large.send(reply, await reads.tree(taskId(request.params.id))),
  });

  routes.get("/v1/tasks/:id/recording", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags: ["tasks"],
      operationId: "getRecording",
      summary:
        "A task with its history and the whole results of its calls, as `triad replay` and `replayTask` read it.",
      params: idParamsSchema,
      response: {
        200: jsonAnswer("The recording. Its other fields are only for a replay.", recordingHead),
        ...errorAnswers("TRIAD_TASK_NOT_FOUND", "TRIAD_BODY_TOO_LARGE", "TRIAD_BODY_UNAVAILABLE"),
      },
    },
    handler: async (request, reply) =>
      large.send(reply, await (await reads.current()).recording(taskId(request.params.id))),
  });

  routes.get("/v1/conversations/:id/timeline", {
    config: { right: "read", inSpaces: true },
    schema: {
      tags: ["conversations"],
      operationId: "getTimeline",
      summary:
        "The timeline of a conversation: its tasks with their steps and starts, without texts.",
      params: idParamsSchema,
      querystring: z.object({
        brief: z
          .exactOptional(z.enum(["true", "false"]))
          .describe("With true, `starts` stays empty and `away` is left out."),
      }),
      response: {
        200: jsonAnswer("The timeline.", timelineView),
        ...errorAnswers("TRIAD_CONVERSATION_NOT_FOUND"),
      },
    },
    handler: async (request) => {
      if (!isId(request.params.id)) throw new TriadError("TRIAD_CONVERSATION_NOT_FOUND");
      return reads.timeline(request.params.id, request.query.brief === "true");
    },
  });

  routes.get("/v1/agents/:id/history", {
    config: { right: "read" },
    schema: {
      tags: ["agents"],
      operationId: "getAgentHistory",
      summary:
        "What this coordinator has seen of an agent since it started: recent steps, and each change of its qualities.",
      params: idParamsSchema,
      response: {
        200: jsonAnswer("The history.", agentHistoryView),
        ...errorAnswers("TRIAD_AGENT_UNKNOWN"),
      },
    },
    handler: async (request) => {
      if (!isToken(request.params.id)) throw new TriadError("TRIAD_AGENT_UNKNOWN");
      return observer.agentHistory(request.params.id);
    },
  });
}

/** What follows each `data:`. The name of the event stands before it. */
const liveData = z
  .union([...liveEventView.options, spaceEventView].map(({ shape }) => shape.data))
  .meta({ id: "LiveEvent" });

const liveQuery = z.object({
  brief: z
    .exactOptional(z.enum(["true", "false"]))
    .describe(
      "With true, `parked` stays empty, and the first overview comes at once. Its sample is the last one of `hello`.",
    ),
});

export function registerLiveRoute(
  server: FastifyInstance,
  observer: ObserverApi,
  held: HeldRequests,
  options: EventStreamOptions,
): void {
  server.withTypeProvider<ZodTypeProvider>().get("/v1/events", {
    config: { right: "read", inSpaces: true },
    exposeHeadRoute: false,
    schema: {
      tags: ["cluster"],
      operationId: "streamEvents",
      summary:
        "Server-sent events of the cluster: first `hello`, then `overview` each second and `tasks` when they change.",
      description:
        "`hello` contains the last ten minutes. A slow reader misses older events, never the newest ones. Callers of a tenant get only its own tasks, and `space` instead of `overview`.",
      querystring: liveQuery,
      response: {
        200: {
          description: "The events, until the reader disconnects.",
          content: { "text/event-stream": { schema: liveData } },
        },
        ...errorAnswers(),
      },
    },
    handler: async (request, reply) => {
      const { signal, release } = held.hold(reply.raw);
      try {
        const events = observer.live(signal, request.caller.space, request.query.brief === "true");
        reply.hijack();
        const outcome = await pumpEvents(reply.raw, events, signal, options);
        if (outcome.kind === "failed")
          request.log.error({ err: outcome.error }, "live stream failed");
      } finally {
        release();
      }
      return reply;
    },
  });
}
