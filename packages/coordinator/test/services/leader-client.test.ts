/** Forwarding commands to the leader from another coordinator. */
import { FEATURE_LEVEL } from "@triad/protocol";
import { expect, it } from "vitest";
import { LeaderClient } from "../../src/api/requests/leader-client.ts";
import type { ForwardOutcome } from "../../src/ports.ts";
import { openTask } from "../state/memory-state.ts";

it("a command that the leader can't read is refused at once as a bad request", async () => {
  const refused: ForwardOutcome = { kind: "refused", code: "TRIAD_FRAME_INVALID", message: "frame refused" };
  const client = new LeaderClient({
    self: "c2",
    levels: { refusal: () => undefined },
    clock: { monotonicMs: () => 0, wallMs: () => 0, schedule: () => () => undefined, soon: () => undefined },
    messenger: { connected: true, forward: () => Promise.resolve(refused) },
    replica: { leads: false, leader: "c1", level: FEATURE_LEVEL, propose: () => Promise.reject(new Error("it does not lead")) },
  });
  expect(await client.propose(openTask("t"))).toMatchObject({ outcome: "refused", code: "TRIAD_BAD_REQUEST" });
});
