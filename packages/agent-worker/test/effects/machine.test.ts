/** The state machine of a call: every state with every event, and the decisions about money. */
import type { Outage } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import type { RecordedEffect } from "../../src/core/index.ts";
import type { ActionOptions, OwnCall, RulesOfTool } from "../../src/effects/call.ts";
import type { CallFailure, CallOutcome, FailureState } from "../../src/effects/call-outcome.ts";
import {
  type MachineEvent,
  type MachineState,
  next,
  type Transition,
  type Tries,
} from "../../src/effects/machine.ts";
import { type CallPolicy, createPolicy } from "../../src/effects/policy.ts";

const APPROVED: RulesOfTool = {
  isReadOnly: false,
  hasOnDoubt: false,
  approveAgain: () => Promise.resolve(),
};

function policyOf(options: ActionOptions, place: "step" | "approved tool" | "chat" = "step") {
  const call: OwnCall = { kind: "effect", name: "pay", input: null, options };
  const isChat = place === "chat";
  return createPolicy(place === "approved tool" ? { ...call, rules: APPROVED } : call, {
    isChat,
    isUserWaiting: isChat,
  });
}

const POLICIES = {
  sameKey: policyOf({}),
  repeat: policyOf({ onDoubt: "repeat" }),
  ask: policyOf({ onDoubt: "ask" }),
  "ask in a chat": policyOf({ onDoubt: "ask" }, "chat"),
  approved: policyOf({}, "approved tool"),
  read: policyOf({ readOnly: true }),
};

const triesOf = (policy: CallPolicy): Tries => ({
  policy,
  opening: "run",
  failed: 0,
  lastFailure: undefined,
  hasUnknown: false,
  isLaterAttempt: false,
});

const failureOf = (state: FailureState): CallFailure => ({
  ...state,
  error: new Error("The bank is busy."),
  serviceMs: 1,
  followsUnknownTry: false,
  keyReport: {},
});

const SUCCESS: CallOutcome = { state: "succeeded", value: 1, serviceMs: 1 };
const FAILED = failureOf({ state: "failed" });
const LOST = failureOf({ state: "unknown", shownBy: "error", proof: "notNeeded" });
const LOST_WITHOUT_PROOF = failureOf({ state: "unknown", shownBy: "error", proof: "missing" });
const UNPROVEN = failureOf({ state: "unproven", isRepeatable: false });
const REJECTED = failureOf({ state: "rejected", isRepeatable: false });
const OUTAGE: Outage = { kind: "files", services: ["store"], reached: [], reason: "", waitMs: 1 };

/** The new stage and the commands, or the ending. */
const summarize = ({ state, commands }: Transition): string =>
  state.stage === "done"
    ? `done: ${state.ending.is}`
    : `${state.stage}: ${commands.map(({ type }) => type).join(", ")}`;

describe("each state with each event", () => {
  const tries = triesOf(POLICIES.sameKey);
  const states: Record<MachineState["stage"], MachineState> = {
    new: { stage: "new", policy: tries.policy },
    approving: { stage: "approving", tries },
    queued: { stage: "queued", tries },
    backoff: { stage: "backoff", tries },
    intended: { stage: "intended", tries },
    running: { stage: "running", tries, isDuplicate: false },
    failed: { stage: "failed", tries, failure: FAILED },
    ended: { stage: "ended", tries, outcome: SUCCESS },
    done: { stage: "done", ending: { is: "halted" } },
  };
  const events: Record<MachineEvent["type"], MachineEvent> = {
    begin: { type: "begin", record: undefined, attempt: 1 },
    ready: { type: "ready" },
    intentRecorded: { type: "intentRecorded", reply: { outcome: "ok" } },
    tryEnded: { type: "tryEnded", outcome: FAILED, outage: undefined },
    retryDecided: { type: "retryDecided", decision: 500, retryUntil: undefined },
    due: { type: "due", hasCodeEnded: false, outage: undefined },
    runEnded: { type: "runEnded" },
  };
  /** Any other event is an error. */
  const expected: Record<MachineState["stage"], Partial<Record<MachineEvent["type"], string>>> = {
    new: { begin: "queued: awaitTurn, takeTurn" },
    approving: { ready: "queued: awaitTurn, takeTurn" },
    queued: { ready: "intended: recordIntent", runEnded: "done: halted" },
    backoff: { ready: "intended: recordIntent", runEnded: "done: halted" },
    intended: { intentRecorded: "running: runCode", runEnded: "done: halted" },
    running: { tryEnded: "failed: decideRetry" },
    failed: { retryDecided: "backoff: recordTry, startBackoff" },
    ended: { due: "done: result" },
    done: {},
  };

  const pairs = Object.values(states).flatMap((state) =>
    Object.values(events).map((event) => ({ state, event })),
  );
  it.each(pairs)("$state.stage, $event.type", ({ state, event }) => {
    const transition = expected[state.stage][event.type];
    if (transition === undefined) expect(() => next(state, event)).toThrow("can't get the event");
    else expect(summarize(next(state, event))).toBe(transition);
  });
});

