/** A request whose connection broke gets its task again, but not for ever. */
import { expect, it } from "vitest";
import { finished, openTask, pick, ready } from "./memory-state.ts";

const AT = Date.UTC(2026, 0, 1);
const MINUTE = 60_000;
const sender = { digest: "request", chat: "chat" };

it.each([
  ["running", 60, "t1"],
  ["completed", 10, "t1"],
  ["completed", 11, "t2"],
  ["cancelled", 0, "t2"],
])("the task is %s, and the request comes again after %i minutes", (status, minutes, task) => {
  const state = ready();
  state.one(openTask("t1", { sender, assign: [pick(state, "t1", 1, "alice", "w1")] }), AT);
  state.one({ type: "NoteRequest", digest: sender.digest, task: "t1", isLeft: true }, AT);
  if (status === "completed") state.one(finished(state, "t1"), AT);
  if (status === "cancelled")
    state.one(
      {
        type: "EndTask",
        task: "t1",
        status,
        error: { code: "TRIAD_CANCELLED", message: "" },
        assign: [],
      },
      AT,
    );
  expect(state.one(openTask("t2", { sender }), AT + minutes * MINUTE)).toMatchObject({ task });
});
