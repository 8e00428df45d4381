/**
 * Hand-written checks for the most frequent messages: finished steps, effects, their results,
 * dispatches and their bodies. They take a quarter of the time of the schemas in messages.ts and
 * ../commands, which zod compiles. A check accepts only one exact form. The codec passes everything
 * else to the schema, which accepts it, strips unknown fields, or reports the problem. So a new
 * field needs no change here, unless it is in most messages.
 *
 * - H1: The schema would accept whatever is accepted here, with the same content.
 *   hot-checks.test.ts verifies this.
 * - H2: Byte fields are converted to plain Uint8Arrays in place. This is safe because nobody else
 *   holds the decoded objects.
 */

import type { CommandResult } from "../commands/command-result.ts";
import type { Command } from "../commands/commands.ts";
import { SHARED_TEXTS_MAX } from "../commands/shared-texts.ts";
import {
  SELECTION_LENGTH_MAX,
  SENT_DIGEST_LENGTH,
  SENT_TEXT_LENGTH_MAX,
} from "../conversation/sent-request.ts";
import * as limits from "../limits.ts";
import { EFFECT_KINDS } from "../tasks/effect-kinds.ts";
import { ROUTE_REASONS, TRANSCRIPT_EVENT_TYPES } from "../tasks/enums.ts";
import { isId, isToken } from "../tasks/ids.ts";
import { CONTEXT_DIM } from "../team/triple.ts";
import { isFactName } from "../text/json.ts";
import type { DispatchBody, DispatchItem, Message } from "./messages.ts";
import { hasType, isFactsDelta } from "./schema-parts.ts";

type UnknownRecord = { [name: string]: unknown };
type Checks = readonly (readonly [string, (field: unknown) => boolean])[];

const isObject = (value: unknown): value is UnknownRecord =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isText = (value: unknown, max: number): boolean =>
  typeof value === "string" && value.length <= max && value.isWellFormed();
const isWhole = (value: unknown, max: number = Number.MAX_SAFE_INTEGER): boolean =>
  Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= max;
const isWithin = (value: unknown, max: number): boolean =>
  typeof value === "number" && value >= 0 && value <= max && !Object.is(value, -0);
const isName = (value: unknown): boolean => typeof value === "string" && isToken(value);
const isIdentity = (value: unknown): boolean => typeof value === "string" && isId(value);
/** Once the known fields have been checked, their exact count proves that there are no others. */
const hasFieldCount = (value: UnknownRecord, size: number): boolean =>
  Object.keys(value).length === size;
const isListOf = (
  value: unknown,
  max: number,
  check: (item: unknown) => boolean,
  min = 0,
): boolean =>
  Array.isArray(value) && value.length >= min && value.length <= max && value.every(check);

/** Checks optional fields. Returns how many are present, or −1 if one is invalid. */
function countOptionalFields(value: UnknownRecord, checks: Checks): number {
  let present = 0;
  for (const [name, check] of checks) {
    const field = value[name];
    if (field === undefined) continue;
    if (!check(field)) return -1;
    present++;
  }
  return present;
}

/** Checks a byte field, and converts it to a plain Uint8Array in place (H2). */
function checkBytesField(
  value: UnknownRecord,
  name: string,
  fits: (length: number) => boolean,
): boolean {
  const bytes = value[name];
  if (!(bytes instanceof Uint8Array) || !fits(bytes.length)) return false;
  value[name] = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return true;
}

/**
 * Turns −0 into 0, as encoding does. So the leader can apply a checked step without decoding its
 * entry.
 */
function hasNumber(value: UnknownRecord, name: string): boolean {
  const field = value[name];
  if (Object.is(field, -0)) value[name] = 0;
  return Number.isFinite(field);
}

const SCORE_PARTS = ["time", "cost", "affinity", "quality", "incumbent"];

function isRequirements(value: unknown): boolean {
  if (!isObject(value) || Object.getPrototypeOf(value) !== Object.prototype) return false;
  const names = Object.keys(value);
  return (
    names.length <= limits.SKILLS_MAX &&
    names.every((name) => isFactName(name, limits.NAME_LENGTH_MAX) && isWithin(value[name], 1e6))
  );
}

const REASONS: ReadonlySet<unknown> = new Set(ROUTE_REASONS);
const CANDIDATES_MAX = 8;

