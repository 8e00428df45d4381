/** The bot's server. Slack sends to /slack, and Triad's webhooks go to /triad. */
import { createSlackAdapter } from "@chat-adapter/slack";
import { createMemoryState } from "@chat-adapter/state-memory";
import { serve } from "@hono/node-server";
import { Chat } from "chat";
import { TriadClient } from "triad/client";
import { createSlackHandler } from "./from-slack.ts";
import { createTriadHandler } from "./from-triad.ts";

const {
  TRIAD_URL = "http://127.0.0.1:7070",
  TRIAD_API_TOKEN,
  TRIAD_WEBHOOK_SECRET,
  SLACK_STAFF,
  SLACK_API_URL,
  PORT = "3000",
} = process.env;
if (!TRIAD_WEBHOOK_SECRET || !SLACK_STAFF)
  throw new Error("Set TRIAD_WEBHOOK_SECRET and SLACK_STAFF.");

const triad = await TriadClient.connect({ url: TRIAD_URL, token: TRIAD_API_TOKEN });
const slack = createSlackAdapter({
  apiUrl: SLACK_API_URL,
  // Triad repeats a notice that fails or takes 15 s. If this client tried on, both would post it.
  webClientOptions: { retryConfig: { retries: 0 }, rejectRateLimitedCalls: true, timeout: 10_000 },
});
const bot = new Chat({
  userName: "desk",
  adapters: { slack },
  state: createMemoryState(),
  // Triad queues the messages of a thread. By default, the SDK drops one that comes during another.
  concurrency: "concurrent",
  logger: "warn",
});
await bot.initialize();

const handlers = new Map([
  ["/slack", createSlackHandler(bot, triad, SLACK_STAFF.split(/[\s,]+/))],
  ["/triad", createTriadHandler(bot, slack, TRIAD_WEBHOOK_SECRET)],
]);

async function handleRequest(request: Request): Promise<Response> {
  const handler = handlers.get(new URL(request.url).pathname);
  try {
    return (await handler?.(request)) ?? new Response(null, { status: 404 });
  } catch (error) {
    console.error(`${request.url}: ${error}`);
    return new Response(null, { status: 503 }); // so that the sender tries again
  }
}

serve({ hostname: "127.0.0.1", port: Number(PORT), fetch: handleRequest });
