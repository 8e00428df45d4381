/** A chat without an id never enters another chat's conversation, however many begin alike. */
import { limits } from "@triad/protocol";
import { expect, it } from "vitest";
import { ChatDigests, type ChatRequest } from "../../src/protocols/chats/chat-request.ts";
import { findEarlierTask } from "../../src/protocols/chats/earlier-task.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { openTask, ready, sha256 } from "../state/memory-state.ts";

const GREETING = { by: "user", text: "Hi" };

/** Gives each answer to a chat of its own, and returns the task that a chat continues. */
function findAmong(answers: readonly string[], shown: string): string | undefined {
  const request: ChatRequest = {
    caller: { who: "web", space: "", can: ["submit"] },
    body: null,
    said: [GREETING, { by: "assistant", text: shown }, { by: "user", text: "Go on" }],
    inBody: {},
    inHeaders: {},
    repeats: false,
  };
  const digests = new ChatDigests(request, sha256);
  const state = ready();
  for (const n of answers.keys()) {
    const sender = { digest: sha256(Uint8Array.of(n, n >> 8)), chat: digests.chat([GREETING]) };
    state.one(openTask(`t${n}`, { conversation: `c${n}`, sender }), 2_000);
  }
  const ended = Object.assign(Object.create(state), {
    task: (id: string) => ({
      ...state.get(keys.task(id)),
      status: "completed",
      phase: "ended",
      output: answers[Number(id.slice(1))],
    }),
  });
  return findEarlierTask({ state: ended, request, digests, isRepeatedIn: () => false }, 1)?.task.id;
}

const crowd = (length: number): string[] => Array.from({ length }, (_, n) => `Answer ${n}.`);

it("finds its own task after many others", () => {
  expect(findAmong(["Hello.", ...crowd(limits.REQUESTS_KEPT)], "Hello.")).toBe("t0");
});

it.each([limits.REQUESTS_KEPT, 1_100])("takes no equal task that came %i tasks later", (length) => {
  expect(findAmong(["Hello.", ...crowd(length), "Hello."], "Hello.")).toBeUndefined();
});
