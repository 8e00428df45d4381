/** Agents for the tests of other protocols. None needs a model. */
import { appendFileSync, existsSync, writeFileSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { defineAgent, defineTeam, type Turn } from "@triad/agent-worker";
import { z } from "zod";

const agent = (name: string, run: (turn: Turn) => unknown) =>
  defineAgent({
    name,
    prompt: { template: "{{input:text}}" },
    retry: { attempts: 2, backoffMs: 1 },
    step: async (turn) => turn.finish({ output: await run(turn) }),
  });

const refund = {
  inputSchema: z.object({}),
  needsApproval: true,
  answeredBy: "anyone",
  execute: (_input: object, _options: object) => "R-650",
};

/** Pays once for each call. The input names the file with a line for each payment. */
const pay = (turn: Turn): Promise<void> =>
  turn.effect("pay", {}, () => appendFileSync(turn.input, "paid\n"));

export const protocols = {
  name: "protocols",
  agents: [
    defineAgent({
      name: "greeter",
      description: "Says hello.",
      prompt: { template: "" },
      step: (turn) => turn.finish({ output: "Hello." }),
    }),
    agent("memory", (turn) =>
      JSON.stringify(turn.transcript).includes("Ada") ? "You are Ada." : "Who are you?",
    ),
    // It answers everybody alike, so that its answers don't tell chats apart.
    agent("clerk", async (turn) =>
      turn.input.startsWith("Close")
        ? `Noted: ${await turn.ask("Sure?", { inChat: true })}`
        : "Hello.",
    ),
    agent("doubter", async (turn) =>
      turn.input === "at once"
        ? (await Promise.all([turn.ask("Sure?"), turn.ask("Really?")])).join(" ")
        : `${await turn.ask("Sure?")} ${await turn.ask("Really?")}`,
    ),
    agent("painter", async (turn) => {
      const colour = await turn.ask("Which colour?", { choices: ["red", "blue"] });
      const { coats } = await turn.ask("How many coats?", { schema: z.object({ coats: z.int() }) });
      return `${colour} ${coats}`;
    }),
    agent("foreman", async (turn) => (await turn.call("painter", { input: turn.input })).output),
    agent("teller", async (turn) => (await turn.call("vault", { input: turn.input })).output),
    defineAgent({
      name: "vault",
      instructions: "Open it.",
      internal: true,
      handoffs: ["clerk"],
      step: (turn) => turn.finish({ output: "Opened." }),
    }),
    agent("cashier", async (turn) => {
      turn.emit("One moment. ");
      const paid = Promise.resolve(
        turn.tools({ refund }).refund.execute({ amount: 650 }, { toolCallId: "1" }),
      );
      return `One moment. ${await paid.catch(() => "Nothing.")}`;
    }),
    // Two tools need an approval, and the third does not.
    agent("hasty", async (turn) => {
      const tools = turn.tools({
        refund,
        again: refund,
        look: { ...refund, needsApproval: false },
      });
      return (
        await Promise.allSettled(
          Object.entries(tools).map(([toolCallId, tool]) => tool.execute({}, { toolCallId })),
        )
      ).length;
    }),
    // Its first attempt fails once the file exists that the input names.
    agent("waverer", async (turn) => {
      if (turn.attempt > 1) return "Certainly.";
      turn.emit("Perhaps");
      while (!existsSync(turn.input)) await pause(20, undefined, { signal: turn.signal });
      throw new Error("wavered");
    }),
    agent("witness", (turn) => JSON.stringify([turn.user, turn.facts, turn.transcript])),
    agent("payer", (turn) => pay(turn).then(() => "Paid.")),
    agent("reader", (turn) => turn.effect("look", {}, () => "Seen.", { readOnly: true })),
    agent("bungler", (turn) => pay(turn).then(() => Promise.reject(new Error("no receipt")))),
    // It ends once the file exists that the input names.
    agent("sleeper", async (turn) => {
      turn.emit("Soon");
      await turn.effect("begin", {}, () => writeFileSync(`${turn.input}.begun`, ""));
      while (!existsSync(turn.input)) await pause(20, undefined, { signal: turn.signal });
      return "Awake.";
    }),
    agent("shipper", async (turn) => {
      turn.emit("Looking it up. ");
      const where = await turn.ask("Where to?", { inChat: true });
      turn.emit("Packing.");
      while (!existsSync(turn.input)) await pause(20, undefined, { signal: turn.signal });
      return `Off to ${where}.`;
    }),
    agent("broken", () => Promise.reject(new Error("no paper"))),
    agent("envoy", async (turn) => {
      const { to, key, thenFail, ...options } = JSON.parse(turn.input);
      const { output } = await turn.call(to, {
        ...options,
        headers: { authorization: `Bearer ${key}` },
      });
      if (thenFail === true) throw new Error("too late");
      return output;
    }),
  ],
};

export default defineTeam(protocols);
