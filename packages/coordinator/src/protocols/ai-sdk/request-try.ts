/**
 * Handles retries of a chat request. A client gives up on a frozen coordinator and retries at the
 * next one. When the first coordinator wakes, it still holds its copy of the request, although the
 * chat may have moved on. That stale try must not open or cancel a task.
 *
 * The header `Triad-Try` has the request's id, and the milliseconds since its first try.
 */
import { pause, TriadError } from "@triad/protocol";
import type { FastifyRequest } from "fastify";
import type { AdapterCall } from "../../api/http/routes/protocol-routes.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { findTasksByDigest } from "../chats/earlier-task.ts";
import { Session } from "../session/session.ts";

/** How long the next try of a request may take to arrive. */
const RETRY_WAIT_MS = 3_000;
/** A process counts as frozen if its event loop was blocked for this long. */
const FREEZE_MS = 3_000;
/**
 * A process that wakes reads the request first, and notices the closed connection a moment later.
 * This is how long it waits for that.
 */
const CLOSE_MS = 50;

export class RequestTry {
  /** The same for all tries of the request. */
  readonly digest: string;
  private readonly sinceFirstTryMs: number;
  private readonly firstAt: number;
  private readonly ports: AdapterPorts;

  /** Undefined without the header. @throws TriadError TRIAD_BAD_REQUEST */
  static read(
    ports: AdapterPorts,
    { headers, caller }: FastifyRequest,
    chat: string,
  ): RequestTry | undefined {
    const header = headers["triad-try"];
    if (header === undefined) {
      return undefined;
    }
    const [, id, afterMs] = /^([\w-]{1,64}) (\d{1,12})$/.exec(String(header)) ?? [];
    if (id === undefined) {
      throw new TriadError(
        "TRIAD_BAD_REQUEST",
        "Triad-Try must have the request's id, a space, and the milliseconds since its first try.",
      );
    }
    const digest = new Session(ports, caller).digest("try", headers["triad-user"], chat, id);
    return new RequestTry(ports, digest, Number(afterMs));
  }

  private constructor(ports: AdapterPorts, digest: string, afterMs: number) {
    this.ports = ports;
    this.digest = digest;
    this.sinceFirstTryMs = afterMs;
    this.firstAt = ports.clock.wallMs() - afterMs;
  }

  get isRepeat(): boolean {
    return this.sinceFirstTryMs > 0;
  }

  /** Whether a later try has taken over the task, so that nobody waits for this try. */
  get isOvertaken(): boolean {
    const { tasks = [] } = this.ports.state.request(this.digest) ?? {};
    return tasks.some(({ shown: recordedMs }) => Number(recordedMs) > this.sinceFirstTryMs);
  }

  /**
   * Rejects a try that its client abandoned while this process was frozen. The state alone can't
   * reveal that if the chat was deleted meanwhile, or had no task yet.
   * @throws TriadError TRIAD_NOT_READY
   */
  async refuseIfAbandoned({ hasLeft: hasDisconnected }: AdapterCall): Promise<void> {
    if (this.ports.loopLag.recentMs() < FREEZE_MS) {
      return;
    }
    await pause(this.ports.clock, CLOSE_MS);
    if (hasDisconnected()) {
      throw new TriadError("TRIAD_NOT_READY", "The client has left a frozen coordinator.");
    }
  }

  /**
   * Removes the tasks that came after the request's first try. Both lists have the oldest first.
   */
  omitLaterTasks(tasks: readonly TaskRecord[]): readonly TaskRecord[] {
    const [recordedTask] = findTasksByDigest(this.ports.state, this.digest);
    if (recordedTask !== undefined) {
      return tasks.slice(0, tasks.findIndex(({ id }) => id === recordedTask.id) + 1);
    }
    return this.isRepeat ? tasks.filter(({ openedAt }) => openedAt <= this.firstAt) : tasks;
  }

  /**
   * Records this try's task in the table that deduplicates requests, where the other tries can see
   * it. The free-form field `shown` gets the time since the first try, which orders the tries. The
   * flag for a disconnected client (`isLeft`) stays off.
   */
  async note(task: string): Promise<void> {
    const { ports, digest, sinceFirstTryMs: afterMs } = this;
    await ports.commands.write({
      type: "NoteRequest",
      digest,
      task,
      isLeft: false,
      shown: `${afterMs}`,
    });
  }
}

/**
 * Sends the answer. If the client disconnects and the team has set `cancelOnDisconnect`, the task
 * is cancelled.
 * @param send returns whether the client has received the whole answer
 * @returns whether the client has abandoned its task. False if it has retried at another
 *   coordinator
 */
export async function sendOrCancel(
  ports: AdapterPorts,
  call: AdapterCall,
  { task, tried: requestTry }: { readonly task: string; readonly tried: RequestTry | undefined },
  send: () => Promise<boolean>,
): Promise<boolean> {
  if (requestTry?.isRepeat) {
    await requestTry.note(task);
  }
  // A client that disconnected before the response began may be retrying elsewhere.
  const mayRetry = call.hasLeft();
  if (await send()) {
    return false;
  }

  const session = new Session(ports, call.request.caller);
  const { cancelOnDisconnect = [] } = session.team(ports.state.task(task));
  if (requestTry !== undefined && call.hasLeft() && cancelOnDisconnect.includes("ai-sdk")) {
    if (mayRetry) {
      await pause(ports.clock, RETRY_WAIT_MS);
    }
    await ports.reads.current();
    if (requestTry.isOvertaken) {
      return false;
    }
  }
  await session.cancelIfLeft(call, "ai-sdk", task);
  return true;
}
