/** The team as an agent of A2A, over JSON-RPC. The name of a method says whether the client speaks 1.0 or 0.3. */
import { z } from "zod";
import { type Caller, THE_OWNER } from "../../api/access/guard.ts";
import type { Door, DoorCall } from "../../api/http/routes/door-routes.ts";
import { Desk } from "../desk/desk.ts";
import { noMethod, RpcError, readParams, readRpc, resultOf, rpcErrors } from "../desk/json-rpc.ts";
import { dataLine, sendEvents } from "../desk/send-events.ts";
import type { DoorPorts } from "../door-ports.ts";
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
const versionOf = ({ request }: DoorCall): string => String(request.headers["a2a-version"] || "0.3");

export function a2aDoor(ports: DoorPorts): Door {
  const getAgentCard = async (call: DoorCall): Promise<object> => {
    void call.reply.header("cache-control", "no-store");
    return cardOf(call.request, new Desk(ports, ports.needsKey ? STRANGER : THE_OWNER), versionOf(call).startsWith("0."));
  };
  const callA2a = async (call: DoorCall): Promise<unknown> => {
    const rpc = readRpc(call.request.body);
    if (!/^(?:1\.0|0\.3)(?:\.\d+)?$/.test(versionOf(call))) throw new RpcError(A2A.version, "This agent speaks the versions 1.0 and 0.3.");
    const result = await serve(call, new Desk(ports, call.request.caller), rpc.method, rpc.params);
    if (!(Symbol.asyncIterator in result)) return resultOf(rpc, result);
    const lines = async function* (): AsyncGenerator<string> {
      for await (const event of result) yield dataLine(resultOf(rpc, event));
    };
    return sendEvents(call, lines());
  };
  return { operations: { getAgentCard, callA2a }, sendError: rpcErrors({ TRIAD_TASK_NOT_FOUND: A2A.noTask }) };
}

async function serve({ request, signal }: DoorCall, desk: Desk, method: string, params: unknown): Promise<object | AsyncIterable<object>> {
  const isOlder = RENAMED.has(method);
  const shown = (task: string): ShownTask => new ShownTask(desk, isOlder, task);
  const found = async (): Promise<string> => (await desk.find(readParams(named, params).id)).id;
  switch (RENAMED.get(method) ?? method) {
    case "SendMessage": {
      const { task, waits, complaint } = await takeMessage(desk, params, agentOf(request));
      if (waits) for await (const _part of desk.follow(task, signal));
      return shown(task).event("task", shown(task).whole(await desk.standing(task), complaint));
    }
    case "SendStreamingMessage": {
      const { task, answered, complaint } = await takeMessage(desk, params, agentOf(request));
      return shown(task).events(signal, answered, complaint);
    }
    // A2A refuses this for a task that has ended. But a client that comes back can't know that, and wants the answer.
    case "SubscribeToTask":
      return shown(await found()).events(signal);
    case "GetTask": {
      const task = await found();
      return shown(task).whole(await desk.standing(task));
    }
    case "CancelTask": {
      const task = await found();
      await desk.cancel(task);
      const standing = await desk.standing(task);
      const { phase, status } = standing.task;
      if (phase === "ended" && status !== "cancelled") throw new RpcError(A2A.hasEnded, `The task has ended already: ${status}.`);
      return shown(task).whole(standing);
    }
    case "ListTasks":
      return listTasks(desk, params);
    case "GetExtendedAgentCard":
      return cardOf(request, desk, isOlder);
    default:
      throw /pushNotificationConfig/i.test(method) ? noPush() : noMethod(method);
  }
}
