/**
 * Tests agents that ask a model, in an installed project. The first model is simulated behind the
 * OpenAI interface, which counts its calls. The second is a small real model on this machine's
 * processor, installed with the commands in the project's README. If the hub does not have its
 * file, the file is converted from the model's published weights. If that fails too, the check is
 * skipped with a message.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ModelServer } from "@triad/testkit";
import { assert, type Checks } from "./checks.ts";
import { findProgram } from "./debian-package.ts";
import { checkCluster } from "./outside-cluster.ts";
import type { OutsideProject, Ran } from "./outside-project.ts";

const SAID = ["It is ", "noon, ", "says the stand-in."] as const;

/** A team with one agent that asks a model, as a user would write it. */
const talkTeam = (model: string): string => `import { defineAgent, defineTeam } from "triad";

export default defineTeam({
  name: "talk",
  agents: [
    defineAgent({
      name: "talker",
      prompt: { template: "Answer in one sentence. {{input:text:required}}", version: 1 },
      capabilities: { talk: 0.9 },
      model: ${JSON.stringify(model)},
      price: { inputUsdPerMillion: 1_000_000, outputUsdPerMillion: 1_000_000 },
      async step(turn) {
        const { text } = await turn.generate({ stream: true });
        return turn.finish({ output: text });
      },
    }),
  ],
});
`;

/** Checks an agent whose model is set in one line: streaming, token counts and cost. */
export async function checkModel(
  outside: OutsideProject,
  project: string,
  checks: Checks,
): Promise<void> {
  await using model = await ModelServer.start(SAID);
  writeFileSync(join(project, "talk.ts"), talkTeam(`openai-compatible:${model.url}#stand-in`));
  const triad = (...args: readonly string[]): Promise<Ran> =>
    outside.run(join(project, "node_modules", ".bin", "triad"), args, project);
  await checkCluster(outside, project, "./talk.ts", checks, async () => {
    await checks.check("an agent whose model is one line: triad submit --stream", async () => {
      const ran = await triad("submit", "what time is it?", "--require", "talk=1", "--stream");
      assert(ran.code === 0 && ran.out.includes(SAID.join("")), "triad submit --stream", ran);
    });
    await checks.check("the step has its tokens and cost", async () => {
      const ran = await triad("submit", "what time is it?", "--require", "talk=1", "--json");
      assert(ran.code === 0, "triad submit", ran);
      const { steps } = JSON.parse(ran.out) as {
        readonly steps: readonly { readonly usage?: object }[];
      };
      // The simulated model reports eleven input tokens and one output token per word, each for one
      // US dollar.
      const words = SAID.join("").split(" ").length;
      const wanted = { tokensIn: 11, tokensOut: words, costUsd: 11 + words };
      assert(
        JSON.stringify(steps[0]?.usage) === JSON.stringify(wanted),
        JSON.stringify(steps[0]?.usage),
        ran,
      );
    });
  });
}

/** The commands under "A model" in the project's README, unchanged. */
function modelCommands(project: string): readonly string[] {
  const readme = readFileSync(join(project, "README.md"), "utf8");
  const [, block = ""] = /```sh\n(npm install --prefix models[^`]*)```/.exec(readme) ?? [];
  return block.trim().split("\n");
}

const SOURCE = "https://huggingface.co/HuggingFaceTB/SmolLM2-135M-Instruct/resolve/main";
const SOURCE_FILES = "config.json,tokenizer.json,tokenizer_config.json,model.safetensors";

/** Creates the file that the README's `curl` would have downloaded. */
const CONVERSION: readonly string[] = [
  `curl -fsSL --create-dirs --output-dir models/source --remote-name-all "${SOURCE}/{${SOURCE_FILES}}"`,
  "pip install --quiet --no-compile --target models/python gguf",
  `PYTHONPATH=models/python python3 "${join(import.meta.dirname, "to-gguf.py")}" models/source models/converted.gguf`,
];

/**
 * Gets a model file for the project while other checks run. Returns the file, or why there is none.
 */
export async function localModel(
  outside: OutsideProject,
  project: string,
): Promise<{ readonly file: string } | { readonly missing: string }> {
  const program = ["curl", "pip", "python3"].find((program) => findProgram(program) === undefined);
  if (program !== undefined) return { missing: `${program} is not installed` };
  const run = (command: string): Promise<Ran> => outside.run("sh", ["-c", command], project);
  for (const command of modelCommands(project)) {
    const ran = await run(command);
    if (ran.code === 0) continue;
    if (!command.startsWith("curl")) return { missing: failed(command, ran) };
    for (const step of CONVERSION) {
      const converted = await run(step);
      if (converted.code !== 0) return { missing: failed(step, converted) };
    }
  }
  const file = readdirSync(join(project, "models")).find((name) => name.endsWith(".gguf"));
  return file === undefined
    ? { missing: "the README's commands did not download a model file" }
    : { file };
}

export async function checkLocalModel(
  outside: OutsideProject,
  project: string,
  model: Awaited<ReturnType<typeof localModel>>,
  checks: Checks,
): Promise<void> {
  if ("missing" in model) {
    process.stdout.write(`skipped: a small real model, ${model.missing}\n`);
    return;
  }
  writeFileSync(join(project, "small.ts"), talkTeam(`local:models/${model.file}`));
  await checkCluster(outside, project, "./small.ts", checks, async () => {
    await checks.check(
      "an agent with a small real model on the processor: triad submit --stream",
      async () => {
        const command = join(project, "node_modules", ".bin", "triad");
        const ran = await outside.run(
          command,
          ["submit", "What is the capital of France?", "--stream"],
          project,
        );
        assert(ran.code === 0 && ran.out.includes("Paris"), "triad submit --stream", ran);
      },
    );
  });
}

const failed = (command: string, { err }: Ran): string =>
  `\`${command}\` failed: ${err.trim().split("\n").at(-1)}`;
