/**
 * Tells one conversation while it happens: a customer gets a refund, and a worker is killed after
 * the payment. The lines come from the task's events and steps. The payments are counted in the
 * simulated bank's file, not by Triad.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { styleText } from "node:util";
import { type Task, TriadClient } from "@triad/client";
import type { ModelChoice } from "../shared/model-choice.ts";
import { openStage, type Stage } from "./stage.ts";

const COMPLAINT = "My order 7 arrived broken. I want my money back.";
const WHO_CELLS = 10;
const PATIENCE_MS = 60_000;
/** For a model on the processor. */
const STORY_MS_MAX = 1_200_000;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const tell = (who: string, text: string): void =>
  print(`  ${styleText("cyan", who.padEnd(WHO_CELLS))}${text}`);

/**
 * Uses the folder `data` in `folder`, and removes it again unless `keep` is set.
 * @returns false if the task did not complete, or the bank's payments are not those that were
 *   approved
 */
export async function tellStory(
  folder: string,
  named: ModelChoice | undefined,
  keep: boolean,
): Promise<boolean> {
  // Recorded answers belong to other conversations.
  const model = named?.declared.startsWith("replay:") === true ? undefined : named;
  const bank = join(folder, "bank.txt");
  const stuck = join(folder, "stuck");
  for (const file of [bank, stuck]) writeFileSync(file, "");
  let isRight: boolean;
  {
    const env = {
      TRIAD_SHOP_BANK: bank,
      TRIAD_SHOP_STUCK: stuck,
      TRIAD_SHOP_MODEL: model?.declared ?? "",
    };
    await using stage = await openStage(folder, env, keep);
    print(`\n${styleText("bold", "One conversation with a shop's agents")} (teams/shop/team.ts)`);
    print(
      model === undefined
        ? "The model is simulated. For a real one, add --model openai:NAME."
        : `The model is ${model.label}.`,
    );
    print(
      `The dashboard is at ${stage.urls[0]}${keep ? "" : " while the story runs. To look around afterwards: scripts/demo --story --keep"}\n`,
    );
    const client = await TriadClient.connect({
      urls: stage.urls,
      retryMs: PATIENCE_MS,
      unreachableMs: PATIENCE_MS,
    });
    try {
      tell("customer", `"${COMPLAINT}"`);
      isRight = conclude(
        await follow(await client.submit({ input: COMPLAINT }, { follow: true }), client, stage),
        bank,
      );
    } finally {
      rmSync(stuck, { force: true });
      await client.close();
    }
  }
  if (!keep) rmSync(join(folder, "data"), { recursive: true, force: true, maxRetries: 5 });
  return isRight;
}

interface Course {
  approvals: number;
  /** The step whose worker was killed, and whether it was started again. */
  killedStep?: number;
  isResumed: boolean;
  isCompleted: boolean;
}

async function follow(task: Task, client: TriadClient, stage: Stage): Promise<Course> {
  const course: Course = { approvals: 0, isResumed: false, isCompleted: false };
  let routed: { readonly step: number; readonly agent: string } | undefined;
  for await (const { event, data } of task.events({ signal: AbortSignal.timeout(STORY_MS_MAX) })) {
    if (event === "routed") {
      if (routed === undefined)
        tell("router", `chooses ${data.agent}, by the meaning of the message`);
      else if (routed.agent !== data.agent)
        tell(routed.agent, `hands off to ${data.agent}, as its model chose`);
      if (data.step === course.killedStep) {
        tell("triad", `continues the task on worker ${data.worker}, after the last recorded call`);
        course.isResumed = true;
      }
      routed = data;
    } else if (event === "waiting") {
      tell(data.agent, `waits for a person: ${data.question}`);
      await client.answer(task.id, "yes", { by: "the demo" });
      course.approvals++;
      tell("person", '"yes" (the demo answers for you)');
    } else if (event === "step") {
      await tellStep(client, task.id, data.step);
    } else if (
      event === "delta" &&
      course.killedStep === undefined &&
      (await hasPaid(client, task.id, data.step))
    ) {
      course.killedStep = data.step;
      await stage.kill(data.worker, client, (text) => tell("demo", styleText("red", text)));
    }
  }
  const { status, error } = await client.task(task.id);
  if (status !== "completed") tell("triad", `the task is ${status}: ${error?.message}`);
  return { ...course, isCompleted: status === "completed" };
}

/** Whether the step before this one has recorded a refund. */
async function hasPaid(client: TriadClient, task: string, step: number): Promise<boolean> {
  if (step === 1) return false;
  const { effects = [] } = await client.step(task, step - 1);
  return effects.some(({ name, state }) => name === "tool:refund" && state === "done");
}

async function tellStep(client: TriadClient, task: string, n: number): Promise<void> {
  const step = await client.step(task, n);
  if (!("output" in step)) return;
  for (const { name, input, output, error } of step.effects ?? [])
    if (name.startsWith("tool:"))
      tell(
        step.agent,
        `calls ${name.slice("tool:".length)}(${input}): ${error?.message ?? JSON.stringify(output)}`,
      );
  if (step.outcome === "finish") tell(step.agent, `"${step.output}"`);
}

function conclude({ approvals, isResumed, isCompleted }: Course, bank: string): boolean {
  const payments = readFileSync(bank, "utf8").split("\n").slice(0, -1);
  tell(
    "bank",
    `has made ${payments.length} ${payments.length === 1 ? "payment" : "payments"}: ${payments.join("; ") || "none"}`,
  );
  const isRight = isCompleted && payments.length <= approvals;
  if (!isRight)
    print(
      styleText(
        "red",
        "\nThe task did not complete, or the bank paid more often than a person approved.\n",
      ),
    );
  else if (payments.length === 0)
    print(
      "\nThis model paid no refund, so no worker was killed. The story needs a model that calls tools.\n",
    );
  else if (isResumed)
    print(
      "\nThe worker died, and the customer still got an answer. The refund was recorded, so it was not paid again.\n",
    );
  else print("\nThe model had answered before its worker could be killed.\n");
  return isRight;
}
