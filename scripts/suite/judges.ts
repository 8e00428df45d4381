/**
 * Lets programs use a cluster through other projects' clients. They may lie beside the checkout.
 * Each of their requests goes to the next of three coordinators.
 */
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { cpSync, existsSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { freePorts, TestCluster } from "@triad/testkit";
import { assert, Checks } from "./checks.ts";
import { BROWSER, findProgram } from "./debian-package.ts";
import { type Counts, type Part, passOrFail, runCommand, withScratch } from "./part.ts";

const PROTOCOLS = ["openai", "ai-sdk", "mcp", "a2a", "webhooks"];
const TOKEN = "judges";

const judgesFolder = (root: string): string => resolve(root, "..", "shared", "judges");

export const judges: Part = {
  name: "judges",
  does: "only if named: ../shared/judges use three coordinators with the official clients of OpenAI, the AI SDK, MCP, A2A and webhooks",
  onRequest: true,
  leftOut: (root) =>
    existsSync(judgesFolder(root)) ? undefined : "no ../shared/judges beside this checkout",
  run: (root) => withScratch((folder) => judgeAll(root, folder)),
};

const recordedAnswers = (root: string): string => join(judgesFolder(root), "providers", "run.sh");

export const providers: Part = {
  name: "providers",
  does: "only if named: replays the recorded answers of real providers in ../shared/judges/providers, and compares each request with that of the bare AI SDK",
  onRequest: true,
  leftOut: (root) =>
    existsSync(recordedAnswers(root))
      ? undefined
      : "no ../shared/judges/providers beside this checkout",
  run: async (root) =>
    passOrFail("sh", [recordedAnswers(root)], root, { PORT: String(await freePorts(2)) }),
};

async function judgeAll(root: string, folder: string): Promise<Counts> {
  cpSync(judgesFolder(root), folder, { recursive: true });
  const port = await freePorts(2);
  const secret = `whsec_${randomBytes(32).toString("base64")}`;
  const env = {
    TRIAD_API_TOKEN: TOKEN,
    TRIAD_WEBHOOKS: `http://127.0.0.1:${port}/hooks`,
    TRIAD_WEBHOOK_SECRET: secret,
  };
  await using cluster = await TestCluster.start({
    team: join(folder, "team.ts"),
    coordinators: 3,
    workers: 1,
    env,
  });
  const urls = cluster.info.http;
  const checks = new Checks();
  const judge = async (protocol: string, settings: NodeJS.ProcessEnv): Promise<void> => {
    const exitCode = await runCommand(
      process.execPath,
      [join(protocol, "judge.mjs"), urls.join(), TOKEN],
      folder,
      {
        CHROMIUM: findProgram(BROWSER),
        ...settings,
      },
    );
    assert(exitCode === 0, `the judge ended with ${exitCode}`);
  };
  for (const protocol of PROTOCOLS)
    await checks.check(protocol, () =>
      judge(protocol, { WEBHOOK_PORT: String(port), WEBHOOK_SECRET: secret }),
    );
  await checks.check("ai-sdk, through chatHandler", async () => {
    writeFileSync(join(folder, "handler.mjs"), handlerOf(root, urls));
    const args = ["ai-sdk/own-server.mjs", "handler.mjs", String(port + 1)];
    using server = spawn(process.execPath, args, {
      cwd: folder,
      stdio: ["ignore", "pipe", "inherit"],
    });
    const [address] = await once(server.stdout, "data", { signal: AbortSignal.timeout(60_000) });
    await judge("ai-sdk", { CHAT_URL: String(address).trim() });
  });
  return checks;
}

const handlerOf = (root: string, urls: readonly string[]): string => `
import { chatHandler } from ${JSON.stringify(join(root, "packages/triad/src/client.ts"))};
const handlers = ${JSON.stringify(urls)}.map((url) => chatHandler({ url, token: "${TOKEN}" }));
let requests = 0;
export default (request) => handlers[requests++ % handlers.length](request);
`;
