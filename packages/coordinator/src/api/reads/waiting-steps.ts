/**
 * Serves `triad deploy --check`, which replays the steps of waiting and failed tasks on new code. It
 * returns the dispatch (the message to a worker) that each such step would get at its next start,
 * the data that its replay reads, and the work that has not begun (pending-requests.ts). Nothing is
 * assigned, and nothing is written.
 */
import {
  encodeDispatchBody,
  encodeMessage,
  errorFromBody,
  type Message,
  type StoredBody,
} from "@triad/protocol";
import type {
  PendingRequest,
  StepRead,
  WaitingStep,
  WaitingStepPage,
} from "@triad/protocol/internal";
import { buildTaskDispatch } from "../../leader/dispatch/dispatch-body.ts";
import type { OpenIndex } from "../../leader/live/open-index.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { Member, TaskRecord } from "../../rules/state/records/records.ts";
import type { Key } from "../../rules/state/records/tables.ts";
import { readJournal } from "../../rules/state/store/journal.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { previewRetry } from "../../rules/state/tasks/lifecycle/retry.ts";
import { readTranscript } from "../requests/message-handlers.ts";
import type { StepRequests } from "../requests/step-requests.ts";
import { Pace } from "../views/pace.ts";
import {
  listActor,
  listNextStep,
  listReport,
  listScheduled,
  listTimer,
} from "./pending-requests.ts";

const PAGE_TASKS = 256;
/** Few ended tasks have failed, so a page can cover more of them. */
const PAGE_ENDED_TASKS = 4_096;
/** A page ends with the task that takes it beyond this length. */
const PAGE_LENGTH = 768 * 1024;
/** Building a dispatch takes about as long as so many plain reads. */
const READS_PER_DISPATCH = 10;

export interface WaitingStepPorts {
  readonly state: StateReader;
  readonly openTasks: Pick<OpenIndex, "size">;
  readonly steps: Pick<StepRequests, "answer">;
  readBody(body: StoredBody): Promise<string>;
  /** Resolves when the state has all that the cluster has acknowledged. */
  current(): Promise<unknown>;
}

export class WaitingSteps {
  private readonly ports: WaitingStepPorts;

  constructor(ports: WaitingStepPorts) {
    this.ports = ports;
  }

  /** @param after the cursor of the last task that the previous page has covered */
  async page(after: string, tasks: "open" | "failed" = "open"): Promise<WaitingStepPage> {
    const { state, openTasks, current } = this.ports;
    await current();
    const isOpen = tasks === "open";
    const listed = isOpen ? listOpenWork(state, after) : listEndedTasks(state, after);
    const coveredMax = isOpen ? PAGE_TASKS : PAGE_ENDED_TASKS;
    const steps: WaitingStep[] = [];
    const requests: PendingRequest[] = [];
    const pace = new Pace();
    let covered = 0;
    let length = 0;
    for (const { id } of listed) {
      if (covered === coveredMax || length > PAGE_LENGTH) break;
      const task = state.task(id);
      const taskSteps = isOpen ? listWaitingSteps(state, task) : listFailedSteps(state, task);
      const pending = isOpen ? listRequests(state, id, taskSteps) : [];
      const taskLength =
        taskSteps.reduce((sum, { body }) => sum + body.length, 0) + JSON.stringify(pending).length;
      steps.push(...taskSteps);
      requests.push(...pending);
      covered++;
      length += taskLength;
      if (pace.shouldYield(taskLength, READS_PER_DISPATCH)) await pace.yield();
    }
    const next = covered < listed.length ? listed[covered - 1]?.cursor : undefined;
    return { steps, requests, covered, total: openTasks.size, ...(next !== undefined && { next }) };
  }

  /**
   * Returns the text of a body, and for any other request the encoded reply in base64.
   * @throws TriadError as for the same request of a worker
   */
  async read(request: StepRead): Promise<string> {
    const { state, steps, readBody, current } = this.ports;
    if (request.kind === "readBody") return readBody(request.body);
    if (request.kind !== "readTranscript") return encodeReply(await steps.answer(request));

    // Another coordinator may have sent the dispatch.
    await current();
    const reply = readTranscript(state, request);
    if (reply.kind === "refused") throw errorFromBody(reply);
    return encodeReply(reply);
  }
}

