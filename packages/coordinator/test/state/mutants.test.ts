/**
 * Deliberate bugs in apply and in the propose path. The random histories and the idempotency
 * scenario must detect each one in the real code.
 */
import { join } from "node:path";
import { type Mutant, REPOSITORY_ROOT, runMutant } from "@triad/testkit";
import { describe, expect, it } from "vitest";

const STATE = "packages/coordinator/src/rules/state";
const ENGINE = "packages/coordinator/src/leader";

const MUTANTS: readonly Mutant[] = [
  {
    name: "fence not compared",
    file: `${STATE}/tasks/execution/step-owner.ts`,
    find: "if (task.step === null || member === undefined || member.fence !== report.fence)\n    return rejectFenced(app, task, member);",
    replace:
      "if (task.step === null || member === undefined) return rejectFenced(app, task, member);",
  },
  {
    name: "duplicate StepFinished applied",
    file: `${STATE}/tasks/execution/step-owner.ts`,
    find: 'if (member.state === "finished") return { outcome: "duplicate", task: task.id };\n  if (member.state !== "assigned" || hasLostWorker(app.tx, member))\n    return rejectFenced(app, task, member);',
    replace: "",
  },
  {
    name: "command planned without the entries in flight",
    file: `${ENGINE}/commit/proposal-queue.ts`,
    find: "new PlannedEntry(this.pending.at(-1)?.entry.state ?? this.ports.state, at)",
    replace: "new PlannedEntry(this.ports.state, at)",
  },
  {
    name: "assignments of an old token kept",
    file: `${STATE}/team/registry.ts`,
    find: "releaseLostSteps(app);\n  pruneDownWorkers(app);",
    replace: "pruneDownWorkers(app);",
  },
  {
    name: "two tasks of a conversation run at once",
    file: `${STATE}/tasks/lifecycle/task-lifecycle.ts`,
    find: "!isUnchecked(task) && isFree(app.tx, conversation))",
    replace: "!isUnchecked(task))",
  },
  {
    name: "chunk removed although another record refers to it",
    file: `${STATE}/store/bodies.ts`,
    find: "if (uses > 0) tx.put(keys.chunk(hash), { ...before, uses });\n    else tx.remove(keys.chunk(hash));",
    replace: "tx.remove(keys.chunk(hash));",
  },
  {
    name: "chunks of partial answers never released",
    file: `${STATE}/store/step-outputs.ts`,
    find: "app.release(record.output);",
    replace: "",
  },
  {
    name: "second outcome of an effect accepted",
    file: `${STATE}/tasks/effects/effect-done.ts`,
    find: "!isOpen || isKnownTry(before, command)",
    replace: "false",
  },
  {
    name: "outcome of an effect from another start accepted",
    file: `${STATE}/tasks/effects/effect-done.ts`,
    find: "if (before === undefined || (before.fence !== command.fence && !isAsleep)) {",
    replace: "if (before === undefined) {",
  },
  {
    name: "effect with a result called again",
    file: `${STATE}/tasks/effects/effect-intended.ts`,
    find: "// The worker was sent this outcome with the step, and must use it (J1).",
    replace: "return markIntended(app, owner, before);",
  },
  {
    name: "no question asked about an effect in doubt",
    file: `${STATE}/tasks/effects/effect-intended.ts`,
    find: "markUnknown(before));\n      return waitForAnswer(app, owner, before, command);",
    replace: "markUnknown(before));\n      return markIntended(app, owner, before);",
  },
  {
    name: "journal kept after its task is removed",
    file: `${STATE}/retention/removal-batches.ts`,
    find: "if (!removeStepJournals(app, removal, step, budget)) return step;",
    replace: "",
  },
  {
    name: "unsafe team accepted outside an experiment",
    file: `${STATE}/team/registry.ts`,
    find: 'if (stepPolicy === "unsafe" && app.tx.config().experiment !== true) {',
    replace: "if (false) {",
  },
  {
    name: "cluster marked as an experiment after its first team",
    file: `${STATE}/apply.ts`,
    find: "&& before.experiment !== true && app.tx.team() !== undefined",
    replace: "&& before.experiment !== true && false",
  },
  {
    name: "infinite contexts of an unsafe team stored",
    file: "packages/migrations/frozen/level-1.js",
    find: '"normTooLarge" : null : "nonFinite";',
    replace: '"normTooLarge" : null : stepPolicy === "unsafe" ? null : "nonFinite";',
  },
  {
    name: "alpha of an unsafe team limited",
    file: "packages/protocol/src/negotiation/team-weights.ts",
    find: '(alpha <= alphaMax || stepPolicy === "unsafe")) return { ok: true, alpha };',
    replace:
      '(alpha <= alphaMax || stepPolicy === "unsafe")) return { ok: true, alpha: alpha <= alphaMax ? alpha : alphaMax };',
  },
  {
    name: "transcript event without the hash of the previous one",
    file: "packages/coordinator/src/rules/transcript/transcript.ts",
    find: "prev: previous.root",
    replace: 'prev: ""',
  },
];

const runner = join(import.meta.dirname, "state-mutant-runner.ts");

describe("mutants of apply and of the propose path", () => {
  it("are not reported for unchanged code", async () => {
    const nothing: Mutant = {
      name: "none",
      file: `${STATE}/apply.ts`,
      find: 'case "Tick":',
      replace: 'case "Tick": ',
    };
    expect(
      await runMutant({
        mutant: nothing,
        root: REPOSITORY_ROOT,
        runner,
        args: ["60"],
        timeoutMs: 60_000,
      }),
    ).toMatchObject({
      verdict: "survived",
    });
  });

  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))(
    "are detected: %s",
    async (_, mutant) => {
      const { verdict, output } = await runMutant({
        mutant,
        root: REPOSITORY_ROOT,
        runner,
        timeoutMs: 60_000,
      });
      expect(verdict, output).toBe("killed");
    },
  );
});
