/** Compiles the manual's TypeScript in the project of `triad init`, against the packed package. */
import { copyFileSync, mkdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { assert, type Checks } from "./checks.ts";
import type { OutsideProject, Ran } from "./outside-project.ts";
import { readUserBlocks } from "./page-samples.ts";

/** Each line after the first has one mistyped option. */
const MISTAKES = `import { defineAgent, defineTeam, defineTool } from "triad"; import { z } from "zod";
defineAgent({ name: "a", instruction: "Help." });
defineAgent({ name: "a", step: (turn) => turn.finish(), timeoutMS: 5 });
defineTeam({ name: "t", guardrails: [() => ({ text: "" })], agents: [], modell: "m" });
defineTeam({ name: "t", agents: [{ name: "a", instructions: "Help.", handofs: [] }] });
defineTool({ description: "", inputSchema: z.object({}), execute: () => 1, needApproval: true });
`;
const MISTYPED = ["instruction", "timeoutMS", "modell", "handofs", "needApproval"];
const ERROR_LENGTH_MAX = 400;

function writeFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/** Each page gets a folder. What a sample declares for a whole program must not reach the others. */
function writeSamples(root: string, folder: string): void {
  for (const { page, line, language, text } of readUserBlocks(root)) {
    if (language !== "ts") continue;
    const name = /^\/\/ ([\w./-]+\.ts)\b/.exec(text)?.[1] ?? `line-${line}.ts`;
    const program = /^declare module /m.test(text) ? "declaring" : "plain";
    writeFile(join(folder, program, page, name), text);
  }
}

export async function checkManualSamples(
  root: string,
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<void> {
  const folder = join(project, "samples");
  const compile = (program: string): Promise<Ran> => {
    const config = {
      extends: "../../tsconfig.json",
      compilerOptions: { declaration: true },
      include: ["**/*.ts"],
    };
    writeFile(join(folder, program, "tsconfig.json"), JSON.stringify(config));
    const flags = ["--checkers", "1", "--pretty", "false"];
    return outside.run("npx", ["tsc", "-p", join(folder, program), ...flags], project);
  };
  await checks.check("the manual's samples compile, with declarations", async () => {
    writeSamples(root, folder);
    copyFileSync(
      join(project, "simulated-model.ts"),
      join(folder, "plain/README.md/simulated-model.ts"),
    );
    // One page uses this client, which its reader has installed.
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(
      realpathSync(join(root, "node_modules/openai")),
      join(folder, "node_modules/openai"),
    );
    for (const program of ["plain", "declaring"]) {
      const ran = await compile(program);
      assert(ran.code === 0, "tsc", ran);
    }
  });
  await checks.check("a mistyped option gives a short error that names it", async () => {
    writeFile(join(folder, "mistakes", "team.ts"), MISTAKES);
    const ran = await compile("mistakes");
    const errors = ran.out.split(/^(?=\S)/m);
    for (const [index, name] of MISTYPED.entries()) {
      const error = errors[index] ?? "";
      assert(error.includes(`'${name}'`) && error.length < ERROR_LENGTH_MAX, name, ran);
    }
  });
  rmSync(folder, { recursive: true });
}
