/**
 * Finds the calls of the same tool with the same input. Each user has a list for each such call in
 * a conversation. A called task uses the lists of its outermost caller. From level 5 on.
 *
 * - Q1: An approval shows the equal calls that stand, in all branches of its chat. That includes
 *   those that run while it is open.
 * - Q2: The repeat of a call with an unknown outcome takes over its idempotency key and its undo.
 * - Q3: With `once`, a step asks for an earlier result before it calls. Two steps may both find
 *   none, so the intent of the second is told that it is a duplicate, and it waits for the result.
 *   Within a step, the worker decides.
 */
import {
  type CommandResult,
  type EffectOutcome,
  encodeEffectKey,
  isAgentsDeed,
  kindOf,
} from "@triad/protocol";
import { nameKey } from "../accounts/person.ts";
import { withBranches } from "../conversations/chat-store.ts";
import type { EarlierCall, EqualCallsRecord } from "../records/effect-records.ts";
import { keys } from "../records/keys.ts";
import type { EffectRecord, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { Place } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";
import { rootOf } from "../store/version-choice.ts";
import { type CallState, getCallState, isContinued, readToolResult } from "./call-states.ts";

const CALLS_KEPT = 16;
const CALLS_SHOWN = 5;
const RESULT_LENGTH_MAX = 200;

interface EqualCall {
  readonly place: Place;
  readonly task: TaskRecord;
  readonly effect: EffectRecord;
  readonly state: CallState;
}

type PlacedEffect = Pick<EqualCall, "place" | "effect">;

const getList = ({ user = "" }: TaskRecord, digest: string): string =>
  keys.equalCalls(nameKey(user), digest);
const getApprovalList = (root: TaskRecord, digest: string): string =>
  getList(root, `asked ${digest}`);
const getDigest = ({ equality, inTool }: EffectRecord): string | undefined =>
  equality?.digest ?? inTool?.digest;
const isSameStep = (a: Place, b: Place): boolean =>
  a.task === b.task && a.step === b.step && a.member === b.member;

/** Those that stand, the oldest first. */
function readCalls(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
  conversation: string = root.conversation,
): readonly EqualCall[] {
  const record = tx.get(getList(root, digest) + conversation) as EqualCallsRecord | undefined;
  return (record?.calls ?? []).flatMap(([id, step, member, n]) => {
    const task = tx.task(id);
    const effect = tx.effect(id, step, member, n);
    if (task === undefined || effect === undefined || getDigest(effect) !== digest) return [];
    const state = getCallState(task, step, effect);
    if (
      state === undefined ||
      (state !== "done" && isContinued(effect, tx.effects(id, step, member)))
    )
      return [];
    return { place: { task: id, step, member }, task, effect, state };
  });
}

function readCallsOfTask(tx: StateReader, task: TaskRecord, digest: string): readonly EqualCall[] {
  const root = rootOf(tx, task);
  return readCalls(tx, root, digest).filter((call) => rootOf(tx, call.task).id === root.id);
}

/** Follows Q3. */
export function findEarlierResult(
  tx: StateReader,
  task: TaskRecord,
  place: Place,
  digest: string,
): EffectOutcome | undefined {
  const done = readCallsOfTask(tx, task, digest).find(
    (call) => readToolResult(call.effect) !== undefined && !isSameStep(call.place, place),
  );
  return done?.effect.outcome ?? undefined;
}

/** Follows Q3: whether another step is making the first of these calls now. */
export function isEqualCallRunning(
  tx: StateReader,
  task: TaskRecord,
  place: Place,
  digest: string,
): boolean {
  const [first] = readCallsOfTask(tx, task, digest);
  if (first?.state !== "waiting" || isSameStep(first.place, place)) return false;
  return (
    first.effect.state === "intended" &&
    first.task.step?.members[first.place.member]?.state === "assigned"
  );
}

/** Lists an effect that begins. Returns its record with what the equal calls add to it. */
export function compareWithEqualCalls(
  app: Application,
  task: TaskRecord,
  place: Place,
  effect: EffectRecord,
): EffectRecord {
  const digest = getDigest(effect);
  if (digest === undefined) return effect;
  const root = rootOf(app.tx, task);
  if (kindOf(effect) === "approval") {
    const earlierCalls = listEarlierCalls(app.tx, root, digest);
    const open = readOpenApprovals(app.tx, root, digest).filter(
      (other) => !isSameStep(other.place, place) || other.effect.n !== effect.n,
    );
    writeList(app, root, getApprovalList(root, digest), [...open, { place, effect }]);
    return {
      ...effect,
      ...(earlierCalls.length > 0 && { earlierCalls }),
      ...(open.some((other) => other.place.task !== place.task) && { isAskedTwice: true }),
    };
  }
  if (!isAgentsDeed(effect)) return effect;
  const isThisCall = (call: EqualCall): boolean =>
    isSameStep(call.place, place) &&
    (call.effect.n === effect.n ||
      (effect.inTool !== undefined && call.effect.inTool?.toolCall === effect.inTool.toolCall));
  const others = readCalls(app.tx, root, digest).filter((call) => !isThisCall(call));
  writeList(app, root, getList(root, digest), [...others, { place, effect }]);

  // A call that was made before, or that a person is asked about, keeps its key.
  if (effect.equality?.rule === undefined || effect.doubt || effect.round > 0) return effect;
  // After a question, a tool goes on with its first key.
  const asking = others.find(
    (call) => isSameStep(call.place, place) && isContinued(call.effect, [effect]),
  );
  if (asking !== undefined) return { ...effect, key: getKey(app, asking) };
  const unanswered = others.findLast(
    (call) =>
      call.state === "unknown" &&
      call.effect.state !== "asked" &&
      rootOf(app.tx, call.task).id === root.id,
  );
  return unanswered === undefined ? effect : takeOverKey(app, effect, unanswered);
}

function writeList(
  { tx }: Application,
  { conversation }: TaskRecord,
  list: string,
  effects: readonly PlacedEffect[],
): void {
  const calls = effects
    .slice(-CALLS_KEPT)
    .map(({ place, effect }) => [place.task, place.step, place.member, effect.n] as const);
  tx.put(list + conversation, { calls });
  tx.put(keys.listing(conversation, list), { list });
}

function readOpenApprovals(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
): readonly PlacedEffect[] {
  const record = tx.get(getApprovalList(root, digest) + root.conversation) as
    | EqualCallsRecord
    | undefined;
  return (record?.calls ?? []).flatMap(([task, step, member, n]) => {
    const effect = tx.effect(task, step, member, n);
    const isOpen = effect?.state === "asked" && tx.task(task)?.step?.n === step;
    return isOpen ? { place: { task, step, member }, effect } : [];
  });
}

/** Follows Q1, after a call has ended. */
export function updateOpenApprovals(
  { tx }: Application,
  task: TaskRecord,
  ended: EffectRecord,
): void {
  const digest = getDigest(ended);
  if (digest === undefined) return;
  const root = rootOf(tx, task);
  for (const { place, effect } of readOpenApprovals(tx, root, digest)) {
    const earlierCalls = listEarlierCalls(tx, root, digest);
    const { earlierCalls: _, ...approval } = effect;
    tx.put(
      keys.effect(place.task, place.step, place.member, effect.n),
      earlierCalls.length === 0 ? approval : { ...approval, earlierCalls },
    );
  }
}

/** Follows Q1. */
function listEarlierCalls(
  tx: StateReader,
  root: TaskRecord,
  digest: string,
): readonly EarlierCall[] {
  const calls = withBranches(tx, root.conversation).flatMap((branch) =>
    readCalls(tx, root, digest, branch),
  );
  const earlier = calls.map(({ task, effect, state }): EarlierCall => {
    const whole = readToolResult(effect) ?? "";
    const result =
      whole.length <= RESULT_LENGTH_MAX
        ? whole
        : `${whole.slice(0, RESULT_LENGTH_MAX).toWellFormed()}…`;
    return { task: task.id, at: effect.startedAt ?? 0, state, ...(result !== "" && { result }) };
  });
  return earlier.sort((a, b) => a.at - b.at).slice(-CALLS_SHOWN);
}

/** Follows Q2. */
function takeOverKey(app: Application, repeat: EffectRecord, unanswered: EqualCall): EffectRecord {
  const { place, effect } = unanswered;
  const { undo: _, ...earlier } = effect;
  app.tx.put(keys.effect(place.task, place.step, place.member, effect.n), {
    ...earlier,
    isSuperseded: true,
  });
  return { ...repeat, key: getKey(app, unanswered), doubt: true };
}

const getKey = (app: Application, { place, effect }: EqualCall): string =>
  getInheritedKey(effect) ?? app.sha256(encodeEffectKey(place, effect.n, effect.round));

const getInheritedKey = ({ key, round }: EffectRecord): string | undefined =>
  round === 0 ? key : undefined;

/** What the worker must know before it makes a recorded call. Follows Q2 and Q3. */
export function checkEqualCalls(
  tx: StateReader,
  task: TaskRecord,
  place: Place,
  n: number,
): CommandResult["equalCall"] {
  const effect = tx.effect(place.task, place.step, place.member, n);
  if (effect?.equality === undefined) return undefined;
  const { digest, rule } = effect.equality;
  const first = rule === "once" ? readCallsOfTask(tx, task, digest)[0] : undefined;
  if (first !== undefined && !isSameStep(first.place, place)) return { isDuplicate: true };
  const key = getInheritedKey(effect);
  return key === undefined ? undefined : { key };
}
