/**
 * Agents that need people: one asks, one fails until a person fixes the cause, and one takes a long
 * time. Files in the test's folder record what was done and control what may happen.
 */
import { appendFileSync, existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import {
  defineAgent,
  defineTeam,
  type StepAgentOptions,
  type StepResult,
  type TeamDefinition,
} from "@triad/agent-worker";

const folder = process.env["INTEGRATION_DESK"] ?? ".";
const prompt = { template: "{{input:text:required}}", version: 1 };

const approver: StepAgentOptions = defineAgent({
  name: "approver",
  prompt,
  capabilities: { approving: 0.9 },
  async step(turn): Promise<StepResult> {
    return turn.finish({
      output: `heard ${JSON.stringify(await turn.ask(`Refund ${turn.input}?`))}`,
    });
  },
});

/** Waits for the customer's answer in the conversation. */
const waiter: StepAgentOptions = defineAgent({
  name: "waiter",
  prompt,
  capabilities: { waiting: 0.9 },
  async step(turn): Promise<StepResult> {
    const size = await turn.ask("For how many?", { choices: ["two", "three"], inChat: true });
    return turn.finish({ output: `a table for ${size}` });
  },
});

const cashier: StepAgentOptions = defineAgent({
  name: "cashier",
  prompt,
  capabilities: { charging: 0.9 },
  retry: { attempts: 1 },
  async step(turn): Promise<StepResult> {
    const number = await turn.effect("charge", { usd: 42 }, () => {
      appendFileSync(join(folder, "ledger"), "charged\n");
      return 4711;
    });
    if (!existsSync(join(folder, "mended"))) throw new Error("a mistake behind the payment");
    return turn.finish({ output: `paid, number ${number}` });
  },
});

const sleeper: StepAgentOptions = defineAgent({
  name: "sleeper",
  prompt,
  capabilities: { sleeping: 0.9 },
  async step(turn): Promise<StepResult> {
    while (!existsSync(join(folder, "awake"))) await pause(50, undefined, { signal: turn.signal });
    return turn.finish({ output: "awake" });
  },
});

const guest: StepAgentOptions = defineAgent({
  name: "guest",
  prompt,
  capabilities: { visiting: 0.9 },
  step: (turn): StepResult => turn.finish({ output: `${turn.input} is here` }),
});

const host: StepAgentOptions = defineAgent({
  name: "host",
  prompt,
  capabilities: { hosting: 0.9 },
  async step(turn): Promise<StepResult> {
    const guests = await turn.fanOut(["ann", "bob"].map((input) => ({ to: "guest", input })));
    await turn.sleep("2 days");
    return turn.finish({ output: guests.map((one) => JSON.stringify(one)).join() });
  },
});

const team: TeamDefinition = defineTeam({
  name: "desk",
  agents: [approver, waiter, cashier, sleeper, guest, host],
});
export default team;
