/** A transfer has no time limit while it makes progress. */
import { expect, it } from "vitest";
import { SnapshotSender } from "../../src/log/snapshot/snapshot-sender.ts";
import { createMessage } from "../../src/raft/message.ts";
import { CONF_STATE } from "./virtual-cluster.ts";

const BYTES = 1_000_000;

it.each([
  ["receives", (second: number) => second, []],
  ["checks the image", () => BYTES, []],
  ["asks for the same bytes", () => 5, ["failed"]],
])("a peer that %s for an hour", (_, getOffset, expected) => {
  let second = 0;
  let pass = (): void => undefined;
  const reports: string[] = [];
  const snapshot = { index: 1, term: 1, confState: CONF_STATE, data: new Uint8Array(0) };
  const digest = new Uint8Array(32);
  const sender = new SnapshotSender({
    bus: { connected: false },
    clock: {
      monotonicMs: () => second * 1_000,
      schedule(_ms: number, run: () => void) {
        pass = run;
      },
    },
    images: { use: () => ({ snapshot, digest, bytes: BYTES }) },
    driver: () => ({ reportSnapshot: (_to: number, status: string) => reports.push(status) }),
    note: () => undefined,
  } as never);
  sender.send(createMessage("MsgSnap", 2, { snapshot }));
  for (; second < 3_600; second++) {
    sender.receive(2, { kind: "want", digest, offset: getOffset(second), until: 0, rewind: false });
    pass();
  }
  expect(reports).toEqual(expected);
});
