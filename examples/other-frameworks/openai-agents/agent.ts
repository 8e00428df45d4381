/** An agent of the OpenAI Agents SDK. It knows nothing of Triad. */
import { Agent, setTracingDisabled, tool } from "@openai/agents";
import { changeSeat, chargeFee, INSTRUCTIONS, order } from "../airline.ts";

setTracingDisabled(true);

export const agent = new Agent({
  name: "Seats",
  instructions: INSTRUCTIONS,
  tools: [
    tool({
      name: "charge_fee",
      description: "charges the fee",
      parameters: order,
      execute: chargeFee,
    }),
    tool({
      name: "change_seat",
      description: "changes the seat",
      parameters: order,
      execute: changeSeat,
      needsApproval: true,
    }),
  ],
});
