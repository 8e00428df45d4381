/** The tasks of one story, as the API last listed them. */
import type { TaskRow, TaskView, TriadClient, WaitingView } from "triad/client";
import { unlessRefused } from "./people/requests.ts";
import { TOOL_SLEEP_MS } from "./script/story.ts";
import type { Moment, Trace } from "./trace.ts";

export interface Question extends WaitingView {
  readonly row: TaskRow;
}

/** A steered task is cancelled, but a newer one goes on with its work. */
export const keepsWork = (row: TaskRow): boolean =>
  row.status === "completed" || row.steeredBy !== undefined;

/** By docs/connect/stream-chat.md, a history without a browser's open call ends its task without an undo. */
export const isLeftByPage = (row: TaskRow): boolean =>
  /no longer has the call/.test(row.error?.message ?? "");

export const waitsForPerson = ({ waitingFor }: TaskRow): boolean =>
  waitingFor !== undefined && !waitingFor.detached;

/** The task of a chat agent waits for nobody. */
const toRow = ({ steps, input = "", waitingFor: _, ...view }: TaskView): TaskRow => ({
  ...view,
  input,
  steps: steps.length,
  queued: view.status === "queued",
  firstAgent: steps[0]?.agent ?? null,
  lastAgent: steps.at(-1)?.agent ?? null,
  handoffs: 0,
});

export class TaskList {
  /** The oldest comes first. */
  rows: readonly TaskRow[] = [];
  /** For each task, the latest moment at which it is known not to have begun. */
  readonly notBegunAt = new Map<string, Moment>();
  /** When a task was last listed as cancelled. A retry of its owner or caller may continue it. */
  readonly seenCancelledAt = new Map<string, Moment>();
  /** Also has the deleted tasks. */
  readonly known = new Map<string, TaskRow>();
  private listedAt: Moment = 0;
  private readonly client: TriadClient;
  private readonly trace: Trace;
  private readonly isCluster: boolean;
  private readonly temporaryUser: string | undefined;

  /** @param temporaryUser the user whose chat is temporary, if there is one */
  constructor(client: TriadClient, trace: Trace, isCluster: boolean, temporaryUser?: string) {
    this.temporaryUser = temporaryUser;
    this.isCluster = isCluster;
    this.client = client;
    this.trace = trace;
  }

  get open(): readonly TaskRow[] {
    return this.rows.filter((row) => row.endedAt === undefined);
  }

  get questions(): readonly Question[] {
    return this.open.flatMap((row) =>
      [row.waitingFor ?? [], row.alsoWaitingFor ?? []]
        .flat()
        .filter(({ detached }) => !detached)
        .map((question) => ({ ...question, row })),
    );
  }

  /** Each open task waits for a person, a signal, a called agent, or an equal call that waits so. */
  get isQuiet(): boolean {
    const { open } = this;
    const hasOpenCall = ({ task }: TaskRow): boolean =>
      open.some((other) => other.calledBy?.task === task);
    const waitsForMove = (row: TaskRow): boolean => waitsForPerson(row) || !!row.awaitedSignals;
    // Only a call with `once` sleeps longer than the tools of a story do.
    const waitsForEqualCall = ({ sleepsUntil = "" }: TaskRow): boolean =>
      Date.parse(sleepsUntil) > Date.now() + TOOL_SLEEP_MS && open.some(waitsForMove);
    return open.every((row) => waitsForMove(row) || hasOpenCall(row) || waitsForEqualCall(row));
  }

  async refresh(): Promise<void> {
    const askedAt = this.trace.now;
    // A follower lists what it knows. This read first lets it catch up with the leader.
    if (this.isCluster) await this.client.signals("any");
    const { tasks } = await this.client.tasks({ limit: 200 });
    const hidden =
      this.temporaryUser === undefined ? [] : await this.readTemporary(this.temporaryUser);
    for (const { task } of hidden.filter((one) => tasks.some((row) => row.task === one.task)))
      this.trace.fail("privacy/temporary-task-listed", task);
    this.rows = [...tasks, ...hidden].toSorted((a, b) => a.openedAt.localeCompare(b.openedAt));
    for (const row of this.rows) {
      const before = this.known.get(row.task);
      if (before === undefined) this.notBegunAt.set(row.task, this.listedAt);
      const description = this.describe(row);
      if (before === undefined || description !== this.describe(before))
        this.trace.note(`  ${description}`);
      if (row.status === "cancelled") this.seenCancelledAt.set(row.task, this.trace.now);
      this.known.set(row.task, row);
    }
    this.listedAt = askedAt;
  }

  /** Only the way of an erasure leads to these tasks. A deletion may take them meanwhile. */
  private async readTemporary(user: string): Promise<readonly TaskRow[]> {
    const { client } = this;
    const rows: TaskRow[] = [];
    for await (const id of client.users.conversations(user)) {
      const found = await unlessRefused(client.conversation(id), "TRIAD_CONVERSATION_NOT_FOUND");
      for (const { task } of found?.temporary ? found.tasks : []) {
        const view = await unlessRefused(client.task(task), "TRIAD_TASK_NOT_FOUND");
        if (view !== undefined) rows.push(toRow(view));
      }
    }
    return rows;
  }

  async isOpen({ row, questionId }: Question): Promise<boolean> {
    await this.refresh();
    return this.questions.some((one) => one.row.task === row.task && one.questionId === questionId);
  }

  /** A task and its callers, the outermost last. Empty if it was deleted before it was listed. */
  listChain(task: string): readonly TaskRow[] {
    const row = this.known.get(task);
    if (row === undefined) return [];
    return [row, ...(row.calledBy ? this.listChain(row.calledBy.task) : [])];
  }

  findRoot(task: string): string {
    return this.listChain(task).at(-1)?.task ?? task;
  }

  /** The task of the user's message from which this one follows, also through background tasks. */
  findRequest(task: string): string {
    const root = this.findRoot(task);
    const { startedBy, reportOf = [] } = this.known.get(root) ?? {};
    const origin = startedBy?.task ?? reportOf[0];
    return origin === undefined ? root : this.findRequest(origin);
  }

  describe(row: TaskRow): string {
    const words = [
      this.trace.name(row.task),
      row.calledBy && `(for ${this.trace.name(row.calledBy.task)})`,
      row.status,
      row.undoing && "undoing",
      row.steeredBy && "steered",
      row.outage && "in an outage",
      row.error?.code,
      row.waitingFor?.question?.slice(0, 50),
      row.awaitedSignals?.[0]?.name,
    ];
    return words.filter(Boolean).join(" ");
  }
}
