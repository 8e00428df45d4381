/** Lists the open questions of all tasks by their deadlines. The order follows from the state alone, so it is the same at every coordinator. */
import { labelsOf, type OpenQuestion, type QuestionList, spaceOf } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { LiveIndex } from "../../leader/live/live-index.ts";
import { waitingView } from "../../leader/questions/waiting-view.ts";
import { questions } from "../../rules/state/journal.ts";
import type { Member, TaskRecord } from "../../rules/state/records.ts";
import type { StateReader } from "../../rules/state/state-reader.ts";
import { Pace } from "../views/pace.ts";
import { beginning } from "../views/task-row.ts";
import { inputOf } from "../views/task-summary.ts";
import type { QuestionQuery } from "./api.ts";

/** Enough of a task's input to decide about it. */
const INPUT_LENGTH = 400;
const NEVER = Number.MAX_SAFE_INTEGER;

/** A question without its texts. */
interface Entry {
  /** Sorts like the list, and is its cursor. */
  readonly order: string;
  readonly task: TaskRecord;
  readonly step: number;
  readonly member: Member;
  readonly n: number;
  readonly askedAt: number;
  readonly dueAt: number;
}

const digits = (value: number, length: number): string => String(value).padStart(length, "0");

export class Inbox {
  private readonly state: StateReader;
  private readonly index: Pick<LiveIndex, "openTasks">;
  /** A task gets a new record whenever its questions change. So only changed tasks are read again. */
  private readonly known = new WeakMap<TaskRecord, readonly Entry[]>();

  constructor(state: StateReader, index: Pick<LiveIndex, "openTasks">) {
    this.state = state;
    this.index = index;
  }

  async page({ agent, task: root, space = "", limit, after = "" }: QuestionQuery): Promise<QuestionList> {
    const counts = new Map<string, number>();
    const first: Entry[] = [];
    const cut = (): unknown => first.sort((a, b) => (a.order < b.order ? -1 : 1)).splice(limit + 1);
    const pace = new Pace();
    for (const task of [...this.index.openTasks().values()]) {
      if (task.status !== "waiting" || (space !== "" && spaceOf(task.id) !== space)) continue;
      if (root !== undefined && !this.belongsTo(task, root)) continue;
      for (const entry of this.entriesOf(task)) {
        const asker = entry.member.agent ?? "";
        counts.set(asker, (counts.get(asker) ?? 0) + 1);
        if ((agent ?? asker) === asker && entry.order > after && first.push(entry) > 2 * limit) cut();
      }
      if (pace.took()) await pace.rest();
    }
    cut();
    const shown: OpenQuestion[] = [];
    for (const entry of first.slice(0, limit)) {
      shown.push(...this.viewOf(entry));
      if (pace.took()) await pace.rest();
    }
    const agents = [...counts].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, asked]) => ({ agent: name, questions: asked }));
    const total = agent === undefined ? agents.reduce((sum, one) => sum + one.questions, 0) : (counts.get(agent) ?? 0);
    const next = first.length > limit ? first[limit - 1]?.order : undefined;
    return { questions: shown, total, agents, ...(next === undefined ? {} : { next }) };
  }

  private belongsTo({ id, parent }: TaskRecord, root: string): boolean {
    const caller = parent && this.index.openTasks().get(parent.task);
    return id === root || (caller !== undefined && this.belongsTo(caller, root));
  }

  private entriesOf(task: TaskRecord): readonly Entry[] {
    const { id, step, deadlineAt, openedAt } = task;
    const known = this.known.get(task);
    if (known !== undefined || step === null) return known ?? [];
    const entries = questions(this.state, id, step).map(({ member, effect: { n, until = NEVER, startedAt: askedAt = openedAt } }) => {
      const dueAt = Math.min(until, deadlineAt ?? NEVER);
      const order = [digits(dueAt, 16), digits(askedAt, 16), id, digits(member.member, 2), digits(n, 3)].join(".");
      return { order, task, step: step.n, member, n, askedAt, dueAt };
    });
    this.known.set(task, entries);
    return entries;
  }

  /** Nothing if it was answered while the list was read. */
  private viewOf({ task, step, member, n, askedAt, dueAt }: Entry): readonly OpenQuestion[] {
    const effect = this.state.effect(task.id, step, member.member, n);
    if (effect?.state !== "asked") return [];
    const about = { task: task.id, conversation: task.conversation, input: beginning(inputOf(this.state, task), INPUT_LENGTH) };
    const times = { askedAt: iso(askedAt), ...(dueAt === NEVER ? {} : { dueAt: iso(dueAt) }) };
    return [{ ...about, ...labelsOf(task), ...times, waiting: waitingView(step, member, effect) }];
  }
}
