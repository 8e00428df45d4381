/**
 * The workspace, with scripted models. The simulated shell and the sandbox start real processes.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, test } from "vitest";
import { z } from "zod";
import {
  defineAgent,
  defineTeam,
  defineTool,
  type Sandbox,
  type Turn,
  type WorkspaceConfig,
} from "../../src/index.ts";
import {
  replayTask,
  type ScriptedAnswer,
  type TestConversation,
  testConversation,
} from "../../src/testing.ts";
import { xlsx } from "../support/documents.ts";
import { EXACT, recorded } from "../support/replays.ts";

const folder = mkdtempSync(join(tmpdir(), "triad skills "));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function skillsWith(name: string, head: string): string {
  mkdirSync(join(folder, name, "greet"), { recursive: true });
  writeFileSync(join(folder, name, "greet", "SKILL.md"), `${head}\r\nRun hello.sh.`);
  writeFileSync(join(folder, name, "greet", "hello.sh"), '#!/bin/sh\necho "Hello, $1"');
  return join(folder, name);
}
const skills = skillsWith(
  "good",
  "\ufeff---\r\nname: greet\r\ndescription: >\r\n  Greets\r\n  people.\r\n---",
);

/** It runs the test's own commands on this machine. */
const ran: string[] = [];
const sandbox: Sandbox = {
  async executeCommand(command) {
    ran.push(command);
    const { stdout, stderr, status } = spawnSync("sh", ["-c", command], { encoding: "utf8" });
    return { stdout, stderr, exitCode: status ?? 1 };
  },
  readFile: async (path) => readFileSync(path, "utf8"),
  async writeFiles(files) {
    for (const { path, content } of files) writeFileSync(path, content);
  },
};

const bash = (command: string) => ({ name: "bash", input: { command } });
const write = (name: string, content: string) => ({ name: "write_file", input: { name, content } });
const pay = defineTool({
  description: "Pays.",
  inputSchema: z.object({}),
  needsApproval: true,
  execute: () => "paid",
});

function analyst(
  workspace: WorkspaceConfig,
  model: readonly ScriptedAnswer[],
  tools = {},
): TestConversation {
  const agent = defineAgent({
    name: "analyst",
    instructions: "Analyse.",
    workspace,
    tools: { pay, ...tools },
  });
  // The folder of the skills is relative to the file that calls `defineTeam`.
  return testConversation(defineTeam({ name: "t", model: "openai:any", agents: [agent] }), {
    model,
  });
}

/** Each message is the name of one of these steps. `show` answers with all files. */
function byHand(
  steps: Readonly<Record<string, (turn: Turn) => Promise<unknown>>>,
  workspace: WorkspaceConfig = {},
): TestConversation {
  const show = async ({ workspace: own }: Turn) =>
    Object.fromEntries(
      await Promise.all(
        (await own.list()).map(async ({ path }) => [path, String(await own.read(path))]),
      ),
    );
  const step = async (turn: Turn) =>
    turn.finish({ output: JSON.stringify((await (steps[turn.input] ?? show)(turn)) ?? null) });
  return testConversation(
    defineTeam({
      name: "t",
      agents: [defineAgent({ name: "clerk", workspace, step, retry: { backoffMs: 0 } })],
    }),
  );
}

async function outputOf(
  chat: TestConversation,
  ...message: Parameters<TestConversation["say"]>
): Promise<unknown> {
  const { output, error } = await chat.say(...message);
  expect(error).toBeUndefined();
  return JSON.parse(output);
}

