import { tool } from "ai";
import { z } from "zod";
import { db, refunds } from "@/lib/db";
import { method } from "./policy";

export const tools = {
  refund: tool({
    description: "Pays an order back.",
    inputSchema: z.object({ order: z.number() }),
    needsApproval: true,
    async execute({ order }) {
      await db.insert(refunds).values({ order, method });
      return `Order ${order} is paid back by ${method}.`;
    },
  }),
};
