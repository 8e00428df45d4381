/** Gives a checked step what a worker would read from its cluster, through the HTTP API. */
import { decodeMessage, type Message, type StepReply, TriadError } from "@triad/protocol";
import type { StepRead } from "@triad/protocol/internal";
import type { TranscriptReader } from "../ports.ts";

/** Resolves with the `reply` of POST /v1/waiting-steps/read. */
export type ReadForStep = (request: StepRead) => Promise<string>;

export function createClusterReader(read: ReadForStep): TranscriptReader {
  const readMessage = async (request: StepRead): Promise<Message> =>
    decodeMessage(Buffer.from(await read(request), "base64")).message;

  return {
    readBody: ({ ref, bytes, chunks }) => read({ kind: "readBody", body: { ref, bytes, chunks } }),
    async read(conversation, from, to) {
      const reply = await readMessage({ kind: "readTranscript", conversation, from, to });
      return reply.kind === "transcript" ? reply.events : [];
    },
    async ask(request) {
      if (request.kind === "writeFile")
        throw new TriadError("TRIAD_NOT_AVAILABLE", "a check can't store a file");
      return (await readMessage(request)) as StepReply;
    },
  };
}
