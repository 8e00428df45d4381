/**
 * Builds the task for a chat agent from a request of `client.runChat`: chooses the agent, checks
 * the approvals in the messages, and packs the messages for storage (chat-pieces.ts).
 */
import { hash } from "node:crypto";
import { TriadError } from "@triad/protocol";
import {
  CHAT_APPROVALS_MAX,
  type ChatAgentRequest,
  listUiApprovals,
  nameApproval,
} from "@triad/protocol/internal";
import { CONTINUED_ANSWER } from "../../rules/state/features/chats/chat-agents.ts";
import { isUnusedApproval } from "../../rules/state/features/chats/chat-approvals.ts";
import { getSkillIndex } from "../../rules/state/store/skill-index.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { packRequest } from "./chat-pieces.ts";

interface Message {
  readonly role: string;
  readonly parts: readonly { readonly type: string; readonly text?: unknown }[];
}

interface RouteRequest {
  readonly space: string;
  readonly user: string | undefined;
  /** Undefined for a new chat. */
  readonly conversation: string | undefined;
  readonly agent?: string | undefined;
  readonly messages: readonly Message[];
  readonly body?: unknown;
}

interface ChatAgentOrder {
  readonly to: string;
  /** A text for display, titles and scores. The agent does not read it. */
  readonly input: string;
  readonly chatRequest: ChatAgentRequest;
}

/** @throws TriadError TRIAD_AGENT_UNKNOWN, TRIAD_BODY_TOO_LARGE */
export function buildChatAgentOrder(state: StateReader, request: RouteRequest): ChatAgentOrder {
  const { space, user, conversation, messages, body = {} } = request;
  const to = request.agent ?? findOnlyChatAgent(state);

  // The keys of the approvals that no call has used yet. `kept` has those that the user has not
  // denied.
  const [kept, denied] = [new Set<string>(), new Set<string>()];
  for (const approval of listUiApprovals(messages)) {
    const key = hash("sha256", nameApproval(space, user, approval.approvalId, approval.toolCallId));
    if (isUnusedApproval(state, key)) {
      (approval.state === "denied" ? denied : kept).add(key);
    }
  }
  if (kept.size + denied.size > CHAT_APPROVALS_MAX) {
    const message = `A request may have ${CHAT_APPROVALS_MAX} open approvals.`;
    throw new TriadError("TRIAD_BODY_TOO_LARGE", message);
  }

  const pieces = packRequest(state, conversation, body, messages);
  const chatRequest = { ...pieces, kept: [...kept], denied: [...denied] };
  return { to, input: describeMessage(messages.at(-1)), chatRequest };
}

function findOnlyChatAgent(state: StateReader): string {
  if (state.team() === undefined) {
    throw new TriadError("TRIAD_NO_TEAM", "no team is registered yet");
  }
  const [first, ...others] = getSkillIndex(state).chatAgents;
  if (first === undefined) {
    const message =
      "The team has no agent of `defineChatAgent`. For those of `defineAgent`, call `client.streamChat`.";
    throw new TriadError("TRIAD_AGENT_UNKNOWN", message);
  }
  if (others.length > 0) {
    const message = "The team has several chat agents, so name one in `agent`.";
    throw new TriadError("TRIAD_AGENT_UNKNOWN", message);
  }
  return first;
}

function describeMessage(last: Message | undefined): string {
  if (last?.role === "assistant") {
    return CONTINUED_ANSWER;
  }
  const texts = last?.parts.flatMap(({ type, text }) => (type === "text" ? String(text) : []));
  return texts?.join("\n").toWellFormed().trim() || "[A message without text.]";
}
