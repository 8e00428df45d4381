/**
 * The server that users of a library write themselves: it takes a message, and streams the agent's
 * answer as server-sent events.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { json } from "node:stream/consumers";

export interface Order {
  readonly to: "support" | "coder";
  readonly conversation: string;
  /** Without it, the order approves the call that the conversation waits for. */
  readonly input?: string;
}

/** Returns the agent's answer, or undefined if it waits for an approval. */
export type Work = (order: Order, onText: (text: string) => void) => Promise<string | undefined>;

/** Listens on the port in the program's first argument. */
export function serveChats(work: Work): void {
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const emit = (event: string, text: string): void =>
      void response.write(`event: ${event}\ndata: ${JSON.stringify(text)}\n\n`);
    response.setHeader("content-type", "text/event-stream");
    try {
      if (request.method !== "POST") return;
      const output = await work((await json(request)) as Order, (text) => emit("delta", text));
      emit(output === undefined ? "waiting" : "completed", output ?? "");
    } catch (error) {
      emit("failed", String(error));
    } finally {
      response.end();
    }
  };
  const server = createServer(
    { keepAliveTimeout: 3_600_000 },
    (request, response) => void answer(request, response),
  );
  server.listen({ port: Number(process.argv[2]), host: "127.0.0.1", backlog: 16_384 });
  process.once("SIGTERM", () => process.exit(0)); // so that Node writes a profile
}
