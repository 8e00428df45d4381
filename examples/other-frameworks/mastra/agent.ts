/** The settings of an agent of Mastra. They know nothing of Triad. */
import { createTool } from "@mastra/core/tools";
import { changeSeat, chargeFee, INSTRUCTIONS, order } from "../airline.ts";

export const settings = {
  id: "seats",
  name: "Seats",
  instructions: INSTRUCTIONS,
  tools: {
    charge_fee: createTool({
      id: "charge_fee",
      description: "charges the fee",
      inputSchema: order,
      execute: chargeFee,
    }),
    change_seat: createTool({
      id: "change_seat",
      description: "changes the seat",
      inputSchema: order,
      execute: changeSeat,
      requireApproval: true,
    }),
  },
};
