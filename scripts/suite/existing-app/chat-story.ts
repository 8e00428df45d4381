/** One chat in Chromium, while Triad is killed, changed, and moved to a cluster. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually, freePorts } from "@triad/testkit";
import type { Page } from "playwright-core";
import { openPage, startBrowser } from "../../../test/integration/support/page-browser.ts";
import type { Checks } from "../checks.ts";
import type { Machine, Server } from "./machine.ts";
import type { Postgres } from "./postgres.ts";

const TEAM = "agents/team.ts --env-file .env.local";

export async function checkChat(
  machine: Machine,
  postgres: Postgres,
  checks: Checks,
): Promise<void> {
  const pagePort = await freePorts(4);
  const [pageUrl, url] = [`http://127.0.0.1:${pagePort}`, `http://127.0.0.1:${pagePort + 1}`];
  const env = { TRIAD_HTTP: String(pagePort + 1), TRIAD_URL: url };
  const run = (line: string): Promise<string> => machine.run(line, machine.app, env);
  const readCluster = async () => (await fetch(`${url}/v1/cluster`)).json();
  const listWorkers = async (): Promise<{ version: string }[]> =>
    (await readCluster()).workers.filter(({ state }: { state: string }) => state === "up");
  const start = async (command: string): Promise<Server> => {
    const server = machine.start(`node_modules/.bin/triad ${command} ${TEAM}`, machine.app, env);
    await server.waitFor(`${url}/readyz`);
    return server;
  };

  let triad = await start("dev");
  const build = async (): Promise<void> => void (await run("npx next build"));
  if (!(await checks.check("next build, while Triad runs", build))) return;
  const next = machine.start(
    `node_modules/.bin/next start -H 127.0.0.1 -p ${pagePort}`,
    machine.app,
    env,
  );
  await next.waitFor(pageUrl);
  await using browser = await startBrowser();
  const { page } = await openPage(browser, pageUrl);

  const story: Readonly<Record<string, () => Promise<void>>> = {
    async "a chat with an approval"() {
      await askRefund(page, 1);
      assert.deepEqual(await postgres.listRefunds(), []);
      await approve(page, "Order 1 is paid back by card.");
    },
    async "triad dev reloads a changed tool"() {
      const [before] = await listWorkers();
      changeMethod(machine, "Voucher");
      await eventually("a new version", async () =>
        (await listWorkers()).some(({ version }) => version !== before?.version),
      );
      await askRefund(page, 2);
      await approve(page, "Order 2 is paid back by voucher.");
    },
    async "kill -9 while an approval is open"() {
      await askRefund(page, 3);
      await triad.stop("SIGKILL");
      triad = await start("start");
      await approve(page, "Order 3 is paid back by voucher.");
    },
    async "kill -9 between a tool and the answer"() {
      writeFileSync(join(machine.app, "hold"), "");
      await askRefund(page, 4);
      await page.getByRole("button").click();
      await eventually("the model has the result", () => existsSync(join(machine.app, "held")));
      await triad.stop("SIGKILL");
      rmSync(join(machine.app, "hold"));
      triad = await start("start");
      await page.locator("[data-status=ready]").getByText("Order 4 is paid back").waitFor();
    },
    async "an open approval moves to a cluster with two workers"() {
      await askRefund(page, 5);
      assert.equal(await triad.stop(), 0);
      await run(`npx triad up --from .triad --workers 2 --detach --team ${TEAM}`);
      assert.equal((await listWorkers()).length, 2);
      await approve(page, "Order 5 is paid back by voucher.");
    },
    async "triad deploy brings a changed tool"() {
      changeMethod(machine, "Cash");
      await run(`npx triad deploy ${TEAM}`);
      await askRefund(page, 6);
      await approve(page, "Order 6 is paid back by cash.");
      await run("npx triad down");
    },
    async "the database has the chat, with the route's own ids"() {
      const answers = (await postgres.readChat()).filter(({ role }) => role === "assistant");
      assert.equal(answers.length, 6);
      for (const { id, parts } of answers) {
        assert.match(id, /^[0-9a-f-]{36}$/);
        assert.deepEqual(
          parts.map(({ type }) => type),
          ["step-start", "tool-refund", "step-start", "text"],
        );
      }
    },
    async "the database has each row once"() {
      const rows = ["1|card", "2|voucher", "3|voucher", "4|voucher", "5|voucher", "6|cash"];
      assert.deepEqual(await postgres.listRefunds(), rows);
    },
  };
  for (const [name, step] of Object.entries(story)) {
    if (await checks.check(name, step)) continue;
    process.stdout.write(`the page shows: ${await page.locator("main").textContent()}\n`);
    break;
  }
  await next.stop("SIGKILL");
}

async function askRefund(page: Page, order: number): Promise<void> {
  await page.getByLabel("Message").fill(`Refund order ${order}`);
  await page.keyboard.press("Enter");
  await page.locator("[data-status=ready]").getByRole("button").waitFor();
}

async function approve(page: Page, answer: string): Promise<void> {
  await page.getByRole("button").click();
  await page.locator("[data-status=ready]").getByText(answer).waitFor();
}

function changeMethod({ app }: Machine, method: string): void {
  const file = join(app, "lib/policy.ts");
  writeFileSync(file, readFileSync(file, "utf8").replace(/= Method\.\w+/, `= Method.${method}`));
}