describe.each([
  ["the simulated shell", true],
  ["a sandbox", sandbox],
] as const)("with %s", (_name, commands) => {
  test("the commands of a round run in order, and once although an approval replays the round", async () => {
    const calls = [
      write("log", "a\n"),
      bash("echo b >> log"),
      { name: "pay", input: {} },
      bash("echo c >> log"),
    ];
    const chat = analyst({ commands, skills }, [
      { calls },
      "Done.",
      { calls: [bash("cat log; skills/greet/hello.sh $(cat name.txt)")] },
      "Done.",
    ]);
    await chat.say("Begin.");
    expect(await chat.answer("yes")).toMatchObject({ output: "Done." });
    const { toolCalls } = await chat.say("Go on.", { files: { "name.txt": "Müller" } });
    expect(toolCalls).toMatchObject([
      { result: { exitCode: 0, stdout: "a\nb\nc\nHello, Müller\n" } },
    ]);
    expect(chat.toolCalls.filter(({ name }) => name === "bash").length).toBe(3);
  });

  test("it keeps empty files, folders, modes and any bytes, and says what it does not keep", async () => {
    const first =
      "mkdir -p a/b; touch \"it's empty\"; echo /wD+ | base64 -d > raw; echo 'echo ran' > go; chmod +x go; mv sent.txt a/; ln -s go link; echo x > skills/greet/hello.sh; exit 3";
    const second =
      "ls a; base64 < raw; ./go; cat a/sent.txt it*; sh skills/greet/hello.sh again; rm -r a";
    const chat = analyst({ commands, skills }, [
      { calls: [bash(first)] },
      { calls: [bash(second)] },
      "Done.",
    ]);
    const { toolCalls } = await chat.say("Begin.", { files: { "sent.txt": "sent\n" } });
    const notKept = expect.stringContaining('["link","skills/greet/hello.sh"]');
    expect(toolCalls.map(({ result }) => result)).toMatchObject([
      {
        exitCode: 3,
        changed: ["a/sent.txt", "go", "it's empty", "raw"],
        removed: ["sent.txt"],
        notKept,
      },
      {
        exitCode: 0,
        stdout: "b\nsent.txt\n/wD+\nran\nsent\nHello, again\n",
        removed: ["a/sent.txt"],
      },
    ]);
  });
});

test("a sandbox keeps nothing after a command", async () => {
  const chat = byHand(
    { run: (turn) => turn.workspace.run("echo secret > a; pwd") },
    { commands: () => sandbox },
  );
  const { stdout } = (await outputOf(chat, "run")) as { stdout: string };
  expect([stdout.includes("/triad-"), existsSync(stdout.trim())]).toEqual([true, false]);
});

test("the simulated shell has neither the network, nor the worker's environment, nor its disk", async () => {
  const command = `env | grep -c VITEST; command -v curl wget; cat '${import.meta.filename}'`;
  const chat = byHand({ run: (turn) => turn.workspace.run(command) }, { commands: true });
  expect(await outputOf(chat, "run")).toMatchObject({
    stdout: "0\n",
    stderr: expect.stringContaining("No such file"),
  });
});

test("the simulated shell reads a spreadsheet, and has Python and SQLite", async () => {
  const command = `to-text a.xlsx Two > a.csv && python3 -c "print(open('a.csv').read().upper(), end='')" && sqlite3 a.db 'create table t(a); select 6 * 7'`;
  const chat = byHand({ run: (turn) => turn.workspace.run(command) }, { commands: true });
  const files = { "a.xlsx": xlsx({ One: [["no"]], Two: [["Müller", 1]] }) };
  expect(await outputOf(chat, "run", { files })).toMatchObject({
    stdout: "MÜLLER,1\n42\n",
    changed: ["a.csv", "a.db"],
  });
});

test("a model is told of the skills, reads one, and attaches a file", async () => {
  const read = (name: string) => ({ name: "read_file", input: { name } });
  const calls = [
    read("skills/greet/SKILL.md"),
    write("/workspace/out/report.md", "# Report"),
    read("."),
    read("out/report.md"),
  ];
  const wrong = [
    write("skills/greet/SKILL.md", ""),
    write("../up", "x"),
    write("out", "x"),
    read("missing"),
  ];
  const chat = analyst({ skills }, [
    { calls: [...calls, ...wrong, { name: "attach", input: { name: "out/report.md" } }] },
    "Done.",
  ]);
  const { files, toolCalls } = await chat.say("Greet.");
  expect(chat.modelRequests[0]?.system).toContain(
    "- greet (skills/greet/SKILL.md): Greets people.",
  );
  expect(chat.modelRequests[0]?.tools?.map(({ name }) => name)).toEqual([
    "read_file",
    "write_file",
    "attach",
    "pay",
  ]);
  expect(toolCalls.slice(0, 4).map(({ result }) => result)).toMatchObject([
    ...[{ text: expect.stringContaining("Run hello.sh.") }, "Wrote /workspace/out/report.md."],
    ...[[{ path: "out/report.md", bytes: 8 }], { text: "# Report" }],
  ]);
  expect(JSON.stringify(chat.modelRequests[1]?.messages)).toMatch(
    /is read-only.*stays in the workspace.*out is a folder.*has no file missing/,
  );
  expect(files).toMatchObject([{ name: "report.md", bytes: 8 }]);
});

