/** Runs a command in the machine's bash and in the simulated shell, on the same files. */
import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runCommand } from "../../src/shell/run-command.ts";

const FILES: Readonly<Record<string, string | Buffer>> = {
  "sales.csv": "id,name,region,sum\n1,Müller,North,12.50\n2,Brown,South,7.25\n3,Zoë,North,100.10\n",
  "notes.md": "# Notes  \n\nGrüße aus Köln: 5 €\na/b\n",
  "open.txt": "a\nb\nc",
  "app.log": "INFO took 12 ms\nWARN  took 340 ms\nERROR failed\n",
  "data.json":
    '{"z":1,"items":[{"name":"Tee","price":2.5},{"name":"Öl, fein","price":4}],"a":null}',
  "windows.csv": "\ufeffname,city\r\nAda,Köln\r\nBob,Bonn\r\n",
  "latin.csv": Buffer.from("name;owes\nMüller;4711\n", "latin1"),
  "wide.txt": Buffer.from("\ufeffa ü\r\n", "utf16le"),
  "raw.bin": Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
  "run.sh": "#!/bin/sh\necho ran\n",
  "src/a.py": "def rate():\n    return 'old'\n",
  "src/b.py": `#!/usr/bin/env python3
from __future__ import annotations
import a, pathlib, sys
print(a.rate(), sys.argv[1:], __name__, len((pathlib.Path(__file__).resolve().parent / "a.py").read_text()))
`,
};

export interface Outcome {
  readonly stdout: string;
  readonly hasFailed: boolean;
  /** By path. Undefined if the command was refused. */
  readonly files: Readonly<Record<string, string>> | undefined;
}

export function readCommands(): readonly { command: string; mark: string | undefined }[] {
  return readFileSync(new URL("commands.txt", import.meta.url), "utf8")
    .split(/\n(?!\|)/)
    .filter((entry) => entry !== "" && !entry.startsWith("#"))
    .map((entry) => ({
      command: entry.replace(/^[?!] /, "").replaceAll("\n|", "\n"),
      mark: /^[?!](?= )/.exec(entry)?.[0],
    }));
}

function listFiles(command: string) {
  const large = command.includes("large.csv") && {
    "large.csv": `7,North,2.5,${"long ".repeat(12)}\n`.repeat(125_000),
  };
  const log = command.includes("ci.log") && { "ci.log": "bash: cargo: command not found\n" };
  return Object.entries({ ...FILES, ...large, ...log }).map(([path, given]) => {
    const content = Buffer.from(given);
    return {
      path,
      content,
      size: content.length,
      sha256: hash("sha256", content),
      isExecutable: content.indexOf("#!") === 0,
    };
  });
}

function describeFile(content: Uint8Array, isExecutable: boolean | undefined): string {
  const text =
    content.length > 2_000 ? hash("sha256", content) : Buffer.from(content).toString("latin1");
  return (isExecutable ? "(executable) " : "") + text;
}

export function runInBash(command: string): Outcome {
  const root = mkdtempSync(join(tmpdir(), "triad-bash-"));
  const cwd = join(root, "workspace");
  try {
    for (const { path, content, isExecutable } of listFiles(command)) {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), content, { mode: isExecutable ? 0o755 : 0o644 });
    }
    const env = { PATH: "/usr/bin:/bin", LANG: "C.UTF-8", PYTHONDONTWRITEBYTECODE: "1" };
    const { stdout, status } = spawnSync(
      "bash",
      ["--norc", "-c", command.replaceAll("/tmp/", `${root}/`)],
      { cwd, env, encoding: "utf8" },
    );
    const files = readdirSync(cwd, { recursive: true, encoding: "utf8" }).map((path) => {
      const stats = statSync(join(cwd, path));
      return [
        path,
        stats.isFile()
          ? describeFile(readFileSync(join(cwd, path)), (stats.mode & 0o100) > 0)
          : "(folder)",
      ];
    });
    return { stdout, hasFailed: status !== 0, files: Object.fromEntries(files) };
  } finally {
    rmSync(root, { recursive: true });
  }
}

export async function runSimulated(
  command: string,
): Promise<Outcome & { stderr: string; reads: number }> {
  const given = listFiles(command);
  const find = (sha256: string): Buffer =>
    given.find((file) => file.sha256 === sha256)?.content as Buffer;
  let reads = 0;
  const order = { command, files: given, bytesMax: 2 ** 27, filesMax: 1_000 };
  const { stdout, stderr, exitCode, files, contents } = await runCommand(order, async (sha256) => {
    reads++;
    return find(sha256);
  });
  const output = { stdout, stderr, reads, hasFailed: exitCode !== 0 };
  if (typeof files !== "object") return { ...output, files: undefined };
  const described = files.map(({ path, sha256, isExecutable }) => [
    path,
    sha256 === undefined
      ? "(folder)"
      : describeFile(contents?.get(sha256) ?? find(sha256), isExecutable),
  ]);
  return { ...output, files: Object.fromEntries(described) };
}