function isCandidate(value: unknown): boolean {
  if (
    !isObject(value) ||
    !hasFieldCount(value, 3) ||
    !isName(value.agent) ||
    !hasNumber(value, "score")
  )
    return false;
  const { parts } = value;
  if (!isObject(parts) || !hasFieldCount(parts, 5)) return false;
  return SCORE_PARTS.every((name) => hasNumber(parts, name));
}

function isRouting(value: unknown): boolean {
  if (
    !isObject(value) ||
    !hasFieldCount(value, 4) ||
    !hasNumber(value, "score") ||
    !REASONS.has(value.reason)
  )
    return false;
  if (value.runnerUp !== null && !isText(value.runnerUp, limits.NAME_LENGTH_MAX)) return false;
  return isListOf(value.candidates, CANDIDATES_MAX, isCandidate);
}

/** The router's choice (`pick`) for a single step. Those for an ensemble have more fields. */
export function isPick(value: unknown): boolean {
  if (!isObject(value) || !hasFieldCount(value, 8)) return false;
  return (
    isJournalAddress(value) &&
    isName(value.agent) &&
    isName(value.worker) &&
    isWhole(value.workerToken) &&
    isRequirements(value.requires) &&
    isRouting(value.routing)
  );
}

const isJournalAddress = (value: UnknownRecord): boolean =>
  isIdentity(value.task) && isWhole(value.step) && isWhole(value.member, limits.ENSEMBLE_MAX);

function isEvidence(value: unknown): boolean {
  return (
    isObject(value) &&
    hasFieldCount(value, 2) &&
    isWithin(value.scale, 1e6) &&
    checkBytesField(value, "vector", (length) => length === CONTEXT_DIM)
  );
}

function isUsage(value: unknown): boolean {
  return (
    isObject(value) &&
    hasFieldCount(value, 3) &&
    isWhole(value.tokensIn) &&
    isWhole(value.tokensOut) &&
    isWithin(value.costUsd, limits.BUDGET_USD_MAX)
  );
}

function isView(value: unknown): boolean {
  if (!isObject(value) || !hasFieldCount(value, 6)) return false;
  const { factTokens, textTokens, factsShown, factsLeftOut, eventsShown, eventsLeftOut } = value;
  return [factTokens, textTokens, factsShown, factsLeftOut, eventsShown, eventsLeftOut].every(
    (count) => isWhole(count),
  );
}

function isNext(value: unknown): boolean {
  if (!isObject(value)) return false;
  if (value.kind === "finish") return hasFieldCount(value, 1);
  const optionalCount = countOptionalFields(value, [
    ["to", (to) => isText(to, limits.NAME_LENGTH_MAX)],
    ["requires", isRequirements],
  ]);
  return value.kind === "handoff" && optionalCount >= 0 && hasFieldCount(value, 1 + optionalCount);
}

const isInline = (value: unknown): boolean => isText(value, limits.INLINE_BODY_BYTES_MAX);
const isTrue = (value: unknown): boolean => value === true;

const isTextDigest = (value: unknown): boolean => isText(value, SENT_DIGEST_LENGTH);

const FINISHED_OPTIONAL: Checks = [
  ["needsTexts", (digests) => isListOf(digests, SHARED_TEXTS_MAX, isTextDigest)],
  ["round", isInline],
  ["goesOn", (how) => how === "round" || how === "summary"],
  ["evidence", isEvidence],
  ["quality", (quality) => isWithin(quality, 1)],
  ["view", isView],
  ["files", (files) => Array.isArray(files) && files.length === 0],
];
const FINISHED_FIELDS = 11;

/** A StepFinished with a small output. */
function isSmallFinish(value: UnknownRecord): boolean {
  const optionalCount = countOptionalFields(value, FINISHED_OPTIONAL);
  return (
    optionalCount >= 0 &&
    hasFieldCount(value, FINISHED_FIELDS + optionalCount) &&
    isInline(value.output) &&
    isFactsDelta(value.facts) &&
    isUsage(value.usage) &&
    isWithin(value.serviceMs, 1e12) &&
    isNext(value.next) &&
    isListOf(value.assign, limits.ASSIGNMENTS_MAX, isPick)
  );
}

const isSeq = (value: unknown): boolean => isWithin(value, Number.MAX_SAFE_INTEGER);
const isDigest = (value: unknown): boolean => isText(value, 64);
const isEffectNumber = (value: unknown): boolean =>
  isWhole(value, limits.EFFECT_NUMBER_MAX) && value !== 0;

const KINDS: ReadonlySet<unknown> = new Set(EFFECT_KINDS);

