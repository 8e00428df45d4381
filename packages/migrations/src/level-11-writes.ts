/**
 * Until level 10, the calls that shared an idempotency key passed it and their undo from record to
 * record. From level 11 on, they name one write. This groups the stored calls by their keys.
 */
import type { DeriveKey, State } from "./state.ts";

type Address = readonly [task: string, step: number, member: number, n: number];

interface Effect {
  readonly kind?: string;
  readonly round: number;
  readonly state: string;
  readonly onDoubt: string;
  readonly outcome: {
    readonly kind: string;
    readonly value?: string;
    readonly body?: { readonly head: string };
  } | null;
  readonly shares?: readonly unknown[];
  readonly startedAt?: number;
  readonly equality?: { readonly digest: string; readonly rule?: string };
  readonly edit?: { readonly proposedDigest: string };
  readonly key?: string;
  readonly keyUse?: string;
  readonly writes?: readonly string[];
  readonly decidedOutcome?: object;
  readonly undoneBy?: Address;
  readonly undo?: true;
  readonly undone?: true;
  readonly doubt?: true;
  readonly isBlocked?: true;
  readonly isKeyFreed?: true;
  readonly isSuperseded?: true;
  readonly call?: string;
  readonly paid?: object;
}

interface Task {
  readonly parent?: { readonly task: string };
  readonly step: { readonly n: number } | null;
  readonly undoing?: object;
}

/** A call without its result, which may be large. */
interface Call extends Omit<Effect, "onDoubt" | "outcome" | "shares"> {
  readonly recordKey: string;
  readonly address: Address;
  /** It has got a new key since it had the one of its group. */
  readonly hasLeft?: true;
}

const OLD_FIELDS: readonly string[] = [
  ...["sharesKey", "keyOrigins", "promisedKeys", "editedFrom", "keyHeir", "keyUse", "writes"],
  ...["isSuperseded", "isKeyFreed", "undoneBy", "decidedOutcome", "isBlocked", "paid"],
];
const PAGE_RECORDS = 1_024;
/** Stands for a use whose task has been removed. */
const REMOVED: Address = ["", 0, 0, 0];

function* readEffects(state: State): Generator<readonly [string, Effect]> {
  for (let after = "effect/"; ; ) {
    const page = [...state.first("effect/", PAGE_RECORDS, after)];
    yield* page as [string, Effect][];
    if (page.length < PAGE_RECORDS) return;
    after = page.at(-1)![0];
  }
}

function toCall(recordKey: string, effect: Effect): Call {
  const parts = recordKey.split("/");
  const [step = 0, member = 0, n = 0] = parts.slice(-3).map(Number);
  const { kind, round, state, startedAt, equality, edit, key, keyUse, writes } = effect;
  const { decidedOutcome, undoneBy, undo, undone, doubt, isKeyFreed, isSuperseded } = effect;
  const fields = { kind, round, state, startedAt, equality, edit, key, keyUse, writes };
  const flags = { decidedOutcome, undoneBy, undo, undone, doubt, isKeyFreed, isSuperseded };
  const address = [parts.slice(1, -3).join("/"), step, member, n] as const;
  return { ...fields, ...flags, recordKey, address } as Call;
}

function append<T>(groups: Map<string, T[]>, name: string, item: T): void {
  const group = groups.get(name);
  if (group === undefined) groups.set(name, [item]);
  else group.push(item);
}

function findRoot(state: State, id: string): string {
  const caller = (state.get(`task/${id}`) as Task | undefined)?.parent?.task;
  return caller === undefined || state.get(`task/${caller}`) === undefined
    ? id
    : findRoot(state, caller);
}

