/**
 * The entry for a new message of a stored chat. It selects the rules that find or open the message's
 * task, by whether Triad or a route of `client.streamChat` has the chat's history.
 */
import { checkSpeakers } from "../../../api/access/chat-rules.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import type { ChatRequest } from "../../chats/chat-request.ts";
import { parseAnswerId } from "../chunks/ui-ids.ts";
import { BrowserChat } from "../in-browser/browser-chat.ts";
import { RouteMessage } from "../route/route-message.ts";
import { takeWithRouteHistory } from "../route/take-message.ts";
import type { RouteRequest, UiRequest } from "../ui-messages.ts";
import { retryOnConflict, type StoredChat } from "./stored-chat.ts";
import { StoredMessage, type Taken } from "./stored-message.ts";

/** @throws TriadError if the request is rejected */
export async function takeStored(
  ports: AdapterPorts,
  caller: ChatRequest["caller"],
  chat: StoredChat,
  request: UiRequest,
): Promise<Taken> {
  checkSpeakers(caller, request.said);
  const { route } = request;
  if (route !== undefined)
    return retryOnConflict(ports, () => takeFromRoute(ports, caller, chat, { ...request, route }));

  if (chat.record() === undefined) await adoptBrowserChat(ports, caller, chat, request);
  return retryOnConflict(ports, () => new StoredMessage(ports, caller, chat, request).take());
}

async function takeFromRoute(
  ports: AdapterPorts,
  caller: ChatRequest["caller"],
  chat: StoredChat,
  request: UiRequest & { readonly route: RouteRequest },
): Promise<Taken> {
  const message = new RouteMessage(ports, caller, chat, request);
  const result = await takeWithRouteHistory(message);
  return result === "startOver" ? takeFromRoute(ports, caller, chat, request) : result;
}

/**
 * Turns a chat whose history the browser has kept into a stored chat, with the conversation that
 * Triad already has for it (S5 in stored-message.ts). If the browser's last answer is from another
 * conversation, nothing is stored.
 */
async function adoptBrowserChat(
  ports: AdapterPorts,
  caller: ChatRequest["caller"],
  chat: StoredChat,
  { messages }: UiRequest,
): Promise<void> {
  const { state } = ports;
  const lastTask = new BrowserChat(ports, caller, chat.id)
    .tasks(chat.user)
    .findLast(({ user }) => user === chat.user);
  const lastAnswer = messages.findLast(({ role }) => role === "assistant");
  if (
    lastTask === undefined ||
    (lastAnswer !== undefined &&
      state.task(parseAnswerId(lastAnswer.id) ?? "")?.conversation !== lastTask.conversation)
  )
    return;
  const [first = { task: lastTask.id }] = state.conversationTasks(lastTask.conversation);
  await ports.commands.write({
    type: "AdoptChat",
    ...chat.names(state.input(first.task)?.input ?? ""),
    task: lastTask.id,
  });
}
