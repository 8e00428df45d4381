/** The team of deploy-check.test.ts, before and after an edit. Each agent waits in another way. */

/** @param outside the address of the model, and of the service that each effect calls */
export function writeTeam(outside: string, side: "before" | "after"): string {
  const edit = (before: string, after: string): string => (side === "before" ? before : after);
  return `import { defineTeam, defineTool } from "@triad/agent-worker";
import { z } from "zod";

const send = async (what) => (await fetch("${outside}/" + what)).text();
const write = (turn, name, input = {}) => turn.effect(name, input, () => send(name));
const job = (name, run, more) => ({
  name,
  ...more,
  async step(turn, input) {
    console.log("a line that must not reach the report");
    await run(turn, input);
    await write(turn, "ship");
    return turn.finish({ output: "done" });
  },
});
const ask = (turn) => turn.ask("Ship it?");
const member = (name, effect) =>
  job(name, (turn) => write(turn, effect).then(() => ask(turn)), { capabilities: { review: 1 } });

export default defineTeam({
  name: "shop",
  model: "openai-compatible:${outside}/v1#m",
  agents: [
    job("unchanged", async (turn) => {
      await write(turn, "charge", { id: turn.uuid() });
      await turn.generate({ prompt: "Write a note." });
      ${edit("", "turn.now();")}
      await ask(turn);
    }),
    job("renamed", async (turn) => {
      await write(turn, "${edit("charge", "pay")}", { order: turn.input });
      await ask(turn);
    }),
    job("skipped", async (turn) => {
      ${edit('await write(turn, "charge");', "")}
      await ask(turn);
    }),
    job("reshaped", async (turn) => {
      const schema = z.object({ text: z.string()${edit("", ", isUrgent: z.boolean()")} });
      await turn.generate({ prompt: "Write a note.", schema });
      await ask(turn);
    }),
    job("screened", async (turn) => {
      const screening = { prompt: "Is a note needed?", schema: z.object({ isNeeded: z.boolean() }) };
      if (${edit("true", "!(await turn.generate(screening)).output.isNeeded")})
        await turn.generate({ prompt: "Write a note." });
      await ask(turn);
    }),
    job("reworded", (turn) => turn.ask("${edit("Pay 400 euros?", "May we send the parcel to Rome?")}")),
    job("reading", async (turn) => {
      ${edit("", 'await turn.effect("stock", {}, () => send("stock"), { readOnly: true });')}
      await ask(turn);
    }),
    job("fetching", async (turn) => {
      ${edit("", 'await send("unrecorded");')}
      await ask(turn);
    }),
    job("large", async (turn) => {
      const report = await turn.effect("report", {}, () => "x".repeat(600_000));
      await write(turn, "charge", { sizes: [report.length, turn.input.length] });
      await ask(turn);
    }),
    job("attached", async (turn) => {
      await write(turn, "charge", { text: await new Response(await turn.read(turn.files[0])).text() });
      await ask(turn);
    }),
    job("context", async (turn) => {
      await write(turn, "charge", { plan: turn.runtimeContext.plan });
      await ask(turn);
    }),
    job("sleeping", (turn) => turn.sleep("1d")),
    job("signalled", (turn) => turn.waitFor("${edit("paid", "settled")}")),
    job("typed", ask, { input: z.object({ guests: z.number().max(${edit("9", "5")}) }) }),
    job("extended", async (turn) => {
      ${edit("", 'await write(turn, "mail", {});')}
      await ask(turn);
    }, { input: z.object({ ${edit("", "ref: z.number().default(() => Math.random())")} }) }),
    job("caller", (turn) => turn.call("renamed", { input: "order 3" })),
    member("first", "note"),
    member("second", "${edit("note", "remark")}"),
    ${edit('job("removed", ask),', "")}
    {
      name: "clerk",
      instructions: "${edit("Refund the order.", "Be polite, and refund the order.")}",
      tools: {
        refund: defineTool({
          description: "Refunds an order.",
          inputSchema: z.object({}),
          needsApproval: true,
          execute: () => send("refund"),
        }),
      },
    },
  ],
});
`;
}
