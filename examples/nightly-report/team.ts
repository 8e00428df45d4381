/** A nightly report. It counts the orders since the last report and mails the result. An idempotency key lets the mail server drop a repeat. */
import { defineAgent, defineTeam, type StepResult, type TeamDefinition } from "@triad/agent-worker";

const SHOP_URL = process.env["SHOP_URL"] ?? "http://127.0.0.1:8082";

interface Orders {
  readonly count: number;
  readonly usd: number;
}

const reporter = defineAgent({
  name: "reporter",
  prompt: { template: "{{input:text}}", version: 1 },
  capabilities: { reports: 0.9 },
  async step(turn): Promise<StepResult> {
    // All tasks of the schedule share one conversation, so the facts of the last report are here.
    const since = String(turn.facts["reportedUntil"] ?? "");
    const until = new Date(turn.now()).toISOString();
    const orders = await turn.effect("orders", { since, until }, async (): Promise<Orders> => {
      const response = await fetch(`${SHOP_URL}/orders?since=${since}&until=${until}`);
      if (!response.ok) throw new Error(`the shop answers ${response.status}`);
      return (await response.json()) as Orders;
    });
    const output = `${orders.count} orders, ${orders.usd} USD`;
    await turn.effect("mail", { output }, async (key) => {
      const response = await fetch(`${SHOP_URL}/mail`, { method: "POST", headers: { "idempotency-key": key }, body: output });
      if (!response.ok) throw new Error(`the mail server answers ${response.status}`);
    });
    return turn.finish({ output, facts: { reportedUntil: until } });
  },
});

const team: TeamDefinition = defineTeam({ name: "nightly-report", agents: [reporter] });
export default team;
