/** The secretary's model. It makes one call for each move of its message, and keeps no state. */
import type { ServerResponse } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { sendCompletion, type WireRequest } from "../world/chat-completions.ts";
import { type Request, readRing } from "./contract.ts";
import { type Move, nameMove, type Work } from "./script.ts";

/** Long enough for Stop or an edit to come in between. */
const RESPONSE_MS = 100;

interface Call {
  readonly name: string;
  readonly input: object;
}

function findTool(move: Move): string | undefined {
  if (move.do === "timer") return move.of === undefined ? "timer" : "account_alarm";
  if (move.do === "transfer") return "account_transfer";
  if (move.do === "saga") return "account_reserve";
  return move.do === "notes" ? "notes" : undefined;
}

function listCalls({ task, input }: Request): readonly Call[] {
  const ring = readRing(input);
  if (ring !== undefined) return [{ name: "ring", input: { id: ring } }];
  const { moves }: Work = JSON.parse(input);
  return moves.flatMap((move, position) => {
    const name = findTool(move);
    return name === undefined ? [] : { name, input: { id: nameMove(task, position), ...move } };
  });
}

export async function respondAsSecretary(
  request: Request,
  body: WireRequest,
  response: ServerResponse,
): Promise<void> {
  await sleep(RESPONSE_MS);
  const text = JSON.stringify(body.messages);
  for (const [n, { name, input }] of listCalls(request).entries()) {
    const content = `[${request.task} round ${n}]`;
    if (text.includes(content)) continue;
    const call = {
      id: `call${body.messages.length}`,
      function: { name, arguments: JSON.stringify(input) },
    };
    return sendCompletion(body, response, { content, calls: [call], tokens: 1 });
  }
  sendCompletion(body, response, { content: "Finished.", tokens: 1 });
}
