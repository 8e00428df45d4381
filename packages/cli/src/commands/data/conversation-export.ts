/**
 * Reads a conversation for `triad data export`. Of a conversation that other users have written in,
 * the export has only the part of its own user. That leaves out what models were sent, summaries and
 * the workspace, because these quote everybody.
 */
import type { FileView, TaskView, TriadClient } from "@triad/client";
import { type ConversationView, type Json, TriadError } from "@triad/protocol/words";
import { isGone } from "../../tasks/open-tasks.ts";
import type { SharedActor } from "./personal-actors.ts";

type Source = Pick<TriadClient, "conversation" | "task" | "step">;
type Step = Awaited<ReturnType<TriadClient["step"]>>;
type Effect = NonNullable<Step["effects"]>[number];

export type ConversationLine =
  | { readonly conversation: ConversationView; readonly isShared?: true }
  | { readonly task: TaskView }
  | { readonly step: Partial<Step> }
  /** What the user has answered to a question of somebody else's task. */
  | { readonly answer: { readonly task: string; readonly output: Json | undefined } };

/**
 * Yields the conversation, and then each task with its steps. Yields nothing for a temporary chat.
 * @param user undefined to read the whole conversation
 * @param shared caches, for each conversation, whether other users have written in it
 */
export async function* readConversationLines(
  source: Source,
  id: string,
  user: string | undefined,
  shared: Map<string, boolean>,
): AsyncGenerator<ConversationLine, void> {
  const conversation = await fetchWhole(source, id);
  if (conversation.temporary) return;
  const tasks = await fetchTasks(source, conversation);
  if (user !== undefined && (await hasOthers(source, conversation, tasks, user, shared)))
    return yield* readOwnPart(source, conversation, tasks, user);

  yield { conversation };
  for (const task of tasks) {
    yield { task };
    for (const step of await fetchSteps(source, task)) yield { step };
  }
}

/** The files that a line names. */
export function listFilesOf(line: ConversationLine): readonly FileView[] {
  if ("conversation" in line) return line.conversation.events.flatMap(({ files = [] }) => files);
  return "task" in line ? (line.task.outputFiles ?? []) : [];
}

/** A subagent inherits the messages of its caller's conversation, without their authors. */
async function hasOthers(
  source: Source,
  { conversation, events }: ConversationView,
  tasks: readonly TaskView[],
  user: string,
  shared: Map<string, boolean>,
): Promise<boolean> {
  const callers = findCallersConversation(tasks);
  let isShared = [...events, ...tasks].some((one) => (one.user ?? user) !== user);
  if (!isShared && callers !== undefined && !shared.has(callers)) {
    const view = await fetchWhole(source, callers).catch((error: unknown) => {
      if (isGone(error)) return undefined;
      throw error;
    });
    if (view !== undefined)
      await hasOthers(source, view, await fetchTasks(source, view), user, shared);
  }
  // If the caller's conversation has expired, nothing tells who wrote in it.
  isShared ||= callers !== undefined && shared.get(callers) !== false;
  shared.set(conversation, isShared);
  return isShared;
}

const findCallersConversation = ([task]: readonly TaskView[]): string | undefined =>
  (task?.calledBy ?? task?.startedBy)?.conversation;

async function fetchTasks(source: Source, conversation: ConversationView): Promise<TaskView[]> {
  const tasks: TaskView[] = [];
  for (const { task } of conversation.tasks) tasks.push(await source.task(task));
  return tasks;
}

async function* readOwnPart(
  source: Source,
  { conversation, root, ...all }: ConversationView,
  tasks: readonly TaskView[],
  user: string,
): AsyncGenerator<ConversationLine, void> {
  // The events of a task stay after the task has expired.
  const opened = all.events.filter(({ type }) => type === "opened");
  const ownTasks = new Set(
    [...opened, ...tasks].filter((one) => one.user === user).map(({ task }) => task),
  );
  // What a subagent has inherited counts as its own request. The user's share of that is exported
  // with the caller's conversation.
  const isCalled = findCallersConversation(tasks) !== undefined;
  const isOwn = ({ task = "", step = 0 } = {}): boolean =>
    ownTasks.has(task) && (step > 0 || !isCalled);
  const keepOwnFacts = <T>(facts: Readonly<Record<string, T>>): Record<string, T> =>
    Object.fromEntries(Object.entries(facts).filter(([name]) => isOwn(all.provenance[name])));
  const events = all.events.filter((event) =>
    event.user === undefined ? isOwn(event) && event.type !== "round" : event.user === user,
  );
  yield {
    conversation: {
      conversation,
      root,
      events,
      facts: keepOwnFacts(all.facts),
      provenance: keepOwnFacts(all.provenance),
      tasks: all.tasks.filter(({ task }) => ownTasks.has(task)),
      ...selectOwnTimers(all, user),
    },
    isShared: true,
  };
  for (const task of tasks) {
    const steps = await fetchSteps(source, task);
    const questions = steps.flatMap(({ effects = [] }) => effects.filter(isQuestion));
    if (!ownTasks.has(task.task)) {
      for (const { answeredBy, output } of questions)
        if (answeredBy === user) yield { answer: { task: task.task, output } };
      continue;
    }
    yield { task: { ...task, facts: keepOwnFacts(task.facts) } };
    yield* selectOwnSteps(task, steps, user);
  }
}

