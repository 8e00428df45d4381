/** Runs the commands of an installed Triad on the project of `triad init`, and reads their CPU time. */
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { freePorts } from "@triad/testkit";
import { CLUSTER_SIZE } from "../shared/brief.ts";
import { cpuUs, endedChildrenUs } from "../shared/processes.ts";

const CHECKOUT = resolve(import.meta.dirname, "../..");

const ONE_TEST = `import assert from "node:assert/strict";
import { test } from "node:test";
import { testConversation } from "triad/testing";
import team from "./team.ts";

test("an order is found", async () => {
  const model = [{ calls: [{ name: "findOrder", input: { order: 7 } }] }, "It was delivered."];
  const reply = await testConversation(team, { model }).say("Where is order 7?");
  assert.equal(reply.output, "It was delivered.");
});
`;

export interface Project {
  readonly folder: string;
  /** The file of the command `triad`. */
  readonly command: string;
}

export type Figures = Readonly<Record<string, number>>;

/** @param installation a folder in which npm has installed Triad. Default: this checkout. */
export function createProject(installation: string | undefined): Project {
  const folder = mkdtempSync(join(tmpdir(), "project-"));
  for (const file of ["team.ts", "simulated-model.ts"])
    cpSync(join(CHECKOUT, "packages/cli/template", file), join(folder, file));
  writeFileSync(join(folder, "team.test.ts"), ONE_TEST);
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  const [from, to] = [join(installation ?? CHECKOUT, "node_modules"), join(folder, "node_modules")];
  mkdirSync(to);
  for (const name of ["ai", "zod"]) symlinkSync(join(from, name), join(to, name));
  symlinkSync(installation === undefined ? CHECKOUT : join(from, "triad"), join(to, "triad"));
  const cli =
    installation === undefined
      ? join(CHECKOUT, "packages/cli")
      : join(installation, "node_modules/triad/lib/cli");
  return { folder, command: join(cli, "bin/triad.js") };
}

/** The time includes the processes that the command has waited for. */
async function run(
  { folder, command }: Project,
  ...args: readonly string[]
): Promise<{ readonly stdout: string; readonly cpuMs: number }> {
  const beforeUs = endedChildrenUs(process.pid);
  const { stdout } = await promisify(execFile)(process.execPath, [command, ...args], {
    cwd: folder,
  });
  return { stdout, cpuMs: (endedChildrenUs(process.pid) - beforeUs) / 1_000 };
}

export async function measureTest(project: Project): Promise<Figures> {
  return { "triad test, ms": (await run(project, "test")).cpuMs };
}

/** Also lists the tasks of the process that it has started. */
export async function measureStart(project: Project): Promise<Figures> {
  const data = ["--data-dir", mkdtempSync(join(tmpdir(), "data-"))];
  const args = ["start", "team.ts", "--http", String(await freePorts(1)), ...data];
  const child = spawn(process.execPath, [project.command, ...args], {
    cwd: project.folder,
    stdio: ["ignore", "ignore", "pipe"],
  });
  const ended = once(child, "close");
  try {
    const lines: string[] = [];
    for await (const line of createInterface(child.stderr)) {
      lines.push(line);
      if (!line.includes('"msg":"ready"')) continue;
      const startMs = cpuUs(child.pid ?? 0) / 1_000;
      await run(project, "submit", "Where is order 7?", ...data);
      const list = await run(project, "tasks", "list", ...data);
      return { "triad tasks list, ms": list.cpuMs, "triad start, ms": startMs };
    }
    throw new Error(`triad start ended:\n${lines.join("\n")}`);
  } finally {
    child.stderr.resume();
    child.kill("SIGTERM");
    await ended;
  }
}

/** @param idleMs how long the cluster settles, and how long it is then measured */
export async function measureUp(project: Project, idleMs: number): Promise<Figures> {
  const data = ["--data-dir", mkdtempSync(join(tmpdir(), "data-"))];
  const { coordinators, workers } = CLUSTER_SIZE;
  const flags = `--coordinators ${coordinators} --workers ${workers} --http ${await freePorts(coordinators)}`;
  const args = `up --team team.ts --detach --json ${flags}`.split(" ");
  const up = await run(project, ...args, ...data);
  try {
    const { pids } = JSON.parse(up.stdout) as { pids: Record<string, number | number[]> };
    const readCpuMs = (): number =>
      Object.values(pids)
        .flat()
        .reduce((sum, pid) => sum + cpuUs(pid) / 1_000, 0);
    const started = { "triad up, ms": up.cpuMs + readCpuMs() };
    if (idleMs === 0) return started;
    await pause(idleMs);
    const [beforeMs, from] = [readCpuMs(), performance.now()];
    await pause(idleMs);
    const share = (readCpuMs() - beforeMs) / (performance.now() - from);
    return { ...started, "an idle cluster, % of a core": 100 * share };
  } finally {
    await run(project, "down", ...data);
  }
}
