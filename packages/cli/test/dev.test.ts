/**
 * Tests `triad dev` as a user sees it: one process, answers, reloading a saved team, and the data
 * that survives a kill.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import type { TaskView } from "@triad/protocol";
import { freePorts, runCli } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { taskLines } from "../src/tasks/dev-lines.ts";
import { eventually } from "./eventually.ts";
import { cleanEnvironment, ENTRY } from "./run-triad.ts";

/** Steps of a long task, and how many such tasks run at once. */
const HOPS = 40;
const WALKERS = 8;

let folder = "";
let team = "";
/**
 * `triad dev` loads with other flags of V8, so the compiled code of other processes is useless to
 * it.
 */
let compiled = "";
/** Chosen here, because another program may use the default port of `triad dev`. */
let port = 0;
const running = new Set<ChildProcessByStdio<null, Readable, Readable>>();

// Inside the package, so that the team can import the other packages.
beforeAll(async () => {
  port = await freePorts();
  folder = mkdtempSync(join(import.meta.dirname, ".dev-"));
  team = join(folder, "team.ts");
  compiled = mkdtempSync(join(tmpdir(), "triad-compiled-"));
  writeFileSync(join(folder, ".env"), "COMMA=,\nTRIAD_API_TOKEN=not-for-a-trial\n");
  write("Hello");
});
afterAll(async () => {
  for (const child of running) if (child.kill("SIGKILL")) await once(child, "exit");
  for (const path of [folder, compiled]) rmSync(path, { recursive: true, force: true });
});

/**
 * The greeting has its own file in another folder, because the team must be reloaded for that too.
 * The comma after it comes from `.env`.
 */
function write(greeting: string): void {
  mkdirSync(join(folder, "words"), { recursive: true });
  writeFileSync(join(folder, "words", "greeting.ts"), `export const greeting = "${greeting}";\n`);
  if (existsSync(team)) return;
  const agent = `{ name: "hello", prompt: { template: "x", version: 1 }, step: (turn) => (turn.log.info("greeting " + turn.input), turn.finish({ output: greeting + process.env.COMMA + " " + turn.input })) }`;
  const walk = `async (turn) => (await new Promise((go) => setTimeout(go, 20)), turn.step < ${HOPS} ? turn.handoff({ to: "walker", facts: { steps: turn.step } }) : turn.finish({ output: "after " + turn.facts.steps }))`;
  const walker = `{ name: "walker", prompt: { template: "x", version: 1 }, capabilities: { walking: 1 }, step: ${walk} }`;
  writeFileSync(
    team,
    `import { defineTeam } from "@triad/agent-worker";\nimport { greeting } from "./words/greeting.ts";\nexport default defineTeam({ name: "t", agents: [${agent}, ${walker}] });\n`,
  );
}

async function dev(...flags: readonly string[]): Promise<{
  readonly url: string;
  readonly text: () => string;
  readonly end: (signal: NodeJS.Signals) => Promise<number | null>;
}> {
  const child = spawn(
    process.execPath,
    [ENTRY, "dev", "--http", String(port), "--data-dir", join(folder, "data"), ...flags],
    {
      cwd: folder,
      env: cleanEnvironment({ NODE_COMPILE_CACHE: compiled }),
      stdio: ["ignore", "pipe", "pipe"],
    },
  );
  running.add(child);
  let text = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (piece) => (text += String(piece)));
  const ended = new Promise<number | null>((resolve) => child.once("exit", resolve));
  const url = await eventually("it is ready", () => {
    if (child.exitCode !== null) throw new Error(text);
    return /ready\s+(http:\S+)/.exec(text)?.[1];
  });
  const end = (signal: NodeJS.Signals): Promise<number | null> => {
    child.kill(signal);
    return ended;
  };
  const readText = (): string => {
    if (child.signalCode !== null) throw new Error(`it has ended by ${child.signalCode}: ${text}`);
    return text;
  };
  return { url, text: readText, end };
}

async function ask(
  url: string,
  input: string,
): Promise<{ readonly task: string; readonly output?: string }> {
  const headers = { "content-type": "application/json" };
  const { task } = (await (
    await fetch(`${url}/v1/tasks`, { method: "POST", headers, body: JSON.stringify({ input }) })
  ).json()) as {
    task: string;
  };
  return (await (await fetch(`${url}/v1/tasks/${task}?wait=20s`)).json()) as {
    task: string;
    output?: string;
  };
}

