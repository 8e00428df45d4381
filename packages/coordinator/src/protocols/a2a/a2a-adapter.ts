/**
 * Serves the team as an agent of the A2A (Agent2Agent) protocol, over JSON-RPC. Versions 1.0 and
 * 0.3 name their methods differently, so the method's name tells which version the client speaks.
 */
import { z } from "zod";
import type { AdapterCall, ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { readChatHeaders } from "../chats/chat-request.ts";
import { getBaseAddress } from "../session/base-address.ts";
import {
  createResult,
  noMethod,
  RpcError,
  readParams,
  readRpc,
  rpcErrors,
} from "../session/json-rpc.ts";
import { formatDataLine, sendEvents } from "../session/send-events.ts";
import { Session } from "../session/session.ts";
import { agentOf, cardOf, sendCard } from "./card.ts";
import { A2A, errorInfo, noPush } from "./errors.ts";
import { type Sender, takeMessage } from "./messages.ts";
import { ShownTask } from "./shown-task.ts";
import { listTasks } from "./task-list.ts";

/** The methods of 0.3, with their names in 1.0. */
const RENAMED: ReadonlyMap<string, string> = new Map([
  ["message/send", "SendMessage"],
  ["message/stream", "SendStreamingMessage"],
  ["tasks/get", "GetTask"],
  ["tasks/cancel", "CancelTask"],
  ["tasks/resubscribe", "SubscribeToTask"],
  ["agent/getAuthenticatedExtendedCard", "GetExtendedAgentCard"],
]);

const named = z.object({ id: z.string() });
const versionOf = ({ request }: AdapterCall): string =>
  String(request.headers["a2a-version"] || "0.3");
const senderOf = (request: AdapterCall["request"]): Sender => ({
  agent: agentOf(request),
  user: readChatHeaders(request.headers).user,
});

export function a2aAdapter(ports: AdapterPorts): ProtocolAdapter {
  const getAgentCard = (call: AdapterCall): Promise<unknown> =>
    sendCard(ports, call, versionOf(call).startsWith("0."));
  const callA2a = async (call: AdapterCall): Promise<unknown> => {
    const rpc = readRpc(call.request.body);
    if (!/^(?:1\.0|0\.3)(?:\.\d+)?$/.test(versionOf(call)))
      throw new RpcError(A2A.version, "This agent speaks the versions 1.0 and 0.3.");
    const result = await serve(
      call,
      new Session(ports, call.request.caller),
      rpc.method,
      rpc.params,
    );
    if (!(Symbol.asyncIterator in result)) return createResult(rpc, result);
    const lines = async function* (): AsyncGenerator<string> {
      for await (const event of result) yield formatDataLine(createResult(rpc, event));
    };
    return sendEvents(call, lines());
  };
  return {
    operations: { getAgentCard, callA2a, getCardOfAgent: getAgentCard, callAgentByA2a: callA2a },
    sendError: rpcErrors({ codes: { TRIAD_TASK_NOT_FOUND: A2A.noTask }, dataOf: errorInfo }),
  };
}

async function serve(
  call: AdapterCall,
  session: Session,
  method: string,
  params: unknown,
): Promise<object | AsyncIterable<object>> {
  const { request, signal } = call;
  const isOlder = RENAMED.has(method);
  const shown = (task: string): ShownTask =>
    new ShownTask(session, isOlder, task, getBaseAddress(request));
  const found = async (): Promise<string> => (await session.find(readParams(named, params).id)).id;
  switch (RENAMED.get(method) ?? method) {
    case "SendMessage": {
      const { task, waits, complaint } = await takeMessage(session, params, senderOf(request));
      if (waits) for await (const _part of session.follow(task, signal));
      if (waits) await session.cancelIfLeft(call, "a2a", task);
      return shown(task).event("task", shown(task).whole(await session.standing(task), complaint));
    }
    case "SendStreamingMessage": {
      const { task, answered, complaint } = await takeMessage(session, params, senderOf(request));
      return (async function* (): AsyncGenerator<object> {
        try {
          yield* shown(task).answer(signal, answered, complaint);
        } finally {
          await session.cancelIfLeft(call, "a2a", task);
        }
      })();
    }
    // The A2A specification rejects a subscription to a task that has ended. Triad allows it,
    // because a client that reconnects can't know that the task has ended, and still wants the
    // answer.
    case "SubscribeToTask":
      return shown(await found()).subscription(signal);
    case "GetTask": {
      const task = await found();
      return shown(task).whole(await session.standing(task));
    }
    case "CancelTask": {
      const task = await found();
      await session.cancel(task);
      const standing = await session.standing(task);
      const { phase, status } = standing.task;
      if (phase === "ended" && status !== "cancelled")
        throw new RpcError(A2A.hasEnded, `The task has ended already: ${status}.`);
      return shown(task).whole(standing);
    }
    case "ListTasks":
      return listTasks(session, params, getBaseAddress(request));
    case "GetExtendedAgentCard":
      return cardOf(request, session, isOlder);
    default:
      throw /pushNotificationConfig/i.test(method) ? noPush() : noMethod(method);
  }
}