/** Such a result has kept its `doubt`, which now means that a tool has only caught an error. */
const isSettledByOperator = ({ state, doubt, onDoubt, outcome }: Effect): boolean =>
  state === "done" &&
  doubt === true &&
  onDoubt !== "repeat" &&
  !/^(devalue \[)?\{"triad:asked":/.test(outcome?.value || (outcome?.body?.head ?? ""));

/** Until level 2, a subagent's call stored what its caller was charged. Now the called task does. */
function moveChargedUsage(state: State, { call, paid }: Effect): void {
  const called = paid && (state.get(`task/${call}`) as Task | undefined);
  if (called?.parent !== undefined)
    state.put(`task/${call}`, { ...called, parent: { paid, ...called.parent } });
}

export function migrateWrites(state: State, deriveKey: DeriveKey): void {
  const callsByKey = new Map<string, Call[]>();
  /** The lookups of `once` that may have a result, by their outermost task and their digest. */
  const lookups = new Map<string, Call[]>();
  const cleaned = new Map<string, object>();
  for (const [recordKey, effect] of readEffects(state)) {
    const { kind, equality, outcome, key, round, isBlocked } = effect;
    moveChargedUsage(state, effect);
    const oldFields = isSettledByOperator(effect) ? [...OLD_FIELDS, "doubt"] : OLD_FIELDS;
    const hasOldFields = oldFields.some((name) => name in effect);
    if (hasOldFields) {
      const fields = Object.entries(effect).filter(([name]) => !oldFields.includes(name));
      const prevented = isBlocked && { preventedBy: "operator" };
      cleaned.set(recordKey, { ...Object.fromEntries(fields), ...prevented });
    }
    if (kind === "approval" || isBlocked || !(hasOldFields || equality || key)) continue;

    const call = toCall(recordKey, effect);
    const [task, step, member, n] = call.address;
    if (kind !== "note") {
      const ownKey = round === 0 ? key : undefined;
      append(callsByKey, ownKey ?? deriveKey({ task, step, member }, n, round), call);
      if (key !== undefined && round > 0) append(callsByKey, key, { ...call, hasLeft: true });
    } else if (!effect.undone && (outcome === null || outcome.value || effect.shares?.[2]))
      append(lookups, `${findRoot(state, task)} ${equality?.digest}`, call);
  }

  for (const [recordKey, effect] of cleaned) state.put(recordKey, effect);
  for (const [key, calls] of callsByKey) storeWrite(state, key, calls, lookups);
}

/** @param lookups loses those that become uses of this write */
function storeWrite(
  state: State,
  key: string,
  calls: readonly Call[],
  lookups: Map<string, Call[]>,
): void {
  const patch = ({ recordKey }: Call, fields: object): void =>
    state.put(recordKey, { ...state.get(recordKey), ...fields });
  // The call that had the key comes last.
  const senders = calls.toSorted(
    (a, b) =>
      Number(b.isSuperseded ?? 0) - Number(a.isSuperseded ?? 0) ||
      (a.startedAt ?? 0) - (b.startedAt ?? 0),
  );
  const newest = senders.at(-1) as Call;
  const current = senders.filter(({ hasLeft }) => !hasLeft);
  const wasNeverMade =
    newest.isSuperseded && (newest.key ?? newest.keyUse ?? newest.doubt) === undefined;
  if (senders.length === 1 && wasNeverMade && newest.equality?.rule === "once") {
    patch(newest, { preventedBy: "once" });
    return;
  }

  const hasUndo = current.some(({ undo, undoneBy }) => undo ?? undoneBy);
  const reuses = hasUndo ? current.flatMap((call) => takeLookups(state, call, lookups)) : [];
  const { keyUse, writes, decidedOutcome, isKeyFreed, isSuperseded } = newest;
  const hasHistory = (keyUse ?? decidedOutcome ?? isKeyFreed ?? isSuperseded) !== undefined;
  if (current.length === 0 || (senders.length + reuses.length === 1 && !hasHistory)) return;

  const uses = [...reuses, ...current];
  for (const use of uses) patch(use, { write: key, ...(hasUndo && { undo: true }) });
  const owner = uses.find(
    ({ undo, undone, address }) => undo && !undone && isInUndo(state, address),
  );
  const isUndone = newest.hasLeft || current.some(({ undone }) => undone);
  const isShared = owner !== undefined && uses.length > 1 && !isUndone;
  const hasFailed = newest.state === "failed" && !newest.doubt;
  const openState =
    (isKeyFreed ?? decidedOutcome) ? "freed" : (keyUse ?? (hasFailed ? "refused" : "unsent"));
  state.put(`write/${key}`, {
    state: isUndone ? "undone" : isShared ? "undoing" : openState,
    uses: [
      ...[...reuses, ...senders].map(({ address }) => address),
      ...(isSuperseded ? [REMOVED] : []),
    ],
    ...(isShared && { undoneIn: owner.address }),
    ...(writes && { requests: writes }),
    ...(decidedOutcome && { decided: decidedOutcome }),
  });
}

function takeLookups(state: State, call: Call, lookups: Map<string, Call[]>): readonly Call[] {
  const { equality, edit, address, undone, isSuperseded } = call;
  if (equality?.rule !== "once" || call.state !== "done" || undone || isSuperseded) return [];
  return [equality.digest, edit?.proposedDigest].flatMap((digest) => {
    const name = `${findRoot(state, address[0])} ${digest}`;
    const found = lookups.get(name) ?? [];
    lookups.delete(name);
    return found;
  });
}

/** Whether the call's step is open for its undo. Level 10 has then decided that it undoes the call. */
function isInUndo(state: State, [id, step]: Address): boolean {
  const task = state.get(`task/${id}`) as Task | undefined;
  return task?.undoing !== undefined && task.step?.n === step;
}