function selectOwnSteps(
  { task }: TaskView,
  steps: readonly Step[],
  user: string | undefined,
): readonly ConversationLine[] {
  const questions = steps.flatMap(({ effects = [] }) => effects.filter(isQuestion));
  // A tool gets the answer to its question, so its call would show another person's answer.
  const hasOthersAnswer = questions.some(({ answeredBy = user }) => answeredBy !== user);
  const isOwnCall = (effect: Effect): boolean =>
    isQuestion(effect)
      ? (effect.answeredBy ?? user) === user
      : !hasOthersAnswer && OWN_KINDS.includes(effect.kind);
  return steps.map(({ n, agent, effects = [] }) => ({
    step: { task, n, agent, effects: effects.filter(isOwnCall) },
  }));
}

/**
 * Yields the given messages of a shared actor, and with `user` also that user's part of its history
 * and timers. It yields no fact, because the facts are the actor's state.
 */
export async function* readSharedActorLines(
  source: Source,
  { name, key, conversation, messages }: SharedActor,
  user: string | undefined,
): AsyncGenerator<ConversationLine, void> {
  const ids = new Set(messages.map(({ task }) => task));
  if (user !== undefined) {
    const all = await fetchWhole(source, conversation);
    const opened = all.events.filter((event) => event.type === "opened" && event.user === user);
    const ownTasks = new Set([...ids, ...opened.map(({ task }) => task)]);
    const events = all.events.filter((event) =>
      event.user === undefined
        ? ownTasks.has(event.task) && event.type !== "round"
        : event.user === user,
    );
    yield {
      conversation: {
        conversation,
        actor: { name, key },
        root: all.root,
        events: events.map(omitFacts),
        facts: {},
        provenance: {},
        tasks: all.tasks.filter(({ task }) => ids.has(task)),
        ...selectOwnTimers(all, user),
      },
      isShared: true,
    };
  }
  for (const id of ids) {
    const task = await source.task(id);
    yield { task: { ...omitFacts(task), steps: task.steps.map(omitFacts) } };
    yield* selectOwnSteps(task, await fetchSteps(source, task), task.user);
  }
}

const omitFacts = <T extends object>(view: T): T => ({ ...view, facts: {} });

function selectOwnTimers(
  { timers = [] }: Pick<ConversationView, "timers">,
  user: string,
): Pick<ConversationView, "timers"> {
  const own = timers.filter((timer) => timer.user === user);
  return own.length === 0 ? {} : { timers: own };
}

/** The calls that are made for the task's user. */
const OWN_KINDS: readonly Effect["kind"][] = ["tool", "effect", "approval", "browser", "agent"];

const isQuestion = ({ kind }: Effect): boolean => kind === "question";

/** One response has only the newest events of a long conversation. */
async function fetchWhole(source: Source, id: string): Promise<ConversationView> {
  const { eventsLeftOut, ...newest } = await source.conversation(id);
  let { events, callers } = newest;
  for (let missing = eventsLeftOut ?? 0; missing > 0; ) {
    const page = await source.conversation(id, { before: events[0]?.seq ?? missing + 1 });
    if (page.events.length === 0)
      throw new TriadError("TRIAD_INTERNAL", `conversation ${id} lacks its event ${missing}`);
    events = [...page.events, ...events];
    if (page.callers !== undefined) callers = { ...page.callers, ...callers };
    missing = page.eventsLeftOut ?? 0;
  }
  return { ...newest, events, ...(callers && { callers }) };
}

/** The committed steps, and the one that is open or failed, if there is one. */
async function fetchSteps(source: Source, { task, steps }: TaskView): Promise<readonly Step[]> {
  const committedSteps = await Promise.all(
    steps.map(({ n }) => source.step(task, n, { request: false, whole: true })),
  );
  try {
    return [...committedSteps, await source.step(task, steps.length + 1, { whole: true })];
  } catch (error) {
    if (error instanceof TriadError && error.code === "TRIAD_TASK_NOT_FOUND") return committedSteps;
    throw error;
  }
}
