/** A coordinator may have a record before it has the record's large text. */
import type { StoredBody } from "@triad/protocol";
import { expect, test } from "vitest";
import { loadInputText, WholeRequests } from "../../src/api/views/whole-requests.ts";
import type { HistoryReader } from "../../src/ports.ts";
import { readChatMessage } from "../../src/rules/state/features/chats/chat-store.ts";
import { keys } from "../../src/rules/state/records/keys.ts";

const body: StoredBody = { ref: "a".repeat(64), bytes: 10, chunks: ["b".repeat(64)] };
const records = new Map<string, object>([
  [keys.chatMessage("t"), { replies: [{ message: "m1", text: "whole", body }] }],
  [keys.input("t"), { input: "whole", inputBody: body, observations: [] }],
]);
const stored = { get: (key: string) => records.get(key) } as HistoryReader;

function failToRead(): never {
  throw new Error("still fetching");
}

test("only the text of a large reply needs its body", () => {
  const [reply] = readChatMessage(new WholeRequests(stored, failToRead), "t").replies ?? [];
  expect(reply?.message).toBe("m1");
  expect(() => reply?.text).toThrow("still fetching");
});

test("a large reply has its whole text once the body is there", () => {
  const { replies } = readChatMessage(new WholeRequests(stored, () => "whole text"), "t");
  expect(replies).toEqual([{ message: "m1", text: "whole text" }]);
});

test("a stream waits for a large input that this coordinator lacks", async () => {
  const state = new WholeRequests(stored, failToRead);
  expect(await loadInputText(state, "t", async () => "whole text")).toBe("whole text");
});