test("an author's tool of the same name wins, and what it writes survives a replay", async () => {
  const own = defineTool({
    description: "Notes.",
    inputSchema: z.object({}),
    execute: (_input, { turn }) => turn.workspace.write("own", "mine"),
  });
  const calls = [
    { name: "write_file", input: {} },
    { name: "pay", input: {} },
  ];
  const chat = analyst(
    {},
    [{ calls }, { calls: [{ name: "read_file", input: { name: "own" } }] }, "Done."],
    { write_file: own },
  );
  await chat.say("Begin.");
  await chat.answer("yes");
  expect(chat.toolCalls).toMatchObject([
    { name: "write_file" },
    { name: "pay" },
    { result: { text: "mine" } },
  ]);
});

test("a replay of a task answers its commands from the recording", async () => {
  const agents = [
    defineAgent({
      name: "analyst",
      instructions: "Analyse.",
      workspace: { commands: sandbox, skills },
    }),
  ];
  const team = defineTeam({ name: "t", model: "openai:any", agents });
  const chat = testConversation(team, {
    model: [{ calls: [write("a", "1"), bash("cp a b")] }, { calls: [bash("cat b")] }, "Done."],
  });
  await chat.say("Begin.");
  ran.length = 0;
  expect([await replayTask(team, await recorded(chat)), ran]).toMatchObject([EXACT, []]);
});

test("the members of an ensemble that agree all keep their files", async () => {
  const step = async (turn: Turn) => {
    if (turn.input === "write") await turn.workspace.write(turn.agent, "mine");
    return turn.finish({
      output:
        turn.input === "write"
          ? "Done."
          : (await turn.workspace.list()).map(({ path }) => path).join(),
    });
  };
  const agents = ["a", "b"].map((name) =>
    defineAgent({ name, capabilities: { writing: 0.9 }, step }),
  );
  const chat = testConversation(defineTeam({ name: "t", agents }));
  await chat.say("write", {
    requires: { writing: 1 },
    strategy: { kind: "ensemble", agents: 2, aggregate: "majority" },
  });
  expect(await chat.say("list", { to: "a" })).toMatchObject({ output: "a,b" });
});

test("a user's file enters once, and replaces no other for good", async () => {
  const chat = byHand({
    edit: ({ workspace }) =>
      Promise.all([workspace.write("a.txt", "edited"), workspace.remove("b.txt")]),
  });
  await chat.say("edit", { files: { "a.txt": "first", "b.txt": "other" } });
  expect(await outputOf(chat, "show")).toEqual({ "a.txt": "edited" });
  const files = { "a.txt": "second", "b.txt": "other" };
  expect(await outputOf(chat, "show", { files })).toEqual({ "a.1.txt": "edited", ...files });
  for (let n = 0; n < 40; n++) await chat.say("show");
  expect(await outputOf(chat, "show")).toEqual({ "a.1.txt": "edited", ...files });
  chat.beginAnother();
  expect(await outputOf(chat, "show")).toEqual({});
});

test("a task that waits loses nothing of what another one writes meanwhile", async () => {
  const chat = byHand({
    begin: ({ workspace }) =>
      Promise.all(["kept", "removed"].map((name) => workspace.write(name, "0"))),
    async slow(turn) {
      const before = String(await turn.workspace.read("kept"));
      await turn.workspace.write("kept", `${before}1`);
      await turn.ask("Go on?");
      await turn.workspace.write("slow", before);
    },
    quick: ({ workspace }) =>
      Promise.all([workspace.write("quick", "q"), workspace.remove("removed")]),
  });
  await chat.say("begin");
  const asked = await chat.say("slow");
  expect(await chat.say("quick")).toMatchObject({ status: "completed" });
  await chat.answer("yes", asked);
  expect(await outputOf(chat, "show")).toEqual({ kept: "01", quick: "q", slow: "0" });
  await chat.say("begin");
  expect(Object.keys(chat.facts).length).toBe(1);
});

