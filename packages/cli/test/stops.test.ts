/** Tasks wait across deployments that break them, and the staff answers from the terminal. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, expect, it } from "vitest";
import { startTriad, type Triad } from "../src/start.ts";
import { cleanEnvironment, ENTRY, runTriad } from "./run-triad.ts";

// Inside the package, so that the team can import the other packages.
const folder = mkdtempSync(join(import.meta.dirname, ".dev-"));
let triad: Triad | undefined;

afterAll(async () => {
  await triad?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true, force: true });
});

async function deploy(effect: string, guestsMax: number, added = ""): Promise<Triad> {
  await triad?.[Symbol.asyncDispose]();
  const team = join(folder, "team.ts");
  writeFileSync(
    team,
    `import { defineTeam } from "@triad/agent-worker";
import { z } from "zod";
async function step(turn, order) {
  const room = await turn.effect("${effect}", order, () => "by ${effect}");
  ${added}
  await turn.waitFor("paid");
  return turn.finish({ output: room });
}
const input = z.object({ guests: z.number().max(${guestsMax}) });
export default defineTeam({ name: "t", agents: [{ name: "a", input, step }] });`,
  );
  triad = await startTriad({ team, folder: join(folder, "data"), threads: 1, log: "error" });
  return triad;
}

it("groups equal stops, takes one answer for them, and retries the others after a rollback", async () => {
  const first = await deploy("book", 9);
  const tasks = await Promise.all([1, 2, 9].map((guests) => first.submit({ input: { guests } })));
  const readOutputs = ({ client }: Triad): Promise<unknown[]> =>
    Promise.all(tasks.map(async ({ id }) => (await client.task(id)).output));
  await expect.poll(() => first.client.cluster()).toMatchObject({ awaitingSignals: 3 });

  const second = await deploy("reserve", 5);
  const stops = (...args: string[]) => runTriad(["stops", ...args, "--url", second.url]);
  await second.client.signal("paid", true);
  await expect.poll(() => second.client.cluster()).toMatchObject({ stoppedTasks: 3 });
  expect(await (await fetch(`${second.url}/metrics`)).text()).toContain("triad_tasks_stopped 3");

  const { out } = await stops();
  expect(out).toMatch(/- call: book\n.*\+ call: reserve\n +guests: \d/);
  expect(out).toMatch(/1 task of a.*\n.*guests: Too big/);

  const [group = ""] = /\w+(?= +2 tasks)/.exec(out) ?? [];
  expect((await stops("answer", group, "keep")).out).toContain("2 stops");
  await expect.poll(() => readOutputs(second)).toEqual(["by book", "by book", undefined]);

  const third = await deploy("book", 9);
  await expect.poll(() => readOutputs(third)).toEqual(["by book", "by book", "by book"]);
});

it("skips a write that was added before the wait", async () => {
  const first = await deploy("book", 9);
  await first.client.removeSignals("paid");
  const { id } = await first.submit({ input: { guests: 2 } });
  await first.submit({ input: { guests: 7 } });
  await expect.poll(() => first.client.cluster()).toMatchObject({ awaitingSignals: 2 });

  const added = 'if (await turn.effect("charge", order, () => true)) return turn.finish();';
  const { client, url } = await deploy("book", 5, added);
  await client.signal("paid", true);
  await expect.poll(() => client.cluster()).toMatchObject({ stoppedTasks: 2 });
  const stops = (...args: string[]) => runTriad(["stops", ...args, "--url", url]);
  // The stop for the input that no longer fits does not offer this answer.
  expect((await stops("answer", "all", "skip")).err).toContain("nothing was answered");

  const answers =
    /\* "retry" .*\n +\* "skip" .*\n +\* "redo" .*\n +→ triad stops answer (\w+) ANSWER/;
  const [, group = ""] = answers.exec((await stops()).out) ?? [];
  const shown = (await runTriad(["tasks", "show", id, "--url", url])).out;
  expect(shown).toMatch(
    /Now: charge .*\n +Nothing is undone\.\n +\* "retry" .*\n +\* "skip" .*\n +\* "redo" /,
  );
  expect(shown.match(/\bredo\b/g)).toHaveLength(1);
  await stops("answer", group, "skip");
  await expect.poll(() => client.task(id)).toMatchObject({ output: "by book" });
});

it("shows what a redo would repeat, and asks first only in a terminal", async () => {
  const first = await deploy("book", 9);
  await first.client.removeSignals("paid");
  const { id } = await first.submit({ input: { guests: 3 } });
  await expect.poll(() => first.client.task(id)).toHaveProperty("waitingFor");
  const { client, url } = await deploy("reserve", 9);
  await client.signal("paid", true);
  await expect.poll(async () => (await client.task(id)).waitingFor?.[0]?.stop).toBeDefined();

  const args = ["stops", "answer", "all", "redo", "--url", url];
  const command = `"${process.execPath}" "${ENTRY}" ${args.join(" ")}`;
  const terminal = spawn("script", ["-qec", command, "/dev/null"], { env: cleanEnvironment() });
  terminal.stdin.write("n\n");
  const shown = await text(terminal.stdout);
  expect(shown).toMatch(/Already made: book {"guests":3}\s+Would be made: reserve {"guests":3}/);
  expect(shown).toMatch(/\[y\/N\].*nothing was answered/s);
  expect((await client.task(id)).output).toBeUndefined();

  expect(await runTriad(args)).toMatchObject({ code: 0, err: expect.stringContaining(id) });
  await expect.poll(() => client.task(id)).toMatchObject({ output: "by reserve" });
});
