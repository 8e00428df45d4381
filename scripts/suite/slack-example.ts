/** Runs examples/slack with a simulated Slack, model and bank, and kills both of its processes. */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import {
  eventually,
  freePorts,
  type ModelQuestion,
  type ModelReply,
  ModelServer,
} from "@triad/testkit";
import type { Checks } from "./checks.ts";
import { withExample } from "./installed-example.ts";
import type { Part } from "./part.ts";
import { SIGNING_SECRET, SimulatedSlack, type SlackMessage } from "./simulated-slack.ts";

export const slackExample: Part = {
  name: "slack",
  does: "only if named: installs the Chat SDK, and runs examples/slack against a simulated Slack, with crashes",
  onRequest: true,
  run: (root) => withExample(root, "slack", (...copy) => runExample(root, ...copy)),
};

/** A process that can be killed and started again. */
class Service implements AsyncDisposable {
  readonly url: string;
  readonly #spawn: () => ChildProcess;
  #child: ChildProcess | undefined;

  constructor(url: string, args: readonly string[], cwd: string, env: NodeJS.ProcessEnv) {
    this.url = url;
    this.#spawn = () =>
      spawn(process.execPath, args, { cwd, env, stdio: ["ignore", "ignore", "inherit"] });
  }

  async start(): Promise<void> {
    this.#child = this.#spawn();
    await eventually(`${this.url} answers`, () => fetch(this.url, { method: "HEAD" }));
  }