test("a later attempt runs no recorded command again, and its own content counts", async () => {
  const retried = async ({ workspace, attempt }: Turn) => {
    await workspace.write("log", "a\n");
    await workspace.run("echo b >> log");
    await workspace.write("attempt", String(attempt));
    if (attempt === 1) throw new Error("once");
  };
  const chat = byHand({ retried }, { commands: sandbox });
  ran.length = 0;
  await chat.say("retried");
  expect(await outputOf(chat, "show")).toEqual({ attempt: "2", log: "a\nb\n" });
  expect(ran.filter((command) => command.includes("echo b")).length).toBe(1);
});

test("a called agent gets a copy of the workspace", async () => {
  const chat = byHand({
    async outer(turn) {
      await turn.workspace.write("given", "hello");
      return JSON.parse((await turn.call("clerk", { input: "inner" })).output);
    },
    async inner({ workspace }) {
      await workspace.write("inner", "own");
      return String(await workspace.read("given"));
    },
  });
  expect([await outputOf(chat, "outer"), await outputOf(chat, "show")]).toEqual([
    "hello",
    { given: "hello" },
  ]);
});

test("an undo takes back what its effect has written", async () => {
  const book = async (turn: Turn) => {
    await turn.effect("book", null, () => turn.workspace.write("ticket", "booked"), {
      undo: () => undefined,
    });
    await turn.ask("Keep it?");
  };
  const chat = byHand({ book, begin: (turn) => turn.workspace.write("ticket", "none") });
  await chat.say("begin");
  await chat.say("book");
  await chat.cancel();
  expect(await outputOf(chat, "show")).toEqual({ ticket: "none" });
});

test("above its limits, a workspace refuses the change and stays as it was", async () => {
  const many = "echo changed > a; touch $(seq 10000)";
  const large = ({ workspace }: Turn) =>
    workspace
      .write("large", new Uint8Array(100 * 2 ** 20))
      .catch((error: unknown) => (error as { code: string }).code);
  const chat = byHand(
    {
      begin: (turn) => turn.workspace.write("a", "kept"),
      many: (turn) => turn.workspace.run(many),
      large,
    },
    { commands: true },
  );
  await chat.say("begin");
  expect(await outputOf(chat, "many")).toMatchObject({
    changed: [],
    notKept: expect.stringContaining("100 MiB, and 10000 files"),
  });
  expect([await outputOf(chat, "large"), await outputOf(chat, "show")]).toEqual([
    "TRIAD_WORKSPACE_FULL",
    { a: "kept" },
  ]);
});

test.each<[unknown, RegExp]>([
  [true, /workspace: must be an object/],
  [{ commands: {} }, /commands: must be true, a sandbox/],
  [{ skills: "./nowhere" }, /there is no folder .*integration.nowhere/],
  [
    { skills: pathToFileURL(skillsWith("bad", "---\nname: greet\n---")) },
    /skills.greet.SKILL.md must begin with .*\(description/,
  ],
])("a team with the workspace %j is refused", (workspace, problem) => {
  expect(() => analyst(workspace as WorkspaceConfig, [])).toThrow(problem);
});

test("the skills are a part of the team's version, and a saved version has them as they were", () => {
  const load = (description: string, input = ""): { version: string; description: string } => {
    const args = [
      join(import.meta.dirname, "../fixtures/skilled-team.ts"),
      skillsWith("kept", `---\nname: a\ndescription: ${description}\n---`),
    ];
    return JSON.parse(execFileSync(process.execPath, args, { input, encoding: "utf8" }));
  };
  const first = load("First.");
  expect(load("Second.").version).not.toBe(first.version);
  expect(load("Second.", JSON.stringify(first))).toMatchObject({
    version: first.version,
    description: "First.",
  });
});