function isEquality(value: unknown): boolean {
  if (!isObject(value) || !isDigest(value.digest)) return false;
  const hasRule = value.rule === "sameKey" || value.rule === "once";
  return hasFieldCount(value, hasRule ? 2 : 1);
}

const isInputText = (value: unknown): boolean =>
  isObject(value) &&
  hasFieldCount(value, 2) &&
  isWhole(value.at) &&
  (isTextDigest(value.digest) || isText(value.text, limits.INPUT_SHOWN_BYTES_MAX));

function isJoinedResult(value: unknown): boolean {
  if (!Array.isArray(value) || value.length !== 6) return false;
  const [n, returned, serviceMs, seq, at, reached] = value;
  return (
    isEffectNumber(n) &&
    isInline(returned) &&
    isWithin(serviceMs, 1e12) &&
    isSeq(seq) &&
    isWhole(at) &&
    (reached === null || isText(reached, limits.SERVICE_LENGTH_MAX))
  );
}

const INTENDED_OPTIONAL: Checks = [
  ["done", isJoinedResult],
  ["inputTexts", (texts) => isListOf(texts, SHARED_TEXTS_MAX, isInputText)],
  ["equality", isEquality],
  ["kind", (kind) => KINDS.has(kind)],
  ["like", isDigest],
  ["input", (input) => isText(input, limits.INPUT_SHOWN_BYTES_MAX)],
  ["after", isSeq],
  ["asks", (asks) => isListOf(asks, limits.EFFECTS_SENT_MAX, isEffectNumber)],
  ["undo", isTrue],
  ["pinned", isTrue],
  ["readOnly", isTrue],
  ["toolCall", (id) => isText(id, limits.KEY_LENGTH_MAX)],
];
const INTENDED_FIELDS = 9;

/** An EffectIntended of a call that the worker makes itself. */
function isIntendedCall(value: UnknownRecord): boolean {
  const optionalCount = countOptionalFields(value, INTENDED_OPTIONAL);
  const { n, name, inputDigest, onDoubt } = value;
  return (
    optionalCount >= 0 &&
    hasFieldCount(value, INTENDED_FIELDS + optionalCount) &&
    isEffectNumber(n) &&
    isText(name, limits.NAME_LENGTH_MAX) &&
    name !== "" &&
    isDigest(inputDigest) &&
    (onDoubt === "sameKey" || onDoubt === "repeat" || onDoubt === "ask")
  );
}

const isSentText = (value: unknown): boolean =>
  isObject(value) &&
  hasFieldCount(value, 1) &&
  (isTextDigest(value.digest) || isText(value.text, SENT_TEXT_LENGTH_MAX));
const isSentRequest = (value: unknown): boolean =>
  isObject(value) &&
  hasFieldCount(value, 2) &&
  isText(value.selection, SELECTION_LENGTH_MAX) &&
  isListOf(value.texts, 4, isSentText);

const DONE_OPTIONAL: Checks = [
  ["request", isSentRequest],
  ["reached", (service) => isText(service, limits.SERVICE_LENGTH_MAX)],
  ["serviceMs", (ms) => isWithin(ms, 1e12)],
  ["usage", isUsage],
  ["seq", isSeq],
  ["at", (at) => isWhole(at)],
];
const DONE_FIELDS = 7;

/** An EffectDone with a small result. */
function isReturnedCall(value: UnknownRecord): boolean {
  const optionalCount = countOptionalFields(value, DONE_OPTIONAL);
  const { n, outcome } = value;
  if (optionalCount < 0 || !hasFieldCount(value, DONE_FIELDS + optionalCount) || !isEffectNumber(n))
    return false;
  return (
    isObject(outcome) &&
    hasFieldCount(outcome, 2) &&
    outcome.kind === "returned" &&
    isInline(outcome.value)
  );
}

/**
 * Whether this is one of the commands that every round of a model needs, in the form that decoding
 * gives.
 */
export function isPlainCommand(value: unknown): value is Command {
  if (!isObject(value) || !isJournalAddress(value) || !isWhole(value.fence)) return false;
  if (value.type === "StepFinished") return isSmallFinish(value);
  return value.type === "EffectIntended"
    ? isIntendedCall(value)
    : value.type === "EffectDone" && isReturnedCall(value);
}

const RESULT_OPTIONAL: Checks = [
  ["task", (task) => isText(task, limits.FULL_ID_LENGTH_MAX)],
  ["index", (index) => isWhole(index)],
  [
    "effect",
    (effect) =>
      isObject(effect) &&
      hasFieldCount(effect, 2) &&
      isWhole(effect.round) &&
      typeof effect.parked === "boolean",
  ],
];

