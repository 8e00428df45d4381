/** `triad actors list`, `show`, `send` and `delete`. */
import { type ActorRow, TaskFailedError, type TaskRow, type TimerView } from "@triad/client";
import {
  ASK_HANDLER,
  decodeActorResult,
  describeAddress,
  duration,
  type Json,
  plural,
  refusalWords,
  TriadError,
} from "@triad/protocol/words";
import { type ClusterFlags, connectCluster } from "../connection/connect.ts";
import { deleteActor, listActors } from "../tasks/stored-actors.ts";
import { watchForStall } from "../tasks/watch-stall.ts";
import { EXIT } from "../terminal/exit-code.ts";
import { answerText, data, json, note, styled, table } from "../terminal/output.ts";
import { parseLimit } from "./tasks/list.ts";
import { parseData } from "./tasks/signals.ts";

interface ActorFlags extends ClusterFlags {
  readonly space?: string;
  readonly json?: boolean;
}

interface SendFlags extends ActorFlags {
  readonly user?: string;
  readonly idempotencyKey?: string;
  readonly wait: boolean;
}

export async function runActorsList(
  flags: ActorFlags & { readonly name?: string; readonly limit?: string },
): Promise<number> {
  const limit = parseLimit("actors list", flags.limit);
  const { name, space } = flags;
  const found: ActorRow[] = [];
  for await (const actor of listActors(await connectCluster(flags), { name, space }))
    if (found.push(actor) > limit) break;
  const actors = found.slice(0, limit);
  if (flags.json === true) json({ actors });
  else data(actors.length === 0 ? "no actors found" : formatActors(actors));
  if (found.length > limit) note(`only the first ${limit} are shown; --limit shows more`);
  return EXIT.done;
}

function formatActors(actors: readonly ActorRow[]): string {
  const head = ["TENANT", "ACTOR", "KEY", "HANDLES", "QUEUED", "NEXT TIMER"];
  const rows = actors.map(({ space = "", name, key, running, queued, nextTimerAt = "" }) => {
    const handles = running === undefined ? "" : (running.actor?.handler ?? running.task);
    return [space, name, key, handles, queued, nextTimerAt];
  });
  const first = actors.some(({ space }) => space !== undefined) ? 0 : 1;
  return table(
    head.slice(first),
    rows.map((row) => row.slice(first)),
  );
}

export async function runActorsShow(name: string, key: string, flags: ActorFlags): Promise<number> {
  const client = await connectCluster(flags);
  const actor = await client.actors.get(name, key, { space: flags.space });
  if (flags.json === true) {
    json(actor);
    return EXIT.done;
  }
  const { conversation, state, running, queue, queued, timers } = actor;
  const title = styled("bold", describeAddress(actor));
  if (conversation === undefined) {
    data(`${title} has no state, no timers and no messages`);
    return EXIT.done;
  }
  data(
    `${title}  in conversation ${conversation}\n\nstate: ${JSON.stringify(state, undefined, 2)}`,
  );
  const messages = [running ?? [], queue].flat().map(formatMessage);
  const head = ["MESSAGE", "STATUS", "OPENED", "INPUT"];
  data(`\n${messages.length === 0 ? "it is idle" : table(head, messages, { texts: ["INPUT"] })}`);
  if (queued > queue.length) data(`and up to ${plural(queued - queue.length, "more message")}`);
  if (timers.length > 0) data(`\n${formatTimers(timers)}`);
  return EXIT.done;
}

const formatMessage = ({ task, status, openedAt, input }: TaskRow): readonly string[] => [
  task,
  status,
  openedAt,
  input,
];

function formatTimers(timers: readonly TimerView[]): string {
  const rows = timers.map(({ name, at, everyMs, handler = "", input }) => [
    name,
    at,
    everyMs === undefined ? "" : duration(everyMs),
    handler,
    JSON.stringify(input) ?? "",
  ]);
  return table(["TIMER", "DUE", "EVERY", "HANDLER", "INPUT"], rows, { texts: ["INPUT"] });
}

export async function runActorsSend(
  { name, key, handler }: Readonly<Record<"name" | "key" | "handler", string>>,
  text: string | undefined,
  flags: SendFlags,
): Promise<number> {
  const isText = text === undefined || handler === ASK_HANDLER;
  const input = isText ? text : (parseData("actors send", text) as Json);
  const { space, user, idempotencyKey } = flags;
  const client = await connectCluster(flags);
  const { send } = client.actor({ name }, key, {
    space,
    ...(user !== undefined && { user }),
    ...(idempotencyKey !== undefined && { idempotencyKey }),
  });
  // A handle gives the names of JavaScript's own methods to no handler.
  const deliver = handler in {} ? undefined : send[handler];
  if (deliver === undefined)
    throw new TriadError("TRIAD_USAGE", `actors send: no handler can be named "${handler}"`);
  const task = await deliver(input);
  if (!flags.wait) {
    if (flags.json === true) json({ task: task.id, conversation: task.conversation });
    else data(task.id);
    return EXIT.done;
  }

  const ended = new AbortController();
  const watched = watchForStall(client, task, note, ended.signal);
  const view = await task.ended().finally(() => ended.abort());
  await watched;
  const { conversation, status, output = "", error, refusal } = view;
  const isCompleted = status === "completed";
  if (flags.json === true) {
    const result =
      isCompleted && refusal === undefined ? decodeActorResult(handler, output) : view.output;
    json({ task: task.id, conversation, status, result, error, refusal });
  } else if (isCompleted && output !== "") answerText(`${output}\n`);
  if (refusal !== undefined) note(refusalWords(refusal));
  if (!isCompleted) throw new TaskFailedError(view);
  return EXIT.done;
}

export async function runActorsDelete(
  name: string,
  key: string,
  flags: ActorFlags & { readonly cancel?: boolean },
): Promise<number> {
  const client = await connectCluster(flags);
  const actor = await client.actors.get(name, key, { space: flags.space });
  const existed = await deleteActor(client, actor, flags.cancel === true);
  if (flags.json === true) json({ name, key, existed });
  else if (existed) data(`deleted ${describeAddress(actor)}`);
  else data(`${describeAddress(actor)} has nothing to delete`);
  return EXIT.done;
}
