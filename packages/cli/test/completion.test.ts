/**
 * Tests completion in real shells. bash and zsh use their own line editors on a pseudo-terminal.
 * zsh and fish are tested only if they are installed.
 */
import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Argument, Command, Option } from "commander";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { bashScript } from "../src/completion/bash.ts";
import { commandTree, valueOptions } from "../src/completion/command-tree.ts";
import { fishScript } from "../src/completion/fish.ts";
import { zshScript } from "../src/completion/zsh.ts";
import { buildProgram } from "../src/program.ts";

let folder = "";
const tree = commandTree(buildProgram(() => undefined));
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad completion "));
  writeFileSync(join(folder, "team one.ts"), "");
  writeFileSync(join(folder, "tasks.jsonl"), "");
  mkdirSync(join(folder, "data"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const has = (program: string): boolean => spawnSync(program, ["--version"]).error === undefined;

/**
 * Returns the arguments that `triad` would get if the user pressed `key` after each line. The key
 * inserts all possible completions.
 * @param shell the shell's command, without the user's settings
 */
async function completes(
  shell: string,
  key: string,
  setUp: readonly string[],
  lines: readonly string[],
): Promise<string[][]> {
  const child = spawn("script", ["-qec", shell, "/dev/null"], {
    cwd: folder,
    env: { PATH: process.env.PATH, HOME: folder, TERM: "dumb", INPUTRC: "/dev/null" },
    stdio: ["pipe", "pipe", "inherit"],
  });
  let out = "";
  child.stdout.on("data", (chunk: Buffer) => {
    out += chunk.toString("utf8");
  });
  const ended = new Promise((resolve) => child.once("close", resolve));
  const show = `triad() { printf '<<'; printf '%s|' "$@"; printf '>>\\n'; }`;
  child.stdin.write(
    [...setUp, show, ...lines.map((line) => `triad ${line}${key}`), "exit"]
      .map((line) => `${line}\n`)
      .join(""),
  );
  await ended;
  return [...out.matchAll(/<<([^>%]*)\|>>/g)].map(([, words]) => (words ?? "").split("|"));
}

/** In readline, Alt-* inserts all completions. */
function bashCompletes(lines: readonly string[]): Promise<string[][]> {
  writeFileSync(join(folder, "completion.bash"), bashScript(tree));
  return completes(
    "bash --norc -i",
    "\u001b*",
    ["stty -echo", "source ./completion.bash", "rm completion.bash"],
    lines,
  );
}

/** zsh can do the same if a key is bound to it. */
function zshCompletes(lines: readonly string[]): Promise<string[][]> {
  writeFileSync(join(folder, "completion.zsh"), zshScript(tree));
  const setUp = [
    ...["autoload -Uz compinit", "compinit -u -D", "source ./completion.zsh", "rm completion.zsh"],
    ...["zle -C all-matches complete-word _generic", "bindkey '^Xa' all-matches"],
    ...["completer _all_matches _complete", "insert true"].map(
      (style) => `zstyle ':completion:all-matches:*' ${style}`,
    ),
  ];
  return completes("zsh -f -i", "\u0018a", setUp, lines);
}

describe.each([
  ["bash", bashCompletes],
  ["zsh", zshCompletes],
] as const)("the completion in %s", (shell, complete) => {
  it.runIf(has(shell))("completes commands, options, choices, files and folders", async () => {
    const expected: [line: string, words: string[]][] = [
      ["sca", ["scale"]],
      ["scale w", ["scale", "workers"]],
      ["conv", ["conversations"]],
      [
        "--x tasks ",
        [
          "--x",
          "tasks",
          "answer",
          "cancel",
          "free-key",
          "help",
          "list",
          "resolve",
          "retry",
          "show",
          "tree",
        ],
      ],
      ["submit --str", ["submit", "--strategy", "--stream"]],
      ["submit --strategy ens", ["submit", "--strategy", "ensemble"]],
      ["submit --strategy=si", ["submit", "--strategy=single"]],
      [
        "submit --url http://127.0.0.1:1 --aggregate maj",
        ["submit", "--url", "http://127.0.0.1:1", "--aggregate", "majority"],
      ],
      ["run ta", ["run", "tasks.jsonl"]],
      ["run --out tasks.jsonl --conc", ["run", "--out", "tasks.jsonl", "--concurrency"]],
      ["up --team te", ["up", "--team", "team one.ts"]],
      ["up --data-dir d", ["up", "--data-dir", "data"]],
      ["down --da", ["down", "--data-dir"]],
      ["completion b", ["completion", "bash"]],
      ["worker --log-level=de", ["worker", "--log-level=debug"]],
    ];
    expect(await complete(expected.map(([line]) => line))).toEqual(
      expected.map(([, words]) => words),
    );
  });
});

describe.runIf(has("fish"))("the completion in fish", () => {
  it("completes commands, options, choices and files", () => {
    const offered = (line: string): string[] => {
      const asked = spawnSync(
        "fish",
        ["--no-config", "-c", `${fishScript(tree)}\ncomplete -C '${line}'`],
        {
          cwd: folder,
          encoding: "utf8",
        },
      );
      expect([asked.status, asked.stderr]).toEqual([0, ""]);
      return asked.stdout
        .split("\n")
        .flatMap((text) => (text === "" ? [] : [text.split("\t")[0] ?? ""]));
    };
    expect(offered("triad sca")).toEqual(["scale"]);
    expect(offered("triad submit --str")).toEqual(["--strategy", "--stream"]);
    expect(offered("triad submit --strategy ")).toEqual(["ensemble", "single"]);
    expect(offered("triad run ta")).toEqual(["tasks.jsonl"]);
    expect(offered("triad --x scale ")).toEqual(["coordinators", "help", "workers"]);
    expect(offered("triad tasks show ")).toEqual([]);
  });
});

describe("the command tree for completion", () => {
  it("contains every command except hidden ones, with its --help option", () => {
    const paths = tree.map(({ path }) => path.join(" "));
    expect(paths).toEqual(
      expect.arrayContaining(["", "up", "scale workers", "run", "doctor", "top", "completion"]),
    );
    expect(paths.filter((path) => path === "supervise" || path === "check-team")).toEqual([]);
    for (const { options } of tree) expect(options.map(({ long }) => long)).toContain("--help");
  });

  it("has no option that takes a value in one command but not in another", () => {
    const valued = new Set(valueOptions(tree));
    const bare = tree.flatMap(({ options }) =>
      options
        .filter(({ value }) => value === undefined)
        .flatMap(({ long, short }) => [long, short ?? long]),
    );
    expect(bare.filter((flag) => valued.has(flag))).toEqual([]);
  });
});

/** Names and descriptions that would break the quoting if they were not escaped. */
function nastyTree(): ReturnType<typeof commandTree> {
  const program = new Command("triad").description('it\'s "all" `here` $HOME \\ [x]: a; b');
  program
    .command("it")
    .description("don't [stop]: $(now)")
    .addOption(new Option("-c, --choice <one>", "it's `one` of: $these").choices(["a", "b"]))
    .addArgument(new Argument("<file>", "a file's name"));
  return commandTree(program);
}

describe("the completion scripts", () => {
  it.each([
    ["bash", ["-n"], bashScript],
    ["zsh", ["-n"], zshScript],
    ["fish", ["--no-execute"], fishScript],
  ] as const)(
    "for %s have no syntax errors, whatever the descriptions contain",
    (shell, flags, script) => {
      const texts = [script(tree), script(nastyTree())];
      for (const text of texts) expect(text).toContain("triad");
      if (!has(shell)) {
        console.log(`${shell} is not on this machine: its script was made, not parsed`);
        return;
      }
      for (const text of texts) {
        const file = join(folder, `script.${shell}`);
        writeFileSync(file, text);
        const parsed = spawnSync(shell, [...flags, file], { encoding: "utf8" });
        expect([parsed.status, parsed.stderr]).toEqual([0, ""]);
      }
    },
  );
});
