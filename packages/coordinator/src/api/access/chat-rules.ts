/**
 * Limits what a caller with the permission `chat` may send, and what it sees of a task. Such a
 * request may come from any end user, so it can neither give instructions nor set facts.
 */
import { type TaskView, TriadError } from "@triad/protocol";
import type { SubmitRequest } from "../requests/api.ts";
import { hideServices } from "../views/tasks/outage-view.ts";
import { allows, type Caller } from "./guard.ts";

/** The fields that such a request may have. Any other field is rejected. */
const FIELDS: ReadonlySet<string> = new Set<keyof SubmitRequest>([
  ...(["input", "conversation", "files", "user", "to", "whenBusy"] as const),
  ...(["idempotencyKey", "deadlineMs", "budgetUsd", "runtimeContext"] as const),
]);

export const notForUsers = (what: string): TriadError =>
  new TriadError("TRIAD_FORBIDDEN", `The permission "chat" does not allow ${what}.`);

/**
 * @throws TriadError TRIAD_FORBIDDEN if the request names somebody else than the person for whom
 *   its caller acts
 */
export function checkNamed({ user }: Caller, requestedUser: unknown): void {
  if (
    user !== undefined &&
    typeof requestedUser === "string" &&
    requestedUser !== "" &&
    requestedUser !== user
  )
    throw notForUsers("naming another user");
}

/**
 * Tools trust the `runtimeContext`, so a signed-in user, who writes the whole request, may not set
 * it. The holder of an API key may, because a key stays on the operator's server.
 */
export function checkContext({ user, subject }: Caller, context: unknown): void {
  if (user !== undefined && subject !== undefined && context !== undefined)
    throw notForUsers("a `runtimeContext` after signing in");
}

/** An end user's history may only have messages with the roles `user` and `assistant`. */
export function checkSpeakers(
  { user }: Caller,
  chatMessages: readonly { readonly by: string }[],
): void {
  const forbiddenMessage =
    user === undefined
      ? undefined
      : chatMessages.find(({ by }) => by !== "user" && by !== "assistant");
  if (forbiddenMessage !== undefined)
    throw notForUsers(`messages with the role "${forbiddenMessage.by}"`);
}

export const mayAsk = ({ chat }: Caller, agent: string): boolean =>
  chat === undefined || chat.agents.includes(agent);

/**
 * Checks an end user's request, and returns it with that user as its `user`.
 * @throws TriadError TRIAD_FORBIDDEN
 */
export function authorizeRequest(caller: Caller, request: SubmitRequest): SubmitRequest {
  if (caller.user === undefined) return request;
  const field = Object.keys(request).find((name) => !FIELDS.has(name));
  if (field !== undefined) throw notForUsers(`\`${field}\``);
  checkNamed(caller, request.user);
  checkContext(caller, request.runtimeContext);
  if (request.to !== undefined && !mayAsk(caller, request.to))
    throw notForUsers("choosing this agent, unless TRIAD_CHAT_AGENTS lists it");
  return { ...request, user: caller.user };
}

const VISIBLE_FIELDS: ReadonlySet<string> = new Set<keyof TaskView>([
  ...([
    "task",
    "conversation",
    "user",
    "status",
    "openedAt",
    "endedAt",
    "startAt",
    "sleepsUntil",
    "undoing",
  ] as const),
  ...([
    "input",
    "files",
    "output",
    "outputFiles",
    "waitingFor",
    "refusal",
    "steeredBy",
    "ratings",
  ] as const),
]);

type TaskError = NonNullable<TaskView["error"]>;

/** An end user sees no details of an error. */
export function redactError({ user }: Caller, error: TaskError): TaskError {
  return user === undefined ? error : { code: error.code, message: error.message };
}

/**
 * An end user sees their message, its answer and its questions, but no steps, facts or costs. Who
 * may change a task but not read it learns only its status.
 */
export function redactTaskView(caller: Caller, task: TaskView): TaskView {
  if (caller.user === undefined) {
    if (allows(caller, "read")) return task;
    const { task: id, conversation, status, openedAt } = task;
    return {
      task: id,
      conversation,
      status,
      openedAt,
      steps: [],
      facts: {},
    } as unknown as TaskView;
  }
  const visibleFields = Object.fromEntries(
    Object.entries(task).filter(([name]) => VISIBLE_FIELDS.has(name)),
  );
  const error = task.error && { error: redactError(caller, task.error) };
  const outage = task.outage && { outage: hideServices(task.outage) };
  const waitingFor = task.waitingFor?.filter(({ answeredBy }) => answeredBy !== "staff");
  return {
    ...visibleFields,
    ...error,
    ...outage,
    ...(waitingFor && { waitingFor }),
    steps: [],
    facts: {},
  } as unknown as TaskView;
}
