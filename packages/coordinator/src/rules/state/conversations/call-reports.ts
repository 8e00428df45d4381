/** Tells a task of calls that were made for its user outside its own conversation. */
import { kindOf } from "@triad/protocol";
import { nameKey } from "../accounts/person.ts";
import type { ActingTasksRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { rootOf } from "../store/version-choice.ts";
import {
  CallSearch,
  describeState,
  readToolResult,
  type StandingCall,
} from "../tasks/call-states.ts";
import { CALLS_SHOWN, cut, listed, noteOf, usesMemory, withNote } from "./call-notes.ts";
import { withBranches } from "./chat-store.ts";

const TEXT_LENGTH_MAX = 400;

const TASKS_KEPT = 32;
const OF_OTHER_VERSIONS =
  "The user has edited this chat. These calls were made for another version of it, and are not undone:";
const OF_EARLIER_TASKS =
  "You have made these calls for earlier requests that have not completed. They are not undone:";

const getList = ({ user = "", to = "" }: TaskRecord): string => keys.actingTasks(nameKey(user), to);

const readList = (tx: StateReader, key: string): readonly string[] =>
  (tx.get(key) as ActingTasksRecord | undefined)?.acting ?? [];

const isUnfinished = (task: TaskRecord | undefined): task is TaskRecord =>
  task !== undefined && task.status !== "completed";

/**
 * A called task begins a call. If it never answers, its agent's next task must know of that call.
 */
export function noteActingTask({ tx, rehearsal }: Application, task: TaskRecord): void {
  if (rehearsal || task.parent === undefined) return;
  const { conversation } = rootOf(tx, task);
  const list = getList(task);
  const listed = readList(tx, list + conversation);
  if (listed.includes(task.id)) return;
  const acting = [...listed.filter((id) => isUnfinished(tx.task(id))), task.id].slice(-TASKS_KEPT);
  tx.put(list + conversation, { acting });
  tx.put(keys.listing(conversation, list), { list });
}

/** The newest first. Those that run beside this one, as in a fan-out, have work of their own. */
function listEarlierTasks(tx: StateReader, task: TaskRecord): readonly string[] {
  const root = rootOf(tx, task);
  const listed = withBranches(tx, root.conversation).flatMap((branch) =>
    readList(tx, getList(task) + branch),
  );
  return listed.toReversed().filter((id) => {
    const earlier = tx.task(id);
    if (!isUnfinished(earlier)) return false;
    const hasModel =
      tx.agent(task.to ?? earlier.firstAgent ?? "")?.manifest.instructed !== undefined;
    return hasModel && (earlier.phase === "ended" || rootOf(tx, earlier).id !== root.id);
  });
}

/**
 * A message is told of the other versions of its chat. A called agent is told of its own earlier
 * tasks, of which its caller has got no answer.
 */
export function reportCallsElsewhere(
  app: Application,
  conversation: ConversationRecord,
  task: TaskRecord,
): ConversationRecord {
  const { tx } = app;
  if (app.rehearsal) return conversation;
  const isCalled = task.parent !== undefined;
  const others = isCalled ? listEarlierTasks(tx, task) : (tx.input(task.id)?.otherVersions ?? []);
  if (others.length === 0) return conversation;
  const search = new CallSearch(tx);
  const calls = others
    .map((id) => search.find(id, tx.task(id)?.status === "cancelled"))
    .toReversed()
    .flat();
  // Of a called agent, its caller learns only names and states. Other users may join a chat.
  const isOpen = (call: StandingCall): boolean =>
    others.includes(call.task.id) && (isCalled || !usesMemory(tx, call.task, call.effect));
  const detailed = calls.filter(isOpen).slice(1 - CALLS_SHOWN);
  const rest = search.summarize(calls.filter((call) => !detailed.includes(call)));
  const lines = [...detailed.map(describeCall), ...(rest === "" ? [] : [rest])];
  if (lines.length === 0) return conversation;
  const note = {
    heading: isCalled ? OF_EARLIER_TASKS : OF_OTHER_VERSIONS,
    calls: lines,
  };
  return withNote(app, conversation, {
    ...note,
    task: task.id,
    step: 1,
    facts: {},
    messages: [noteOf(listed(note))],
  });
}

function describeCall({ name, state, effect }: StandingCall): string {
  const input =
    (effect.inTool ?? effect.approves)?.arguments ??
    (kindOf(effect) === "tool" ? effect.input : undefined);
  const result = readToolResult(effect);
  const call = input === undefined ? name : `${name}, with ${cut(input, TEXT_LENGTH_MAX)}`;
  const line = `The use of ${call}: ${describeState(state)}.`;
  return result ? `${line} Result: ${cut(result, TEXT_LENGTH_MAX)}` : line;
}
