/** For each invariant, a wrong change of the product and a small story that shows it. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Mutant, REPOSITORY_ROOT } from "@triad/testkit";
import { MUTANT_VARIABLE } from "../../packages/testkit/src/mutants/register-mutant.ts";
import type { Move } from "./actors/script.ts";
import type { Environment } from "./deployments.ts";
import { failing, job, say } from "./script/findings.ts";
import type { Story } from "./script/story.ts";
import type { Invariant } from "./trace.ts";

const WORKER = "packages/agent-worker/src";
const STATE = "packages/coordinator/src/rules/state";
const PRELOAD = join(REPOSITORY_ROOT, "packages/testkit/src/mutants/register-mutant.ts");

/** The variables that make a process load the mutant. */
export const createMutantEnv = (mutant: Mutant): Environment => ({
  NODE_OPTIONS: `--import=${pathToFileURL(PRELOAD)}`,
  [MUTANT_VARIABLE]: JSON.stringify({ root: REPOSITORY_ROOT, mutant }),
});

/** A story whose teller makes these moves. */
export const withMoves = (moves: Move[]): Story => ({
  channel: "tasks",
  tools: {},
  actions: [],
  actors: [{ do: "submit", id: "job100", moves }],
});

export const MUTANTS: {
  readonly [Name in Invariant]: Mutant & {
    readonly rule: `${Name}/${string}`;
    readonly story: Story;
  };
} = {
  consent: {
    name: "a no approves",
    file: `${WORKER}/tools/approval.ts`,
    find: 'if (given === "yes")',
    replace: 'if (given === "yes" || given === "no")',
    rule: "consent/paid-without-yes",
    story: {
      channel: "tasks",
      tools: { pay1: { approval: "user" } },
      actions: [say(job(["pay1"])), { do: "answer", saysNo: true }],
    },
  },
  once: {
    name: "a repeat does not get the key of the unanswered call",
    file: `${WORKER}/effects/journal/call-runner.ts`,
    find: "reply.equalCall?.key",
    replace: "undefined",
    rule: "once/repeat-has-new-key",
    story: {
      channel: "tasks",
      tools: { pay1: { bank: "drops" } },
      actions: [say(job(["pay1"], ["pay1"]))],
    },
  },
  work: {
    name: "the model is not told of a kept key",
    file: `${WORKER}/effects/journal/call-runner.ts`,
    find: "reply.equalCall?.sharesKey === true",
    replace: "false",
    rule: "work/second-order-swallowed",
    story: {
      channel: "tasks",
      tools: { pay1: { bank: "gatewayFails" } },
      actions: [say(job(["pay1"])), say(job(["pay1"]))],
    },
  },
  undo: {
    name: "an undo is skipped",
    file: `${WORKER}/effects/undo/undo-work.ts`,
    find: "undo.run(result as never, key)",
    replace: "null",
    rule: "undo/missing",
    story: {
      channel: "tasks",
      tools: { pay1: { undo: "works" } },
      actions: [say(failing(job(["pay1"])))],
    },
  },
  truth: {
    name: "a call is told as undone when its undo begins",
    file: "packages/protocol/src/tasks/call-state.ts",
    find: "is being undone, and stands until that has ended",
    replace: "was undone",
    rule: "truth/told-as-undone",
    story: {
      channel: "tasks",
      tools: { pay1: { undo: "fails" } },
      actions: [say(failing(job(["pay1"]))), say(job())],
    },
  },
  progress: {
    name: "a cancelled task's question stays open",
    file: "packages/coordinator/src/protocols/chats/asked-before.ts",
    find: " && state.task(asker.task)?.step?.n === asker.step",
    replace: "",
    rule: "progress/next-message-fails",
    story: {
      channel: "completions",
      tools: { pay1: { approval: "user" } },
      actions: [say(job(["pay1"])), { do: "read" }, { do: "cancel" }],
    },
  },
  page: {
    name: "a refused call does not end",
    file: "packages/coordinator/src/protocols/ai-sdk/chunks/ui-chunks.ts",
    find: '{ type: "tool-output-denied", toolCallId }',
    replace: '{ type: "finish-step" }',
    rule: "page/call-stays-open",
    story: {
      channel: "storedChat",
      tools: { pay1: { approval: "user" } },
      actions: [say(job(["pay1"])), { do: "answer", saysNo: true }],
    },
  },
  privacy: {
    name: "a private result is shown to another user",
    file: "packages/protocol/src/conversation/private-parts.ts",
    find: "messages: redactMessages(entry.messages)",
    replace: "messages: entry.messages",
    rule: "privacy/leak",
    story: {
      channel: "tasks",
      isGuarded: true,
      tools: { pay1: { isPrivate: true } },
      actions: [say(job(["pay1"]), { user: "bob" })],
    },
  },
  accounts: {
    name: "tokens are not added up",
    file: `${STATE}/accounts/usage-sums.ts`,
    find: "...sumUsage(a, b),",
    replace: "...sumUsage(a, b), tokensOut: b.tokensOut,",
    rule: "accounts/usage-differs",
    story: { channel: "tasks", tools: { pay1: {} }, actions: [say(job(["pay1"]))] },
  },
  money: {
    name: "a handler's undo is not sent",
    file: `${STATE}/tasks/subagents/calls.ts`,
    find: "sendUndo(app, calledTask);",
    replace: "",
    rule: "money/sum-differs",
    story: withMoves([{ do: "saga", from: "a", to: "b", quirk: "fails" }]),
  },
  sends: {
    name: "a step's sends are delivered in reverse",
    file: `${STATE}/tasks/execution/commit-step.ts`,
    find: "of messages.sends)",
    replace: "of messages.sends.toReversed())",
    rule: "sends/out-of-order",
    story: withMoves([{ do: "notes", to: "a" }]),
  },
  timers: {
    name: "a timer is not cleared",
    file: `${WORKER}/steps/turn/turn.ts`,
    find: 'this.outbox.changeTimer("turn.clearTimer", { name });',
    replace: "",
    rule: "timers/fires-unexpectedly",
    story: withMoves([{ do: "timer", inMs: 0 }, { do: "timer" }]),
  },
};
