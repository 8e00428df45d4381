/**
 * Implements `triad replay --keep`, which turns a past task into a test in the user's project. It
 * writes the task's recording, and a test file that `triad test` runs.
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, relative, sep } from "node:path";
import type { ReplaySide } from "@triad/agent-worker/replay";
import type { Recording } from "@triad/protocol";
import { messageOf, TriadError } from "@triad/protocol/words";

/** @param given the path of the files, with or without an ending @throws TriadError TRIAD_USAGE */
export function keep(
  given: string,
  teamFile: string,
  past: Recording,
  before: ReplaySide,
): Record<"test" | "recording", string> {
  const name = given.replace(/\.(?:json|test\.ts)$/, "");
  const files = { test: `${name}.test.ts`, recording: `${name}.json` };
  if (past.obstacle !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      `the task ${past.task} can't be replayed: ${past.obstacle}`,
    );
  const taken = Object.values(files).find((file) => existsSync(file));
  if (taken !== undefined)
    throw new TriadError("TRIAD_USAGE", `${taken} exists; give --keep another name`);
  const team = relative(dirname(name), teamFile).split(sep).join("/");
  try {
    mkdirSync(dirname(name), { recursive: true });
    writeFileSync(files.recording, `${JSON.stringify(past, undefined, 2)}\n`);
    writeFileSync(
      files.test,
      testOf(basename(name), team.startsWith("../") ? team : `./${team}`, before),
    );
  } catch (cause) {
    throw new TriadError("TRIAD_USAGE", `--keep: ${messageOf(cause)}`, undefined, { cause });
  }
  return files;
}

function testOf(name: string, team: string, { status, output, actions }: ReplaySide): string {
  const source = (value: unknown): string =>
    JSON.stringify(value, undefined, 2).replaceAll("\n", "\n  ");
  // `import.meta.url` is written in two parts, because the bundlers of test runners replace the
  // whole name even inside a string.
  const meta = "import.meta";
  const beside = (ending: string): string =>
    `new URL(${source(`./${encodeURIComponent(name)}${ending}`)}, ${meta}.url)`;
  return `import assert from "node:assert/strict";
import { test } from "node:test";
import { recordedAnswers, replayTask } from "triad/testing";
import team from ${source(team)};

test(${source(name)}, async () => {
  // After a change of a prompt, run the tests once with TRIAD_RECORD=1 to record the model's new answers.
  const model = recordedAnswers(${beside(".answers.yaml")});
  const { now, why } = await replayTask(team, ${beside(".json")}, { model });

  // This is what happened. Change it to what should happen.
  assert.equal(now.status, ${source(status)}, why);
  assert.deepEqual(now.actions, ${source(actions)});
  assert.equal(now.output, ${source(output)});
});
`;
}
