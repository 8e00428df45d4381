/**
 * Writes a file of `recordedAnswers`, and keeps three tasks with `triad replay --keep`. Run
 * `node make.ts REV` in the checkout of that release.
 */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { runCli, TestCluster } from "@triad/testkit";
import { recordedAnswers, testConversation } from "triad/testing";
import team, { MESSAGES } from "./team.ts";

const [release] = process.argv.slice(2);
const here = (name: string): string => join(import.meta.dirname, name);

process.env["TRIAD_RECORD"] = "1";
const chat = testConversation(team, { model: recordedAnswers(here(`${release}.yaml`)) });
for (const input of MESSAGES) await chat.say(input);

await using cluster = await TestCluster.start({
  team: here("team.ts"),
  coordinators: 1,
  workers: 1,
  env: { TRIAD_THREADS: "1" },
});
const triad = async (...args: string[]): Promise<string> => {
  const { code, stdout, stderr } = await runCli([...args, "--url", cluster.info.http[0] ?? ""], {
    cwd: import.meta.dirname,
    env: process.env as Record<string, string>,
    timeoutMs: 120_000,
  });
  if (code !== 0) throw new Error(stderr);
  return stdout;
};
for (const [i, input] of MESSAGES.entries()) {
  const { task } = JSON.parse(await triad("submit", input, "--conversation", "chat", "--json")) as {
    readonly task: string;
  };
  await triad("replay", "team.ts", "--task", task, "--keep", `${release}-${i + 1}`);
  rmSync(here(`${release}-${i + 1}.test.ts`));
}
