/** Uses a team through Open WebUI in a real browser, with the settings of docs/connect/openai-clients.md. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { type TaskRow, TriadClient } from "@triad/client";
import { eventually, freePorts, TestCluster } from "@triad/testkit";
import type { Page } from "playwright-core";
import { Checks } from "./checks.ts";
import { type Counts, type Part, withScratch } from "./part.ts";
import { pythonProgram } from "./python-program.ts";

const VERSION = "0.12.4";
const TOKEN = "open-webui";
const START_MS = 300_000;
/** It talks to nobody but Triad, and needs no model of its own. */
const OFFLINE = {
  OFFLINE_MODE: "true",
  HF_HUB_OFFLINE: "1",
  ENABLE_VERSION_UPDATE_CHECK: "false",
  ENABLE_OLLAMA_API: "false",
  ANONYMIZED_TELEMETRY: "false",
  DO_NOT_TRACK: "true",
  SCARF_NO_ANALYTICS: "true",
  ENABLE_COMMUNITY_SHARING: "false",
  BYPASS_EMBEDDING_AND_RETRIEVAL: "true",
  RAG_EMBEDDING_MODEL: "",
  WEBUI_AUTH: "false",
};
const PICTURE = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC",
  "base64",
);

export const openWebUi: Part = {
  name: "open-webui",
  does: `only if named: installs Open WebUI ${VERSION} from PyPI, and chats through it in Chromium; takes some minutes`,
  onRequest: true,
  run: (root) => withScratch((folder) => useWindow(root, folder)),
};

function settingsOfManual(root: string, url: string): NodeJS.Dict<string> {
  const [, block = ""] =
    /## Open WebUI.*?```sh\n(.*?)```/s.exec(
      readFileSync(join(root, "docs/connect/openai-clients.md"), "utf8"),
    ) ?? [];
  return parseEnv(block.replace("http://127.0.0.1:7070", url).replace("=KEY", `=${TOKEN}`));
}

async function useWindow(root: string, folder: string): Promise<Counts> {
  const { startBrowser } = await import("../../test/integration/support/page-browser.ts");
  const bin = await pythonProgram(`open-webui==${VERSION}`);
  const team = join(import.meta.dirname, "teams/clients.ts");
  await using cluster = await TestCluster.start({
    team,
    coordinators: 1,
    workers: 1,
    env: { TRIAD_API_TOKEN: TOKEN },
  });
  const [url = ""] = cluster.info.http;
  const port = await freePorts(1);
  const env = { ...process.env, ...OFFLINE, ...settingsOfManual(root, url), DATA_DIR: folder };
  const log = openSync(join(folder, "log"), "w");
  const args = ["serve", "--host", "127.0.0.1", "--port", String(port)];
  // It imports Python modules from the parent of its folder, so that must not be a shared one.
  const cwd = join(folder, "server");
  mkdirSync(cwd);
  const server = spawn(join(bin, "open-webui"), args, {
    cwd,
    env,
    stdio: ["ignore", log, log],
  });
  const ended = once(server, "exit");
  const checks = new Checks();
  try {
    const address = `http://127.0.0.1:${port}`;
    const isUp = async (): Promise<boolean> =>
      (await fetch(`${address}/health`).catch(() => undefined))?.ok === true;
    await eventually("Open WebUI answers", async () => server.exitCode !== null || isUp(), {
      withinMs: START_MS,
    });
    assert.equal(server.exitCode, null, readFileSync(join(folder, "log"), "utf8"));
    await using browser = await startBrowser();
    const page = await browser.newPage({ baseURL: address });
    await page.route(
      (to) => to.origin !== address,
      (route) => route.abort(),
    );
    const window = new ChatWindow(
      page,
      await TriadClient.connect({ url, token: TOKEN }),
      checks,
      join(root, ".screenshots"),
    );
    await page.goto("/");
    await page.getByRole("button", { name: "Okay, Let's Go!" }).click({ timeout: START_MS });
    await withInstructions(window);
    await withSteps(window, folder);
  } finally {
    server.kill("SIGKILL");
    await ended;
  }
  return checks;
}

class ChatWindow {
  readonly page: Page;
  readonly #client: TriadClient;
  readonly #checks: Checks;
  readonly #screenshots: string;
  #before: readonly string[] = [];

  constructor(page: Page, client: TriadClient, checks: Checks, screenshots: string) {
    this.page = page;
    this.#client = client;
    this.#checks = checks;
    this.#screenshots = screenshots;
  }

