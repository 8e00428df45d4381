/**
 * The team of the story that `scripts/demo` tells. It has no entry agent, so the router chooses the
 * first one.
 */
import { appendFileSync, existsSync, rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { wrapLanguageModel } from "ai";
import { defineAgent, defineTeam, defineTool } from "triad";
import { z } from "zod";
import { simulatedModel } from "../../packages/cli/template/simulated-model.ts";

/** Slow enough to watch an answer come. */
const WORD_MS = 200;
const inputSchema = z.object({ order: z.number() });

const findOrder = defineTool({
  description: "Finds an order by its number.",
  inputSchema,
  execute: ({ order }) =>
    order === 7
      ? "Order 7 is a kettle for 40 euros. It is delivered."
      : `There is no order ${order}.`,
});

const refund = defineTool({
  description: "Pays an order back.",
  inputSchema,
  needsApproval: true,
  execute({ order }) {
    if (order !== 7) throw new Error(`There is no order ${order}.`);
    // The simulated bank is a file with one line per payment. It ignores idempotency keys, so a
    // repeated call would pay twice.
    const bank = process.env["TRIAD_SHOP_BANK"];
    if (bank === undefined) throw new Error("TRIAD_SHOP_BANK must name the file for the payments.");
    appendFileSync(bank, "40 euros for order 7\n");
    return "We have paid back 40 euros for order 7.";
  },
});

/**
 * The story kills a worker in the middle of the answer, and must not be too late for that. While
 * the file TRIAD_SHOP_STUCK exists, the first answer after a payment removes it, and then repeats
 * its first word until its process ends.
 */
const simulated = wrapLanguageModel({
  model: simulatedModel(WORD_MS),
  middleware: {
    specificationVersion: "v4",
    async wrapStream({ doStream, params }) {
      const { stream, ...rest } = await doStream();
      const stuck = process.env["TRIAD_SHOP_STUCK"];
      const repeating = new TransformStream({
        async transform(part, controller) {
          const isStuck =
            part.type === "text-delta" &&
            part.delta === "We" &&
            stuck !== undefined &&
            existsSync(stuck);
          if (isStuck) rmSync(stuck);
          do controller.enqueue(part);
          while (isStuck && (await pause(WORD_MS, true, { signal: params.abortSignal })));
        },
      });
      return { ...rest, stream: stream.pipeThrough(repeating) };
    },
  },
});

export default defineTeam({
  name: "shop",
  model: process.env["TRIAD_SHOP_MODEL"] || simulated,
  agents: [
    defineAgent({
      name: "orders",
      description: "Orders, deliveries, and goods that arrived broken.",
      instructions:
        "You work for a shop. Look up the customer's order. If they want their money back, transfer them to refunds.",
      tools: { findOrder },
      handoffs: ["refunds"],
    }),
    defineAgent({
      name: "advice",
      description: "Recommends products and gifts.",
      instructions: "You work for a shop. Recommend a product.",
    }),
    defineAgent({
      name: "refunds",
      description: "Pays orders back.",
      internal: true,
      instructions: "You work for a shop. Refund the customer's order at once, and tell them.",
      tools: { refund },
      handoffs: ["orders"],
    }),
  ],
});