  async kill(): Promise<void> {
    if (this.#child?.kill("SIGKILL")) await once(this.#child, "exit");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}

function simulateModel({ messages = [], tools = [] }: ModelQuestion): ModelReply {
  const { role, content } = messages.at(-1) ?? {};
  if (role === "tool") return { text: String(content) };
  if (tools.some((tool) => tool.function.name === "refund"))
    return { calls: [{ name: "refund", input: { order: 7 } }] };
  if (String(content).includes("Repeat"))
    return { text: `${content}\n${"A line.\n".repeat(500)}The end.` };
  const number = /question (\d+)/.exec(JSON.stringify(content))?.[1];
  if (number !== undefined) return { text: `answer ${number}` };
  return { calls: [{ name: "ask_cashier", input: { input: "Refund order 7." } }] };
}

interface World {
  readonly slack: SimulatedSlack;
  readonly triad: Service;
  readonly bot: Service;
  readonly client: TriadClient;
  /** The idempotency key of each request to the bank. */
  readonly payments: readonly unknown[];
}

async function runExample(
  root: string,
  folder: string,
  checks: Checks,
  isToday: boolean,
): Promise<void> {
  const triadPort = await freePorts(4);
  const [botPort, slackPort, bankPort] = [triadPort + 1, triadPort + 2, triadPort + 3];
  const toUrl = (port: number): string => `http://127.0.0.1:${port}`;
  const payments: unknown[] = [];
  await using _bank = createServer((request, response) => {
    // The first request gets no answer, so that Triad is killed in the middle of the payment.
    if (payments.push(request.headers["idempotency-key"]) > 1) response.end();
  }).listen(bankPort, "127.0.0.1");
  await using model = await ModelServer.start(simulateModel);
  await using slack = new SimulatedSlack(slackPort, `${toUrl(botPort)}/slack`);
  const env = {
    PATH: process.env["PATH"],
    PORT: String(botPort),
    MODEL: `openai-compatible:${model.url}#m`,
    BANK_URL: toUrl(bankPort),
    TRIAD_LOG_LEVEL: "error",
    TRIAD_URL: toUrl(triadPort),
    TRIAD_WEBHOOKS: `${toUrl(botPort)}/triad`,
    TRIAD_WEBHOOK_SECRET: `whsec_${Buffer.alloc(32, 7).toString("base64")}`,
    TRIAD_WEBHOOK_ORDER: "conversation",
    SLACK_API_URL: `${toUrl(slackPort)}/`,
    SLACK_BOT_TOKEN: "simulated",
    SLACK_SIGNING_SECRET: SIGNING_SECRET,
    SLACK_STAFF: "USTAFF",
  };
  const start = [
    join(root, "packages/cli/src/main.ts"),
    "start",
    "team.ts",
    "--http",
    String(triadPort),
  ];
  await using triad = new Service(toUrl(triadPort), start, folder, env);
  await using bot = new Service(toUrl(botPort), ["bot.ts"], folder, env);
  await triad.start();
  await bot.start();
  const client = await TriadClient.connect({ url: triad.url });
  const world: World = { slack, triad, bot, client, payments };
  await checks.check("answers come once and in order", () => checkOrder(world));
  await checks.check("only a reviewer approves, and the refund is paid once", () =>
    checkRefund(world),
  );
  // The example of 0.6.0 changed them.
  if (isToday)
    await checks.check("words stay as they are, and a long answer comes once", () =>
      checkWords(world),
    );
  await checks.check("requests without a signature are refused", async () => {
    for (const path of ["/slack", "/triad"])
      assert.equal((await fetch(bot.url + path, { method: "POST", body: "{}" })).status, 401);
  });
}

async function sendTwice(slack: SimulatedSlack, message: SlackMessage): Promise<void> {
  for (const retry of [0, 1])
    await eventually("the event is confirmed", () => slack.sendEvent(message, retry));
}

async function crashBoth({ triad, bot }: World): Promise<void> {
  await Promise.all([triad.kill(), bot.kill()]);
  await triad.start();
  await bot.start();
}

async function checkOrder(world: World): Promise<void> {
  const { slack, triad, client } = world;
  const createMessage = (n: number): SlackMessage => ({
    thread: "1.0",
    ts: `1.${n}`,
    text: `question ${n}`,
    mentionsBot: n === 0,
  });
  await sendTwice(slack, { thread: "3.0", ts: "3.0", text: "question 9, not for the bot" });
  slack.refusedText = "answer 0";
  for (const n of [0, 1, 2]) await sendTwice(slack, createMessage(n));
  await eventually("Slack has refused a post", () => slack.refusals > 0);

  await triad.kill();
  assert.equal(await slack.sendEvent(createMessage(3), 0), false);
  await triad.start();
  await eventually("its repetition is confirmed", () => slack.sendEvent(createMessage(3), 1));
  await crashBoth(world);
  for (const n of [2, 4, 5]) await sendTwice(slack, createMessage(n));
  slack.refusedText = undefined;

  await eventually("all answers are posted", () => slack.posts.length >= 6);
  const posts = slack.posts.map(({ thread, text }) => `${thread} ${text}`);
  assert.deepEqual(
    posts,
    [0, 1, 2, 3, 4, 5].map((n) => `1.0 answer ${n}`),
  );
  assert.equal((await client.tasks()).tasks.length, 6);
}

async function checkRefund(world: World): Promise<void> {
  const { slack, client, payments } = world;
  const thread = "2.0";
  await sendTwice(slack, { thread, ts: thread, text: "Refund order 7.", mentionsBot: true });
  const card = await eventually("the buttons are posted", () =>
    slack.posts.find(({ buttons }) => buttons.length > 0),
  );
  const approve = (user: string) =>
    eventually("the click is confirmed", () => slack.click(card, "yes", user));
  await approve("UCUSTOMER");
  assert.match(slack.ephemerals.join(), /^UCUSTOMER Only a reviewer can answer this\.$/);

  await crashBoth(world);
  assert.equal((await client.questions()).questions.length, 1);
  await Promise.all([approve("USTAFF"), approve("USTAFF")]);
  await eventually("the bank is asked", () => payments.length > 0);
  await crashBoth(world);
  await approve("USTAFF");
  assert.equal(slack.ephemerals.at(-1), "USTAFF This question is closed.");

  await eventually("the refund is reported", () =>
    slack.posts.some((post) => post.thread === thread && post.text.includes("is paid back")),
  );
  assert.equal(typeof payments[0], "string");
  assert.deepEqual(payments, [payments[0], payments[0]]);
}

async function checkWords({ slack }: World): Promise<void> {
  assert.match(slack.posts.map(({ blocks }) => blocks).join(), /"plain_text","text":"May the tool/);
  const thread = "4.0";
  const text = "Repeat 2*3*4 &lt; _x_ at <https://shop.example/7|the shop>";
  const listPosts = () => slack.posts.filter((post) => post.thread === thread);
  const { refusals } = slack;
  slack.refusedText = "The end.";
  await sendTwice(slack, { thread, ts: thread, text, mentionsBot: true });
  await eventually("the second piece is refused", () => slack.refusals > refusals);
  slack.refusedText = undefined;
  await eventually("the answer has ended", () => listPosts().at(-1)?.text.includes("The end."));
  assert.equal(listPosts().length, 2);
  assert.ok(listPosts()[0]?.text.includes("2*3*4 < _x_ at the shop (https://shop.example/7)"));
}
