/**
 * A simulated model with OpenAI's chat completions API, without streaming. It thinks, charges the
 * fee, changes the seat, and repeats the last result.
 */
import { createServer, type Server } from "node:http";
import { json } from "node:stream/consumers";

const TOOLS = ["charge_fee", "change_seat"];

/**
 * @param before is awaited before each answer, with the number of the tools' results so far, and
 *   the messages
 */
export function simulatedModel(
  before?: (results: number, messages: readonly unknown[]) => unknown,
): Server {
  return createServer(async (request, response) => {
    if (request.method !== "POST") return void response.writeHead(405).end();
    const { messages } = (await json(request)) as {
      messages: { role: string; content: unknown }[];
    };
    const results = messages.filter(({ role }) => role === "tool");
    await before?.(results.length, messages);
    const name = TOOLS[results.length];
    const call = {
      id: crypto.randomUUID(),
      type: "function",
      function: { name, arguments: '{"seat":"12A"}' },
    };
    const said =
      name === undefined
        ? { content: `Result: ${results.at(-1)?.content}` }
        : { content: null, reasoning_content: `I need ${name}.`, tool_calls: [call] };
    const choices = [
      {
        index: 0,
        message: { role: "assistant", ...said },
        finish_reason: name === undefined ? "stop" : "tool_calls",
      },
    ];
    response.writeHead(200, { "content-type": "application/json" });
    response.end(
      JSON.stringify({
        id: crypto.randomUUID(),
        choices,
        usage: { prompt_tokens: 10, completion_tokens: 5, total_tokens: 15 },
      }),
    );
  });
}

if (import.meta.main) simulatedModel().listen(8080, "127.0.0.1");
