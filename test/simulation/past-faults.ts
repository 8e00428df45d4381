/** Faults that the product once had. Each is put back by a mutant, and has a story that shows it. */
import type { Mutant } from "@triad/testkit";
import { failing, job, say } from "../stories/script/findings.ts";
import type { Action, Job, Story, Traits } from "../stories/script/story.ts";
import type { Rule } from "../stories/trace.ts";

export interface ShownMutant extends Mutant {
  readonly rule: Rule;
  readonly story: Story;
}

const WORKER = "packages/agent-worker/src";
const TURN = `${WORKER}/steps/turn/turn-base.ts`;
const DEPLOY: Action = { do: "deploy" };
const RENAMED: Traits = { kind: "workflow", edit: "renamed" };
const PAID_TWICE = "once/call-paid-twice";

const withHandoff = (work: Job): Job => ({
  ...work,
  rounds: work.rounds.map((round) => ({ ...round, handsOff: true })),
});

const waitingOrder: Story = {
  channel: "tasks",
  tools: { pay1: { ...RENAMED, awaitsSignal: true } },
  actions: [say(job(["pay1"])), DEPLOY],
};

const retryAfterFix: Story = {
  channel: "tasks",
  place: "step",
  tools: { pay1: RENAMED },
  actions: [say(failing(job(["pay1"]))), DEPLOY, { do: "retry" }],
};

const withoutGuardBesideInstructions = {
  file: TURN,
  find: 'instructed ? "ownWrites"',
  replace: "instructed ? undefined",
  rule: PAID_TWICE,
} as const;

export const PAST_FAULTS: readonly ShownMutant[] = [
  {
    name: "a background task ignores the version of its owner",
    file: "packages/coordinator/src/rules/state/store/version-choice.ts",
    find: "isReport(task) ? undefined",
    replace: "task.background ? undefined",
    rule: "truth/other-version",
    story: {
      channel: "tasks",
      hasCanary: true,
      tools: {},
      actions: [say(job([{ id: "job2", rounds: [], isBackground: true }]))],
    },
  },
  {
    name: "a commit overwrites a fact that another task has changed",
    file: "packages/coordinator/src/rules/state/conversations/concurrent-facts.ts",
    find: "else conflicts.add(name);",
    replace: "",
    rule: "truth/change-of-user-fact-lost",
    story: {
      channel: "tasks",
      isGuarded: true,
      tools: {
        pay1: { setsFacts: true, isPrivate: true },
        pay2: { setsFacts: true, isPrivate: true },
      },
      actions: [say(job([job(["pay1"]), job(["pay2"])]))],
    },
  },
  {
    ...withoutGuardBesideInstructions,
    name: "a write is not guarded in a step with instructions",
    story: { ...waitingOrder, place: "instructed" },
  },
  {
    ...withoutGuardBesideInstructions,
    name: "a write is not guarded in a tool",
    story: waitingOrder,
  },
  {
    name: "a write is not guarded in a chat agent",
    file: TURN,
    find: 'if (isChat) return "fails";',
    replace: "if (isChat) return undefined;",
    rule: PAID_TWICE,
    story: {
      channel: "ownRoute",
      place: "chat",
      tools: { pay1: RENAMED },
      actions: [say(job(["pay1"])), { ...DEPLOY, at: 3 }],
    },
  },
  {
    name: "the writes of an earlier attempt are not guarded",
    file: `${WORKER}/effects/match/replay-progress.ts`,
    find: "!(this.attemptSpecific.has(record) && hasReadAttempt())",
    replace: "record.attempt === this.parts.dispatch.attempt",
    rule: PAID_TWICE,
    story: retryAfterFix,
  },
  {
    name: "a patch ends at a hand-off",
    file: `${WORKER}/effects/match/task-patches.ts`,
    find: "const result = patches?.results[hashJson({ id: name })];",
    replace: "const result = true;",
    rule: "once/order-paid-twice",
    story: {
      channel: "tasks",
      place: "step",
      tools: { pay1: { kind: "workflow", edit: "patched", awaitsSignal: true } },
      actions: [say(withHandoff(job(["pay1"]))), DEPLOY],
    },
  },
  {
    name: "a yes counts for another price",
    file: `${WORKER}/tools/tool-question.ts`,
    find: "const answer = answers.find(isSame);",
    replace:
      "const answer = answers.find(isSame) ?? answers.find(({ like }) => hasSameVersion(like, fingerprint));",
    rule: "consent/paid-other-than-seen",
    story: { channel: "tasks", tools: { pay1: { priceRises: 1 } }, actions: [say(job(["pay1"]))] },
  },
  {
    name: 'the undo of an "ask" call is retried',
    file: `${WORKER}/effects/policy.ts`,
    find: '("reuses" in call ? call.reuses?.onDoubt : onDoubt) === "ask"',
    replace: "false",
    rule: "undo/repeated-without-asking",
    story: {
      channel: "tasks",
      tools: { pay1: { onDoubt: "ask", undo: "drops" } },
      actions: [say(failing(job(["pay1"])))],
    },
  },
  {
    name: "an approval restores a user's old fact",
    file: "packages/coordinator/src/rules/state/ledger/fact-values.ts",
    find: "compareTimes(changed, added.changed) <= 0",
    replace: "true",
    rule: "truth/user-fact-outdated",
    story: {
      channel: "tasks",
      isGuarded: true,
      tools: { pay1: { isPrivate: true }, pay2: { approval: "staff" } },
      actions: [say(job(["pay1", "pay2"])), say(job(["pay1"]), { isElsewhere: true })],
    },
  },
  {
    name: "a subagent's result lists its facts in the order in which they were read",
    file: "packages/coordinator/src/rules/state/store/called-facts.ts",
    find: "Object.fromEntries(sortedEntries(facts))",
    replace: "facts",
    rule: "progress/crash",
    story: {
      channel: "tasks",
      tools: {
        pay1: { setsFacts: true, approval: "user" },
        pay2: { setsFacts: true },
        pay3: { approval: "user" },
      },
      actions: [
        say(job([job(["pay1", "pay2"])], ["pay3"])),
        { do: "answer" },
        { do: "killWorker" },
      ],
    },
  },
];