describe("a call that an earlier run has recorded", () => {
  const interrupted: RecordedEffect = { n: 1, name: "pay", inputDigest: "", attempt: 1 };
  const error = { code: "TRIAD_STEP_FAILED", message: "no" };
  const failed: RecordedEffect = { ...interrupted, outcome: { kind: "threw", error }, again: true };
  const records = {
    interrupted,
    prevented: { ...interrupted, isUndoneElsewhere: true },
    failed,
    unknown: { ...failed, doubt: true },
    unproven: { ...failed, isWatchDoubt: true },
  } satisfies Record<string, RecordedEffect>;

  function open(policy: CallPolicy, record: RecordedEffect): string {
    const { state } = next({ stage: "new", policy }, { type: "begin", record, attempt: 2 });
    return state.stage === "queued" ? state.tries.opening : state.stage;
  }

  it.each([
    // interrupted, prevented, failed, unknown, unproven
    ["sameKey", ["run", "run", "run", "run", "run"]],
    ["repeat", ["run", "run", "run", "run", "run"]],
    ["ask", ["ask", "ask", "run", "run", "ask"]],
    ["ask in a chat", ["cutOff", "run", "run", "cutOff", "run"]],
    ["approved", ["cutOff", "run", "run", "approving", "approving"]],
  ] as const)("begins as the policy %s allows", (name, openings) => {
    expect(Object.values(records).map((record) => open(POLICIES[name], record))).toEqual(openings);
  });

  it("continues its backoff, and counts on", () => {
    const record = { ...failed, retryAt: 7, failedTries: 3 };
    const policy = POLICIES.sameKey;
    const { state } = next({ stage: "new", policy }, { type: "begin", record, attempt: 1 });
    expect(next(state, { type: "ready" })).toMatchObject({
      state: { stage: "backoff", tries: { failed: 3 } },
      commands: [{ type: "resumeBackoff", endsAt: 7 }],
    });
  });
});

describe("the reply to an intent", () => {
  const reply = (fields: object): Transition =>
    next(
      { stage: "intended", tries: triesOf(POLICIES.sameKey) },
      { type: "intentRecorded", reply: { outcome: "ok", ...fields } },
    );

  it("can prevent the call", () => {
    expect(summarize(reply({ isAsked: true }))).toBe("done: asked");
    expect(summarize(reply({ equalCall: { isBlocked: true } }))).toBe("ended: awaitDelivery");
    expect(reply({ equalCall: { isDuplicate: true } }).commands).toMatchObject([
      { code: "duplicate", judgesRequests: false },
    ]);
  });

  it("can say that an earlier call with the key may have happened", () => {
    expect(reply({ equalCall: { isInDoubt: true } }).commands).toMatchObject([
      { code: "call", followsUnknownTry: true },
    ]);
  });
});

it.each([
  ["sameKey", FAILED, undefined, "error"],
  ["sameKey", LOST, undefined, "error"],
  ["sameKey", LOST, OUTAGE, "error"],
  ["read", LOST, OUTAGE, "outage"],
  ["repeat", FAILED, undefined, "error"],
  ["repeat", LOST, undefined, "heldError"],
  ["ask", REJECTED, undefined, "error"],
  ["ask", UNPROVEN, undefined, "askOperator"],
  ["ask", LOST_WITHOUT_PROOF, undefined, "askOperator"],
  ["ask in a chat", UNPROVEN, undefined, "notifyOperator"],
  ["approved", UNPROVEN, undefined, "error"],
  ["approved", LOST_WITHOUT_PROOF, undefined, "askApproval"],
] as const)(
  "the last failure under the policy %s has its ending (%#)",
  (name, outcome, outage, ending) => {
    const state: MachineState = { stage: "ended", tries: triesOf(POLICIES[name]), outcome };
    expect(summarize(next(state, { type: "due", hasCodeEnded: false, outage }))).toBe(
      `done: ${ending}`,
    );
  },
);
