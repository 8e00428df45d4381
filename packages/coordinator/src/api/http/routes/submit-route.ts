/** POST /v1/tasks. A short task needs no second request, because the response can have its result. */

import { type AcceptedTask, limits, TriadError } from "@triad/protocol";
import { JSON_LINES } from "@triad/protocol/words";
import type { FastifyInstance, FastifyReply } from "fastify";
import type { ZodTypeProvider } from "fastify-type-provider-zod";
import { authorizeRequest, redactTaskView } from "../../access/chat-rules.ts";
import { allows, type Caller, requirePermission } from "../../access/guard.ts";
import { idOf } from "../../access/owners.ts";
import type { ReadApi } from "../../reads/reads.ts";
import type { SubmitRequest } from "../../requests/api.ts";
import type { CommandApi } from "../../requests/commands.ts";
import { checkOrderSize } from "../../requests/value-limits.ts";
import { scopeConversation } from "../access-check.ts";
import { BODY_ERRORS, errorAnswers, jsonAnswer } from "../error-schema.ts";
import type { HeldRequests } from "../held-requests.ts";
import { isLarge } from "../json-pieces.ts";
import { keyHeadersSchema, withIdempotencyKey } from "../key-header.ts";
import type { LargeAnswers } from "../large-answers.ts";
import { submitFields, submitQuerySchema } from "../shapes/requests.ts";
import { acceptedTask, taskResult } from "../shapes/tasks.ts";
import { toSubmitRequest } from "../submit-check.ts";
import { traceOf } from "../trace-header.ts";

/**
 * How long a response in lines waits for the task's end. Beside a longer task, a second request
 * costs little. A proxy that buffers responses delays the first line by this time.
 */
const SECOND_LINE_MS = 250;

export interface SubmitRouteParts {
  readonly reads: ReadApi;
  /** Tracks and limits long polls. */
  readonly held: HeldRequests;
  readonly large: LargeAnswers;
}

export function registerSubmitRoute(
  server: FastifyInstance,
  commands: CommandApi,
  parts: SubmitRouteParts,
): void {
  server.withTypeProvider<ZodTypeProvider>().post("/v1/tasks", {
    bodyLimit: limits.VALUE_REQUEST_BYTES_MAX,
    config: { right: "submit", inSpaces: true, forUsers: true },
    schema: {
      tags: ["tasks"],
      operationId: "submitTask",
      summary: "Submit a task. The answer comes when a majority has it on disk.",
      description:
        "With `wait`, the answer comes when the task has ended, and has its result. That also needs the permission `read`. " +
        "Send an idempotency key with it, because you get no task id if the connection breaks.",
      querystring: submitQuerySchema,
      headers: keyHeadersSchema,
      body: submitFields,
      response: {
        200: jsonAnswer(
          "With `wait`: the task has ended. `status` says whether it has failed.",
          taskResult,
        ),
        202: jsonAnswer(
          "Accepted. The task can't get lost, and can be read until its retention time has passed. If `wait` has passed first, go on with GET /v1/tasks/{id}.",
          acceptedTask,
        ),
        ...errorAnswers(
          ...BODY_ERRORS,
          "TRIAD_SKILL_UNKNOWN",
          "TRIAD_FILE_NOT_FOUND",
          "TRIAD_TASK_NOT_FOUND",
          "TRIAD_USER_MISSING",
          "TRIAD_USER_LIMIT",
          "TRIAD_AGENT_UNKNOWN",
          "TRIAD_NO_CANDIDATE",
          "TRIAD_ENSEMBLE_TOO_SMALL",
          "TRIAD_IDEMPOTENCY_CONFLICT",
          "TRIAD_TASK_CONFLICT",
          "TRIAD_CONVERSATION_BUSY",
          "TRIAD_QUEUE_FULL",
          "TRIAD_DISK_FULL",
          "TRIAD_NOT_AVAILABLE",
          "TRIAD_NO_TEAM",
          "TRIAD_UNKNOWN_OUTCOME",
        ),
      },
    },
    handler: async (request, reply) => {
      checkOrderSize(request.body);
      const { caller, query, headers } = request;
      const body = authorizeRequest(
        caller,
        toSubmitRequest(withIdempotencyKey(request, request.body)),
      );
      const submit = (): Promise<AcceptedTask> =>
        commands.submit(scopeConversation(caller, resolveFromStep(caller, body)), {
          follow: query.follow === "true",
          space: caller.space,
          chat: caller.chat,
          ...(caller.space === "" && allows(caller, "operate") && { operator: caller.who }),
          ...traceOf(headers),
        });

      if (query.wait) return replyWithResult(reply, submit, query.wait, parts);
      const accepted = await submit();
      const takesLines = headers.accept?.startsWith(JSON_LINES) === true && mayRead(caller);
      if (takesLines) await replyInLines(reply, accepted, parts);
      return reply.sent ? reply : reply.code(202).send(accepted);
    },
  });
}

/** An end user may read their own tasks. */
const mayRead = (caller: Caller): boolean => caller.user !== undefined || allows(caller, "read");

/** The new task shows what the original step saw. So its caller must be allowed to read that. */
function resolveFromStep(caller: Caller, body: SubmitRequest): SubmitRequest {
  const { fromStep } = body;
  if (fromStep === undefined) return body;
  requirePermission(caller, "read", "`fromStep`");
  return { ...body, fromStep: { ...fromStep, task: idOf(caller, fromStep.task) } };
}

async function replyWithResult(
  reply: FastifyReply,
  submit: () => Promise<AcceptedTask>,
  waitMs: number,
  { reads, held, large }: SubmitRouteParts,
): Promise<FastifyReply> {
  const { caller } = reply.request;
  if (!mayRead(caller)) requirePermission(caller, "read", "`wait`");
  // The slot is taken first, so that a request which gets none has no effect.
  const { signal, release } = held.hold(reply.raw);
  try {
    const accepted = await submit();
    const task = await reads.recordWhenEnded(accepted.task, accepted.commitIndex, waitMs, signal);
    if (signal.reason instanceof TriadError) throw signal.reason;
    if (task.phase !== "ended") return reply.code(202).send(accepted);
    return large.send(reply, await reads.result(caller, task));
  } finally {
    release();
  }
}

/**
 * For the client library, whose `submit` must return before the task ends. The first line is the
 * acceptance. If the task ends soon, its view follows, which saves `result()` a request. Sends
 * nothing if too many requests are open.
 */
async function replyInLines(
  reply: FastifyReply,
  accepted: AcceptedTask,
  { reads, held }: SubmitRouteParts,
): Promise<void> {
  const slot = held.tryHold(reply.raw);
  if (slot === undefined) return;
  const { caller, log } = reply.request;
  const { raw } = reply.hijack();
  raw.writeHead(202, {
    "content-type": JSON_LINES,
    "cache-control": "no-transform",
    "x-accel-buffering": "no",
  });
  raw.write(`${JSON.stringify(accepted)}\n`);

  let secondLine = "";
  try {
    const { task: id, commitIndex } = accepted;
    const task = await reads.recordWhenEnded(id, commitIndex, SECOND_LINE_MS, slot.signal);
    if (task.phase !== "ended" || slot.signal.aborted) return;
    const view = redactTaskView(caller, await reads.task(reads.reached(caller, task).id));
    if (!isLarge(view)) secondLine = `${JSON.stringify(view)}\n`;
  } catch (error) {
    // The client then asks for the task, and gets the error with its status.
    log.debug({ err: error, task: accepted.task }, "the result of a new task can't be read");
  } finally {
    slot.release();
    raw.end(secondLine);
  }
}
