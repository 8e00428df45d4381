/**
 * Runs the agents of examples/other-frameworks with and without Triad, disturbs them, and compares
 * what happened with docs/steps/bring-your-agents.md.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type SubmitRequest, TriadClient } from "@triad/client";
import { freePorts, TestCluster } from "@triad/testkit";
import { simulatedModel } from "../../examples/other-frameworks/simulated-model.ts";
import type { Checks } from "./checks.ts";
import { withExample } from "./installed-example.ts";
import type { Part } from "./part.ts";

const FRAMEWORKS = ["openai-agents", "mastra", "langgraph"];
const NO_TELEMETRY = {
  MASTRA_TELEMETRY_DISABLED: "1",
  OPENAI_AGENTS_DISABLE_TRACING: "1",
  LANGSMITH_TRACING: "false",
  LANGCHAIN_TRACING_V2: "false",
};
const RUN_MS = 120_000;

interface Trouble {
  /** As in the page's table. */
  readonly name: string;
  /** The process is killed while the model reads this many results of tools. */
  readonly killAt?: number;
  readonly deploys?: true;
  readonly refuses?: true;
}
const TROUBLES: readonly Trouble[] = [
  { name: "nothing" },
  { name: "the person refuses", refuses: true },
  { name: "`kill -9` after the fee", killAt: 1 },
  { name: "`kill -9` after the approved change", killAt: 2 },
  { name: "a new prompt is deployed while the approval waits", deploys: true },
];

export const frameworks: Part = {
  name: "frameworks",
  does: "only if named: installs the OpenAI Agents SDK, Mastra and LangGraph.js, and kills and deploys their agents; takes some minutes",
  onRequest: true,
  run: (root) =>
    withExample(root, "other-frameworks", (folder, checks) => compare(root, folder, checks)),
};

/** One request of a customer, with one trouble. */
class Trial {
  readonly trouble: Trouble;
  readonly #folder: string;
  kill: () => unknown = () => undefined;
  #isDisturbed = false;
  #modelCalls = 0;
  #questions = 0;

  constructor(trouble: Trouble, folder: string) {
    this.trouble = trouble;
    this.#folder = folder;
    writeFileSync(join(folder, "airline.log"), "");
  }

  async modelIsAsked(results: number): Promise<void> {
    this.#modelCalls++;
    if (this.#disturbs(results === this.trouble.killAt)) await this.kill();
  }

  /** Returns the person's answer. */
  async personIsAsked(deploy: () => unknown): Promise<string> {
    this.#questions++;
    if (this.#disturbs(this.trouble.deploys === true)) {
      const file = join(this.#folder, "airline.ts");
      writeFileSync(
        file,
        readFileSync(file, "utf8").replace("You change seats.", "You change seats. Be brief."),
      );
      await deploy();
    }
    return this.trouble.refuses === true ? "no" : "yes";
  }

  /** Fees, questions, changes and model calls. */
  counts(output: string): string {
    assert.match(
      output,
      this.trouble.refuses === true
        ? /not allow|not approved/
        : /Result: .*changed the seat to 12A/,
    );
    const deeds = (word: string): number =>
      readFileSync(join(this.#folder, "airline.log"), "utf8").split(word).length - 1;
    return [deeds("charged"), this.#questions, deeds("changed"), this.#modelCalls].join(", ");
  }

  #disturbs(isDue: boolean): boolean {
    const isFirst = isDue && !this.#isDisturbed;
    this.#isDisturbed ||= isDue;
    return isFirst;
  }
}

async function compare(root: string, folder: string, checks: Checks): Promise<void> {
  const page = readFileSync(join(root, "docs/steps/bring-your-agents.md"), "utf8");
  const port = await freePorts(1);
  let trial: Trial | undefined;
  let latest = "";
  await using _model = simulatedModel((results, messages) => {
    latest = JSON.stringify(messages);
    return trial?.modelIsAsked(results);
  }).listen(port, "127.0.0.1");
  const env = {
    ...NO_TELEMETRY,
    MODEL_URL: `http://127.0.0.1:${port}/v1`,
    AIRLINE_LOG: join(folder, "airline.log"),
  };
  for (const name of FRAMEWORKS) {
    const team = join(folder, name, "team.ts");
    await using cluster = await TestCluster.start({
      team,
      coordinators: 1,
      workers: 1,
      threads: 1,
      env,
    });
    for (const trouble of TROUBLES) {
      await checks.check(`${name}: ${trouble.name}`, async () => {
        trial = new Trial(trouble, folder);
        const without = await alone(join(folder, name, "alone.ts"), env, trial);
        trial = new Trial(trouble, folder);
        const within = await inTriad(cluster, team, trial);
        const row = `| ${trouble.name} | ${without} | ${within} |`;
        assert(
          trouble.refuses === true
            ? within === without && within.startsWith("1, 1, 0")
            : page.includes(row),
          `seen: ${row}`,
        );
      });
    }
    await checks.check(
      `${name}: the model gets the earlier message, and its thoughts back`,
      async () => {
        for (const input of ["I am Ada.", "Once more, please."]) {
          trial = new Trial({ name: "nothing" }, folder);
          await inTriad(cluster, team, trial, { input, conversation: "ada" });
        }
        assert.match(
          latest,
          /"user".*I am Ada.*"assistant".*Result: .*Once more, please.*"reasoning_content":"I need charge_fee.*I need change_seat/,
        );
      },
    );
  }
}

/** If the program is killed, the request is sent to a new one. */
async function alone(program: string, env: NodeJS.ProcessEnv, trial: Trial): Promise<string> {
  using child = spawn(process.execPath, [program], {
    env: { ...process.env, ...env },
    stdio: ["pipe", "pipe", "inherit"],
    timeout: RUN_MS,
  });
  const ended = once(child, "exit");
  trial.kill = () => child.kill("SIGKILL");
  let output = "";
  for await (const piece of child.stdout) {
    output += piece;
    const answer = String(piece).endsWith("? ") ? await trial.personIsAsked(trial.kill) : undefined;
    if (answer !== undefined && !child.killed) child.stdin.end(`${answer}\n`);
  }
  const [, signal] = await ended;
  return signal === "SIGKILL" ? alone(program, env, trial) : trial.counts(output);
}

async function inTriad(
  cluster: TestCluster,
  team: string,
  trial: Trial,
  order: SubmitRequest = { input: "Seat 12A, please" },
): Promise<string> {
  const client = await TriadClient.connect({ urls: cluster.info.http });
  const deploy = async (): Promise<void> => {
    const { code, stderr } = await cluster.cli(
      ["deploy", team, "--data-dir", cluster.info.dataDir],
      RUN_MS,
    );
    assert.equal(code, 0, stderr);
  };
  trial.kill = () => cluster.killWorker();
  const task = await client.submit(order);
  for await (const part of task.parts({ signal: AbortSignal.timeout(RUN_MS) }))
    if (part.type === "question")
      await client.answer(part.task, await trial.personIsAsked(deploy), part);
  return trial.counts((await task.result()).output);
}