it("triad dev answers tasks, reloads a saved team, and keeps its data when it is killed", async () => {
  const first = await dev();
  const hello = await ask(first.url, "Ada");
  expect(hello.output).toBe("Hello, Ada");
  write("Good day");
  await eventually("the team is loaded again", () => first.text().includes("reloaded"));
  expect((await ask(first.url, "Bob")).output).toBe("Good day, Bob");
  // The dashboard links to the logs of both, which are one file here.
  for (const id of ["c1", "w1"]) {
    const { lines } = (await (await fetch(`${first.url}/v1/logs/${id}`)).json()) as {
      lines: readonly string[];
    };
    const messages = lines.map((line) => (JSON.parse(line) as { msg: string }).msg);
    expect(messages).toEqual(expect.arrayContaining(["greeting Ada", "greeting Bob"]));
  }
  expect((await fetch(`${first.url}/v1/logs/w2`)).status).toBe(404);
  expect(await (await fetch(`${first.url}/v1/cluster`)).text()).not.toContain("crashedAt");
  await first.end("SIGKILL");
  const second = await dev();
  expect(await (await fetch(`${second.url}/v1/tasks/${hello.task}`)).json()).toMatchObject({
    status: "completed",
    output: "Hello, Ada",
  });
  expect(await second.end("SIGINT")).toBe(0);
  const { coordinators } = JSON.parse(
    readFileSync(join(folder, "data", "cluster.json"), "utf8"),
  ) as { coordinators: readonly object[] };
  expect(coordinators).toHaveLength(1);
});

it("triad dev shows an agent's question and the command to answer it", () => {
  const waiting = {
    n: 1,
    name: "ask",
    step: 1,
    member: 0,
    agent: "clerk",
    question: "Refund it?",
    choices: ["yes", "no"],
  };
  const view = {
    task: "t-1",
    conversation: "c",
    facts: {},
    steps: [],
    openedAt: "",
    status: "waiting",
    waitingFor: [waiting],
  } as const;
  expect(taskLines(view).split("\n").slice(1)).toEqual([
    "      clerk asks: Refund it?",
    "        the answer must be: yes or no",
    "        answer with: triad tasks answer t-1 yes --effect 1",
  ]);
});