  /** Runs a check in a new chat. */
  async chat(name: string, model: string, use: () => Promise<void>): Promise<void> {
    await this.#checks.check(name, async () => {
      this.#before = (await this.#client.tasks()).tasks.map(({ task }) => task);
      await this.page.goto(`/?model=${encodeURIComponent(model)}`);
      await use();
    });
    await this.page.screenshot({
      path: join(this.#screenshots, `open-webui-${name.replaceAll(/\W+/g, "-")}.png`),
    });
  }

  /** Those of this chat. */
  async tasks(): Promise<readonly TaskRow[]> {
    return (await this.#client.tasks()).tasks.filter(({ task }) => !this.#before.includes(task));
  }

  async conversation(): Promise<string> {
    return JSON.stringify(
      await this.#client.conversation((await this.tasks())[0]?.conversation ?? ""),
    );
  }

  async hasRun(tasks: number, conversations: number): Promise<void> {
    // The window asks for titles and suggestions after the answer.
    await this.page.waitForTimeout(2_000);
    const all = await this.tasks();
    assert.deepEqual(
      [all.length, new Set(all.map(({ conversation }) => conversation)).size],
      [tasks, conversations],
    );
  }

  async type(text: string): Promise<void> {
    await this.page.locator("#chat-input").fill(text);
    await this.page.locator("#send-message-button").click();
  }

  async say(text: string, answer: string): Promise<void> {
    await this.type(text);
    await this.shows(answer);
  }

  async shows(text: string): Promise<void> {
    await this.page.locator(".chat-assistant").last().getByText(text).first().waitFor();
    await this.page
      .getByRole("button", { name: "Stop", exact: true })
      .waitFor({ state: "detached" });
  }

  async attach(name: string, mimeType: string, buffer: Buffer): Promise<void> {
    await this.page.locator("#chat-input").waitFor();
    const uploaded = this.page.waitForResponse(/\/api\/v1\/files\/(?:\?|$)/);
    await this.page
      .locator("input[type=file][multiple]")
      .first()
      .setInputFiles({ name, mimeType, buffer });
    await uploaded;
    await this.page.waitForTimeout(2_000);
  }

  async regenerate(): Promise<void> {
    await this.page.getByLabel("Regenerate").last().click();
    await this.page.getByText("Try Again").click();
  }
}

async function withInstructions(window: ChatWindow): Promise<void> {
  await window.chat("one run for each message, a hand-off and an approval", "triad", async () => {
    await window.say("find Ada", "Ada flies with LH400.");
    await window.say("seat", 'May the tool "holdSeat"');
    await window.say("yes", "3A is yours.");
    await window.say("again", "seats heard find, seat, again");
    await window.hasRun(3, 1);
  });
  await window.chat("Regenerate repeats no tool", "triad", async () => {
    await window.say("find Eve", "Eve flies");
    await window.regenerate();
    await window.shows("did not run again");
    await window.say("again", "heard find, again; calls: 1");
    await window.hasRun(2, 1);
  });
  await window.chat("a picture", "triad", async () => {
    await window.say("find Bob", "Bob flies");
    await window.attach("dot.png", "image/png", PICTURE);
    await window.say("look", "look");
    await window.say("again", "calls: 1");
    await window.hasRun(3, 1);
  });
  await window.chat("a document", "triad", async () => {
    await window.attach("ticket.txt", "text/plain", Buffer.from("\nkumquat\n"));
    await window.say("read", "triage heard");
    await window.say("again", "again; calls");
    assert.match(await window.conversation(), /kumquat/);
    await window.hasRun(2, 1);
  });
}

async function withSteps(window: ChatWindow, folder: string): Promise<void> {
  await window.chat("questions of a step", "triad/painter", async () => {
    await window.say("paint", "Which colour?");
    await window.say("green", "must be one of");
    await window.say("red", "How many coats?");
    await window.say('{"coats":2}', "red 2");
    await window.hasRun(1, 1);
  });
  await window.chat("Stop", "triad/sleeper", async () => {
    await window.type(join(folder, "never"));
    await window.page.getByText("Soon").waitFor();
    await window.page.getByRole("button", { name: "Stop", exact: true }).click();
    await eventually(
      "the task is cancelled",
      async () => (await window.tasks())[0]?.status === "cancelled",
    );
  });
}