const encodeReply = (reply: Message): string =>
  Buffer.from(encodeMessage(reply)).toString("base64");

interface ListedTask {
  readonly id: string;
  readonly cursor: string;
}

/** No id begins with this. The rest of such a cursor is the key of an actor or a timer. */
const RECORD = "~";

/** The open tasks and schedules, then the actors, and then the timers. */
function listOpenWork(state: StateReader, after: string): readonly ListedTask[] {
  const lastKey = after.startsWith(RECORD) ? after.slice(RECORD.length) : "";
  const records = [keys.allActors, keys.allTimers].flatMap((prefix) => {
    if (lastKey.slice(0, prefix.length) > prefix) return [];
    const listed = state.first(prefix, PAGE_TASKS + 1, lastKey > prefix ? lastKey : undefined);
    return [...listed.keys()].map((key) => ({ id: RECORD + key, cursor: RECORD + key }));
  });
  return [...(lastKey === "" ? listOpenTasks(state, after) : []), ...records];
}

/**
 * The next open tasks and schedules in order, more than a page if there are so many. A task moves
 * between two lists when it is suspended or woken, so one cursor covers all lists.
 */
function listOpenTasks(state: StateReader, after: string): readonly ListedTask[] {
  const ids = [keys.opens, keys.rests, keys.schedules].flatMap((prefix) =>
    [...state.first(prefix, PAGE_TASKS + 1, prefix + after).keys()].map((key) =>
      key.slice(prefix.length),
    ),
  );
  return [...new Set(ids)].sort().map((id) => ({ id, cursor: id }));
}

function listEndedTasks(state: StateReader, after: string): readonly ListedTask[] {
  const prefix = keys.dues("task");
  const ended = state.first(prefix, PAGE_ENDED_TASKS + 1, prefix + after);
  return [...ended].map(([key, { id }]) => ({ id, cursor: key.slice(prefix.length) }));
}

/** @param id that of an open task, of a schedule, or of both, or the cursor of a record */
function listRequests(
  state: StateReader,
  id: string,
  steps: readonly WaitingStep[],
): readonly PendingRequest[] {
  const key = id.slice(RECORD.length);
  if (id.startsWith(RECORD + keys.allActors)) return listActor(state, key as Key<"actor">);
  if (id.startsWith(RECORD + keys.allTimers)) return listTimer(state, key as Key<"timer">);
  const task = state.task(id);
  const scheduled = listScheduled(state, state.schedule(id));
  if (task === undefined || task.phase === "ended") return scheduled;
  const next = steps.length === 0 ? listNextStep(state, task) : [];
  return [...next, ...listReport(state, task), ...scheduled];
}

function listFailedSteps(state: StateReader, task: TaskRecord | undefined): readonly WaitingStep[] {
  const steps = listWaitingSteps(state, task && previewRetry(state, task));
  return steps.map((step) => ({ ...step, hasFailed: true }));
}

function listWaitingSteps(
  state: StateReader,
  task: TaskRecord | undefined,
): readonly WaitingStep[] {
  // An undo never stops at a code change.
  if (task?.step == null || task.undoing !== undefined) return [];
  const { step } = task;
  const willReplay = ({ member, state: memberState }: Member): boolean =>
    (memberState === "parked" || memberState === "waiting") &&
    readJournal(state, { task: task.id, step: step.n, member }).count > 0;

  // Only the next start gets the results that have arrived since the last one.
  const members = step.members.map((member) => ({ ...member, start: member.start + 1 }));
  const restarted = { ...task, step: { ...step, members } };
  return step.members.filter(willReplay).flatMap(({ member }) => {
    const dispatch = buildTaskDispatch(state, restarted, member);
    if (dispatch === undefined) return [];
    const body = Buffer.from(encodeDispatchBody(dispatch.body)).toString("base64");
    return [{ head: dispatch.head, body }];
  });
}
