import { type ErrorCode, TriadError } from "@triad/protocol";
import { describe, expect, it, vi } from "vitest";
import type { AdapterPorts } from "../../src/protocols/adapter-ports.ts";
import { Session } from "../../src/protocols/session/session.ts";

describe.each<[string, (session: Session) => Promise<void>]>([
  ["the record of a client's disconnection", (session) => session.left("digest", "t")],
  [
    "the cancellation after a client's disconnection",
    (session) => session.cancelIfLeft({ hasLeft: () => true }, "openai", "t"),
  ],
])("%s", (_name, run) => {
  function createSession(code: ErrorCode): Session {
    const reject = (): Promise<never> => Promise.reject(new TriadError(code));
    const ports = { state: { task: vi.fn() }, commands: { write: reject, cancel: reject } };
    const session = new Session(ports as unknown as AdapterPorts, { who: "a", can: [], space: "" });
    vi.spyOn(session, "team").mockReturnValue({ cancelOnDisconnect: ["openai"] });
    return session;
  }

  it("does not fail if the task was deleted", async () => {
    await expect(run(createSession("TRIAD_TASK_NOT_FOUND"))).resolves.toBeUndefined();
  });

  it("passes on other errors", async () => {
    const code = "TRIAD_UNKNOWN_OUTCOME";
    await expect(run(createSession(code))).rejects.toMatchObject({ code });
  });
});