it("triad dev loses no accepted task and repeats no committed step when it is killed twice", async () => {
  let running = await dev();
  const submit = async (): Promise<string> => {
    const body = JSON.stringify({ input: "x", requires: { walking: 1 } });
    const answer = await fetch(`${running.url}/v1/tasks`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
    return ((await answer.json()) as { task: string }).task;
  };
  const view = async (task: string): Promise<TaskView> =>
    (await (await fetch(`${running.url}/v1/tasks/${task}`)).json()) as TaskView;
  const tasks = await Promise.all(Array.from({ length: WALKERS }, submit));
  const seen: number[] = [];
  for (let kills = 0; kills < 2; kills++) {
    const before = seen.at(-1) ?? 0;
    const steps = await eventually("the first task has gone on", async () => {
      const { length } = (await view(tasks[0] ?? "")).steps;
      return length >= Math.min(before + 3, HOPS) ? length : undefined;
    });
    await running.end("SIGKILL");
    running = await dev();
    seen.push((await view(tasks[0] ?? "")).steps.length);
    expect(seen.at(-1)).toBeGreaterThanOrEqual(steps);
  }
  // At least the first time, the process was killed in the middle of the tasks.
  expect(seen[0]).toBeLessThan(HOPS);
  for (const task of tasks) {
    const ended = (await (
      await fetch(`${running.url}/v1/tasks/${task}?wait=20s`)
    ).json()) as TaskView;
    expect([ended.status, ended.output, ended.steps.length]).toEqual([
      "completed",
      `after ${HOPS - 1}`,
      HOPS,
    ]);
  }
  expect(await running.end("SIGINT")).toBe(0);
});

it("triad dev reloads .env, shows a load error, and stops at a breakpoint", async () => {
  write("Hello");
  const { url, text, end } = await dev("--inspect=0", "--drain", "1s");
  writeFileSync(join(folder, ".env"), "COMMA=;\n");
  await eventually("the variables are read again", () => text().includes(".env changed"));
  expect((await ask(url, "Ada")).output).toBe("Hello; Ada");

  const source = readFileSync(team, "utf8");
  writeFileSync(team, 'throw new Error("a typo");');
  await eventually("the load fails", () => text().includes("no agent runs"));
  const options = {
    cwd: folder,
    env: cleanEnvironment() as Record<string, string>,
    timeoutMs: 60_000,
  };
  const { stdout } = await runCli(["status", "--url", url], options);
  expect(stdout).toMatch(/The team does not load\n.*a typo/);
  expect(stdout).not.toMatch(/Start workers|More workers/);
  const messages = [{ id: "m", role: "user", parts: [{ type: "text", text: "Bo" }] }];
  const chat = await fetch(`${url}/v1/chat`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ id: "chat", messages }),
  });
  expect([chat.status, await chat.text()]).toEqual([
    409,
    expect.stringMatching(/The team does not load.*a typo/),
  ]);
  const waiting = ask(url, "Cy");
  await expect.poll(text).toMatch(/Cy\n +the task waits until the team loads.*a typo/);
  writeFileSync(
    team,
    source.replace("output: greeting", "output: (() => { debugger; return greeting; })()"),
  );
  await eventually("the team loads", () => text().includes("team.ts changed"));
  expect((await waiting).output).toBe("Hello; Cy");

  const socket = new WebSocket(/ws:\/\/127\.0\.0\.1\S+/.exec(text())?.[0] ?? "");
  const send = (method: string, params: object): void =>
    socket.send(JSON.stringify({ id: 1, method, params }));
  let heard = "";
  let resumes = true;
  socket.onopen = () => send("NodeWorker.enable", { waitForDebuggerOnStart: true });
  socket.onmessage = ({ data }) => {
    const { method, params: { sessionId, message = "" } = {} } = JSON.parse(data);
    const tell = (order: string): void =>
      send("NodeWorker.sendMessageToWorker", {
        sessionId,
        message: JSON.stringify({ id: 1, method: order }),
      });
    if (message.includes('"reason":"Break on start"')) return tell("Debugger.resume");
    heard += message.slice(0, 40);
    if (method === "NodeWorker.attachedToWorker")
      ["Debugger.enable", "Runtime.runIfWaitingForDebugger"].forEach(tell);
    if (resumes && message.startsWith('{"method":"Debugger.paused"')) tell("Debugger.resume");
  };
  await eventually("the debugger is attached", () => heard.includes("debuggerId"));
  expect((await ask(url, "Bob")).output).toBe("Hello; Bob");
  expect(heard).toContain("Debugger.paused");

  // A step that stays at its breakpoint holds up neither a reload nor Ctrl-C.
  resumes = false;
  heard = "";
  const paused = Promise.allSettled([ask(url, "Di")]);
  await expect.poll(() => heard).toContain("Debugger.paused");
  heard = "";
  write("Hello");
  await expect.poll(text).toContain("greeting.ts changed");
  await expect.poll(() => heard).toContain("Debugger.paused");
  expect(await end("SIGINT")).toBe(0);
  await paused;
});

it("triad dev takes a key that is saved while it starts", async () => {
  const save = `if (process.env.COMMA !== "!") process.getBuiltinModule("fs").writeFileSync(".env", "COMMA=!");`;
  writeFileSync(team, `${save}\n${readFileSync(team, "utf8")}`);
  const { url, text, end } = await dev("--inspect", "0");
  await expect.poll(text).toContain("ws://127.0.0.1");
  await expect.poll(text).toContain(".env changed");
  expect((await ask(url, "Ada")).output).toBe("Hello! Ada");
  expect(await end("SIGINT")).toBe(0);
});

it("triad dev does not reload for an import that the team generates", async () => {
  const generate = `process.getBuiltinModule("fs").writeFileSync("made.ts", "export const at = " + Date.now());`;
  writeFileSync(team, `${generate}\nawait import("./made.ts");\n${readFileSync(team, "utf8")}`);
  const { url, text, end } = await dev();
  const listReloads = (): readonly string[] => text().match(/reloaded .*/g) ?? [];

  for (const [i, greeting] of ["Hi", "Hey"].entries()) {
    write(greeting);
    await expect.poll(() => listReloads().length).toBeGreaterThan(i);
    expect((await ask(url, "Ada")).output).toContain(greeting);
  }
  expect(await end("SIGINT")).toBe(0);
  expect(listReloads().join("\n")).not.toContain("made.ts");
});
