/** The team as an agent of A2A, over JSON-RPC. The name of a method says whether the client speaks 1.0 or 0.3. */
import { z } from "zod";
import { type Caller, THE_OWNER } from "../../api/access/guard.ts";
import type { AdapterCall, ProtocolAdapter } from "../../api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../adapter-ports.ts";
import { noMethod, RpcError, readParams, readRpc, resultOf, rpcErrors } from "../session/json-rpc.ts";
import { dataLine, sendEvents } from "../session/send-events.ts";
import { Session } from "../session/session.ts";
import { agentOf, cardOf } from "./card.ts";
import { A2A, noPush, takeMessage } from "./messages.ts";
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
/** Everybody may read the card. Where keys are needed, only the extended card names the agents. */
const STRANGER: Caller = { who: "", can: [], space: "" };

const named = z.object({ id: z.string() });
const versionOf = ({ request }: AdapterCall): string => String(request.headers["a2a-version"] || "0.3");

export function a2aAdapter(ports: AdapterPorts): ProtocolAdapter {
  const getAgentCard = async (call: AdapterCall): Promise<object> => {
    void call.reply.header("cache-control", "no-store");
    return cardOf(call.request, new Session(ports, ports.needsKey ? STRANGER : THE_OWNER), versionOf(call).startsWith("0."));
  };
  const callA2a = async (call: AdapterCall): Promise<unknown> => {
    const rpc = readRpc(call.request.body);
    if (!/^(?:1\.0|0\.3)(?:\.\d+)?$/.test(versionOf(call))) throw new RpcError(A2A.version, "This agent speaks the versions 1.0 and 0.3.");
    const result = await serve(call, new Session(ports, call.request.caller), rpc.method, rpc.params);
    if (!(Symbol.asyncIterator in result)) return resultOf(rpc, result);
    const lines = async function* (): AsyncGenerator<string> {
      for await (const event of result) yield dataLine(resultOf(rpc, event));
    };
    return sendEvents(call, lines());
  };
  return { operations: { getAgentCard, callA2a }, sendError: rpcErrors({ codes: { TRIAD_TASK_NOT_FOUND: A2A.noTask } }) };
}

async function serve(call: AdapterCall, session: Session, method: string, params: unknown): Promise<object | AsyncIterable<object>> {
  const { request, signal } = call;
  const isOlder = RENAMED.has(method);
  const shown = (task: string): ShownTask => new ShownTask(session, isOlder, task);
  const found = async (): Promise<string> => (await session.find(readParams(named, params).id)).id;
  switch (RENAMED.get(method) ?? method) {
    case "SendMessage": {
      const { task, waits, complaint } = await takeMessage(session, params, agentOf(request));
      if (waits) for await (const _part of session.follow(task, signal));
      if (waits) await session.cancelIfLeft(call, "a2a", task);
      return shown(task).event("task", shown(task).whole(await session.standing(task), complaint));
    }
    case "SendStreamingMessage": {
      const { task, answered, complaint } = await takeMessage(session, params, agentOf(request));
      return shown(task).events(signal, answered, complaint);
    }
    // A2A refuses this for a task that has ended. But a client that comes back can't know that, and wants the answer.
    case "SubscribeToTask":
      return shown(await found()).events(signal);
    case "GetTask": {
      const task = await found();
      return shown(task).whole(await session.standing(task));
    }
    case "CancelTask": {
      const task = await found();
      await session.cancel(task);
      const standing = await session.standing(task);
      const { phase, status } = standing.task;
      if (phase === "ended" && status !== "cancelled") throw new RpcError(A2A.hasEnded, `The task has ended already: ${status}.`);
      return shown(task).whole(standing);
    }
    case "ListTasks":
      return listTasks(session, params);
    case "GetExtendedAgentCard":
      return cardOf(request, session, isOlder);
    default:
      throw /pushNotificationConfig/i.test(method) ? noPush() : noMethod(method);
  }
}