/** A result with the outcome `ok` and no further details. */
function isPlainResult(value: unknown): value is CommandResult {
  if (!isObject(value) || value.outcome !== "ok") return false;
  const optionalCount = countOptionalFields(value, RESULT_OPTIONAL);
  return optionalCount >= 0 && hasFieldCount(value, 1 + optionalCount);
}

/** A step on its way to a worker. The worker's thread checks its body. */
function isDispatchItem(value: unknown): value is DispatchItem {
  if (!isObject(value) || !hasFieldCount(value, 11)) return false;
  return (
    isJournalAddress(value) &&
    isWhole(value.no) &&
    isWhole(value.fence) &&
    isWhole(value.attempt) &&
    isWhole(value.start) &&
    typeof value.alone === "boolean" &&
    isIdentity(value.conversation) &&
    isName(value.agent) &&
    checkBytesField(value, "body", (length) => length <= limits.FRAME_BYTES_MAX)
  );
}

const EVENT_TYPES: ReadonlySet<unknown> = new Set(TRANSCRIPT_EVENT_TYPES);

/** An event that holds its full text. */
function isEvent(value: unknown): boolean {
  if (
    !isObject(value) ||
    !hasFieldCount(value, isText(value.user, limits.NAME_LENGTH_MAX) ? 11 : 10)
  )
    return false;
  return (
    isWhole(value.seq) &&
    isText(value.prev, 64) &&
    isText(value.id, 64) &&
    EVENT_TYPES.has(value.type) &&
    isWhole(value.at) &&
    isText(value.task, limits.FULL_ID_LENGTH_MAX) &&
    isWhole(value.step) &&
    isText(value.by, limits.NAME_LENGTH_MAX) &&
    isText(value.text, limits.INLINE_BODY_BYTES_MAX) &&
    isFactsDelta(value.facts)
  );
}

/** The terms of a team with uniform weights. */
function isTerms(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    value.length === 4 &&
    value.every((term, i) => (i < 3 ? isWithin(term, Number.MAX_VALUE) : term === null))
  );
}

const BODY_FIELDS = 9;

/** The body of a dispatch without recorded effects. */
export function isDispatchBody(value: unknown): value is DispatchBody {
  if (!isObject(value)) return false;
  const optionalCount = countOptionalFields(value, [
    ["deadlineAt", (at) => isWhole(at)],
    ["budgetLeftUsd", (left) => isWithin(left, limits.BUDGET_USD_MAX)],
    ["level", (level) => isWhole(level)],
    ["terms", isTerms],
    ["user", (user) => isText(user, limits.NAME_LENGTH_MAX)],
    ["rounds", (rounds) => isWhole(rounds)],
    ["userFacts", isFactsDelta],
    ["checked", isTrue],
  ]);
  return (
    optionalCount >= 0 &&
    hasFieldCount(value, BODY_FIELDS + optionalCount) &&
    isText(value.input, limits.INLINE_BODY_BYTES_MAX) &&
    isRequirements(value.requires) &&
    isWhole(value.since) &&
    isFactsDelta(value.facts) &&
    isListOf(value.events, limits.DISPATCH_EVENTS_MAX, isEvent) &&
    isWhole(value.eventsTotal) &&
    isText(value.root, 64) &&
    checkBytesField(value, "context", (length) => length <= CONTEXT_DIM * 4) &&
    typeof value.ensemble === "boolean"
  );
}

/**
 * Whether the message is a proposal, an answer in which all succeeded, or a
 * dispatch.
 */
export function isHotMessage(value: unknown): value is Message {
  if (!isObject(value)) return false;
  switch (value.kind) {
    case "proposed":
      return (
        hasFieldCount(value, 2) && isListOf(value.results, limits.ENTRY_COMMANDS_MAX, isPlainResult)
      );
    case "propose":
      if (!hasFieldCount(value, 3) && !(hasFieldCount(value, 4) && isWhole(value.batch)))
        return false;
      return isName(value.from) && isListOf(value.commands, limits.ENTRY_COMMANDS_MAX, hasType, 1);
    case "dispatch":
      if (!hasFieldCount(value, 4) || !isWhole(value.term) || !isName(value.leader)) return false;
      return isListOf(value.items, limits.ASSIGNMENTS_MAX, isDispatchItem, 1);
    default:
      return false;
  }
}
