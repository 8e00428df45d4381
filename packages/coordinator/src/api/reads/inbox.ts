/**
 * Lists the open questions of all tasks by their deadlines. The order follows from the state alone,
 * so it is the same at every coordinator.
 */
import {
  labelsOf,
  type OpenQuestion,
  type QuestionList,
  spaceOf,
  type WaitingView,
} from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { LiveIndex } from "../../leader/live/live-index.ts";
import type { OpenTask } from "../../leader/live/open-index.ts";
import { buildDetachedView, buildWaitingView } from "../../leader/questions/waiting-view.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { ListedQuestion } from "../../rules/state/records/rest-records.ts";
import { listDetachedQuestions, readDetached } from "../../rules/state/store/detached-questions.ts";
import { readOpenCalls } from "../../rules/state/store/journal-index.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { listInboxQuestions } from "../../rules/state/tasks/lifecycle/idle-tasks.ts";
import { Pace } from "../views/pace.ts";
import { beginning } from "../views/tasks/task-row.ts";
import { inputOf } from "../views/tasks/task-summary.ts";
import type { QuestionQuery } from "./api.ts";

/** Enough of a task's input to decide about it. */
const INPUT_LENGTH = 400;
/**
 * The index already has the questions of a suspended task. Looking at this many such tasks takes as
 * long as reading one task from the state.
 */
const LOOKS_PER_READ = 200;
const DETACHED_PER_READ = 256;
const NEVER = Number.MAX_SAFE_INTEGER;

interface Entry {
  readonly task: string;
  readonly question: ListedQuestion;
}

interface AskingTask {
  readonly id: string;
  readonly questions: readonly ListedQuestion[];
  /** Its questions did not have to be read from the state. */
  readonly isFromIndex: boolean;
}

const digits = (value: number, length: number): string => String(value).padStart(length, "0");

/** A string that sorts like the list, and serves as its cursor. */
const toSortKey = ({ task, question: { dueAt, askedAt, member, n } }: Entry): string =>
  `${digits(dueAt ?? NEVER, 16)}.${digits(askedAt, 16)}.${task}.${digits(member, 2)}.${digits(n, 3)}`;

function compareEntries(a: Entry, b: Entry): number {
  const due = (a.question.dueAt ?? NEVER) - (b.question.dueAt ?? NEVER);
  return due || a.question.askedAt - b.question.askedAt || (toSortKey(a) < toSortKey(b) ? -1 : 1);
}

const isInGroup = ({ stop }: ListedQuestion, group: string): boolean =>
  stop !== undefined && (group === "all" || group === stop);

export class Inbox {
  private readonly state: StateReader;
  private readonly index: Pick<LiveIndex, "open">;
  /**
   * A task gets a new entry in the index whenever its questions change. So only changed tasks are
   * read again.
   */
  private readonly questionCache = new WeakMap<OpenTask, readonly ListedQuestion[]>();

  constructor(state: StateReader, index: Pick<LiveIndex, "open">) {
    this.state = state;
    this.index = index;
  }

