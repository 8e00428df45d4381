/**
 * The long task in Restate, with its middleware for the AI SDK, which records each model call and
 * does not stream. An approval is an awakeable, whose id is printed. Plain JavaScript, because the
 * workspace does not have these packages.
 */
import { createServer } from "node:http2";
import { createEndpointHandler, object, service } from "@restatedev/restate-sdk";
import { durableCalls } from "@restatedev/vercel-ai-middleware";
import { generateText, wrapLanguageModel } from "ai";
import { AGENTS } from "../workload.ts";
import { loopSettings, model } from "./sdk-loop.ts";

async function approval(context) {
  const awakeable = context.awakeable();
  await context.run(
    "ask for approval",
    () => void process.stdout.write(`awakeable ${awakeable.id}\n`),
  );
  return awakeable.promise;
}

async function work(context, prompt) {
  const settings = loopSettings(AGENTS.coder, async (tool, input) => {
    if (tool.needsApproval && !(await approval(context))) return "refused";
    return context.run(tool.name, () => tool.run(input));
  });
  const { text } = await generateText({
    ...settings,
    prompt,
    model: wrapLanguageModel({ model, middleware: durableCalls(context) }),
  });
  return text;
}

/** The task of `bench effects`. */
async function run(context, count) {
  let made = 0;
  while (made < count) made = await context.run("write", () => made + 1);
  return made;
}

/** The handler of `bench actors`. */
async function add(context, { amount }) {
  const count = ((await context.get("count")) ?? 0) + amount;
  context.set("count", count);
  return count;
}

const services = [
  object({ name: "counter", handlers: { add } }),
  object({ name: "coder", handlers: { work } }),
  service({ name: "chain", handlers: { run } }),
];
createServer(createEndpointHandler({ services, logger: () => undefined })).listen(
  Number(process.argv[2]),
  "127.0.0.1",
);
process.once("SIGTERM", () => process.exit(0)); // so that Node writes a profile
