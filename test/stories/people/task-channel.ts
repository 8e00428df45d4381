/** A program that submits tasks through Triad's own API. */
import type { SubmitRequest } from "triad/client";
import { CHAT, type Play, USER } from "../play.ts";
import type { Message } from "../script/story.ts";
import type { Channel } from "./channel.ts";
import { unlessRefused } from "./requests.ts";

const DEADLINE_MS = 4_000;

export function createTaskChannel(play: Play): Channel {
  return {
    async say(input, message) {
      const submitting = play.client.submit({
        input,
        conversation: CHAT,
        user: message?.user ?? USER,
        ...(play.story.isHandWritten && { to: "scribe" }),
        ...(message && createOptions(message)),
      });
      const mayBeRefused = message?.whenBusy === "reject";
      const task = await (mayBeRefused
        ? unlessRefused(submitting, "TRIAD_CONVERSATION_BUSY")
        : submitting);
      if (task && message) play.messages.set(task.id, message);
    },
  };
}

function createOptions({
  whenBusy,
  hasDeadline,
  budget,
  ensemble,
}: Message): Partial<SubmitRequest> {
  const writer = ensemble === "merge" && { by: { to: "writer" } };
  return {
    ...(whenBusy && { whenBusy }),
    ...(hasDeadline && { deadlineMs: DEADLINE_MS }),
    ...(budget && { budgetUsd: budget - 0.5 }),
    ...(ensemble && {
      requires: { vote: 1 },
      strategy: { kind: "ensemble", agents: 2, aggregate: ensemble, ...writer },
    }),
  };
}