  async page({
    agent,
    stop,
    task: root,
    space = "",
    limit,
    after = "",
  }: QuestionQuery): Promise<QuestionList> {
    const counts = new Map<string, number>();
    const candidates: Entry[] = [];
    /** Entries that sort after this one can't be on the page. */
    let bound: Entry | undefined;
    const sortAndTrim = (): void => {
      candidates.sort(compareEntries).splice(limit + 1);
      bound = candidates[limit];
    };
    // Yields to the event loop now and then, so that a long scan does not block the coordinator.
    const pace = new Pace();
    let indexLookups = 0;
    for (const task of this.listAskingTasks(space, root)) {
      for (const question of task.questions) {
        if (stop !== undefined && !isInGroup(question, stop)) continue;
        const entry = { task: task.id, question };
        const asker = question.agent;
        counts.set(asker, (counts.get(asker) ?? 0) + 1);
        if ((agent ?? asker) !== asker || (bound !== undefined && compareEntries(bound, entry) < 0))
          continue;
        if ((after === "" || toSortKey(entry) > after) && candidates.push(entry) > 2 * limit)
          sortAndTrim();
      }
      if ((!task.isFromIndex || ++indexLookups % LOOKS_PER_READ === 0) && pace.shouldYield())
        await pace.yield();
    }
    sortAndTrim();
    const views: OpenQuestion[] = [];
    for (const entry of candidates.slice(0, limit)) {
      views.push(...this.buildView(entry));
      if (pace.shouldYield()) await pace.yield();
    }
    const agents = [...counts]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, asked]) => ({ agent: name, questions: asked }));
    const total =
      agent === undefined
        ? agents.reduce((sum, one) => sum + one.questions, 0)
        : (counts.get(agent) ?? 0);
    const last = candidates.length > limit ? candidates[limit - 1] : undefined;
    return {
      questions: views,
      total,
      agents,
      ...(last === undefined ? {} : { next: toSortKey(last) }),
    };
  }

  /** A task comes twice if it has both awaited and detached questions. */
  private *listAskingTasks(space: string, root: string | undefined): Generator<AskingTask> {
    const isVisible = (id: string): boolean => space === "" || spaceOf(id) === space;
    for (const task of root === undefined
      ? this.index.open.of(space)
      : this.listWithSubagents(root)) {
      if (!task.isAsking || !isVisible(task.id)) continue;
      const questions = task.questions ?? this.readQuestions(task);
      yield { id: task.id, questions, isFromIndex: task.questions !== undefined };
    }
    for (const id of root === undefined ? this.listAllDetached() : this.listDetachedOf(root)) {
      const task = isVisible(id) ? this.state.task(id) : undefined;
      const detached = task === undefined ? [] : listDetachedQuestions(this.state, task);
      yield { id, questions: detached.map((one) => ({ ...one, dueAt: null })), isFromIndex: false };
    }
  }

  /** The ids of all tasks that may have detached questions. */
  private *listAllDetached(): Generator<string> {
    let page: readonly string[] = [];
    do {
      page = [...this.state.first(keys.allDetached, DETACHED_PER_READ, page.at(-1)).keys()];
      for (const key of page) yield key.slice(keys.allDetached.length);
    } while (page.length === DETACHED_PER_READ);
  }

  private *listDetachedOf(id: string): Generator<string> {
    yield id;
    for (const called of readDetached(this.state, id).subagents) yield* this.listDetachedOf(called);
  }

  private buildQuestionView(
    task: TaskRecord,
    { step, member, n }: ListedQuestion,
  ): WaitingView | undefined {
    const detached = listDetachedQuestions(this.state, task).find(
      (one) => one.step === step && one.member === member && one.n === n,
    );
    if (detached !== undefined) return buildDetachedView(this.state, task.id, detached);
    const asker = task.step?.members[member];
    const effect = this.state.effect(task.id, step, member, n);
    return asker && effect?.state === "asked"
      ? buildWaitingView(task.id, step, asker, effect)
      : undefined;
  }

  /** The task, and the unfinished ones that it waits for, at any depth. */
  private listWithSubagents(id: string): readonly OpenTask[] {
    const { step } = this.state.task(id) ?? {};
    const called = new Set(
      step?.members.flatMap(({ member }) => [
        ...readOpenCalls(this.state, { task: id, step: step.n, member }),
      ]),
    );
    return [
      this.index.open.get(id) ?? [],
      ...[...called].map((call) => this.listWithSubagents(call)),
    ].flat();
  }

  /** Reads the questions of a task that is not suspended. */
  private readQuestions(open: OpenTask): readonly ListedQuestion[] {
    const cached = this.questionCache.get(open);
    if (cached !== undefined) return cached;
    const task = this.state.task(open.id);
    const questions = task === undefined ? [] : listInboxQuestions(this.state, task);
    this.questionCache.set(open, questions);
    return questions;
  }

  /** Returns nothing if the question was answered while the list was read. */
  private buildView({ task: id, question }: Entry): readonly OpenQuestion[] {
    const task = this.state.task(id);
    const waiting = task && this.buildQuestionView(task, question);
    if (task === undefined || waiting === undefined) return [];
    const { askedAt, dueAt } = question;
    const { background } = task;
    const taskFields = {
      task: task.id,
      conversation: task.conversation,
      input: beginning(inputOf(this.state, task), INPUT_LENGTH),
      ...(background?.kind === "report" && { reportOf: background.of }),
      ...(background?.kind === "started" && {
        startedBy: {
          task: background.owner,
          step: background.step,
          conversation: background.conversation,
        },
      }),
    };
    const times = { askedAt: iso(askedAt), ...(dueAt === null ? {} : { dueAt: iso(dueAt) }) };
    return [
      {
        ...taskFields,
        ...labelsOf(task),
        ...times,
        ...(task.undoing && { isUndoing: true }),
        waiting,
      },
    ];
  }
}
