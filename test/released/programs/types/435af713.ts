/** Uses of the types that compiled with 435af713, and that a comparison of declarations can't check. Only the compiler reads this file. Never change a line. */
import { defineTool, type ToolCallOptions, type ToolContext } from "triad";
import { z } from "zod";

const seat = { description: "Holds a seat.", inputSchema: z.object({ seat: z.string() }) };
const audit = (call: ToolContext, options: ToolCallOptions): string => `${call.user} ${options.key}`;
const count = (messages: { role: "user"; content: string }[]): number => messages.length;
const asText = (value: string): unknown => ({ type: "text", value });

export const tools: unknown[] = [
  defineTool({ ...seat, execute: (_input, call) => audit(call, call) + count(call.messages) }),
  defineTool({ ...seat, toModelOutput: ({ output }) => asText(output), execute: (input) => input.seat }),
  defineTool({ ...seat, execute: (input) => input.seat, toModelOutput: ({ output }: { output: "3A" }) => asText(output) }),
];
