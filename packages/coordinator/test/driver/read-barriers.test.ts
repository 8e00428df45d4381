/** Linearizable reads while the leader is slow. */
import { limits } from "@triad/protocol";
import { BUSY_LEADER_MS } from "@triad/protocol/internal";
import { expect, it } from "vitest";
import type { ReadIndexError } from "../../src/log/driver/ports.ts";
import { ReadBarriers } from "../../src/log/driver/read-barriers.ts";

function setUp() {
  let nowMs = 0;
  const barriers = new ReadBarriers({ monotonicMs: () => nowMs }, () => 0.5);
  const requests: Uint8Array[] = [];
  const outcomes: (number | string | undefined)[] = [];
  const ask = (): void => barriers.ask((context) => void requests.push(context));
  return {
    barriers,
    requests,
    read(): void {
      const place = outcomes.push(undefined) - 1;
      barriers.add().then(
        (index) => (outcomes[place] = index),
        ({ reason }: ReadIndexError) => (outcomes[place] = reason),
      );
      ask();
    },
    wait(ms: number, eachTick: () => void = () => undefined): void {
      for (const endMs = nowMs + ms; nowMs < endMs; ) {
        nowMs += 50;
        eachTick();
        barriers.tick();
        ask();
      }
    },
    answer(request: number, index: number): void {
      barriers.answer({ index, requestContext: requests[request] as Uint8Array });
      ask();
    },
    outcomes: (): Promise<typeof outcomes> => Promise.resolve().then(() => outcomes),
  };
}

it("a late answer counts for the reads that began before its request, and for no others", async () => {
  const { read, wait, answer, outcomes, requests } = setUp();
  read();
  wait(3_000);
  read();
  expect(requests.length).toBeGreaterThan(1);
  answer(0, 7);
  expect(await outcomes()).toEqual([7, undefined]);
});

it("the answer to a later request makes up for a lost one", async () => {
  const { read, wait, answer, outcomes } = setUp();
  read();
  wait(600);
  answer(1, 7);
  expect(await outcomes()).toEqual([7]);
});

it("many reads cause no more requests than a few while the leader does not answer", async () => {
  const { read, answer, outcomes, requests } = setUp();
  for (let n = 0; n < 500; n++) read();
  expect(requests).toHaveLength(2);
  answer(0, 7);
  answer(2, 9);
  expect(await outcomes()).toEqual([7, ...Array.from({ length: 499 }, () => 9)]);
  expect(requests).toHaveLength(3);
});

it.each([
  ["silent", limits.SILENT_LEADER_MS],
  ["busy", BUSY_LEADER_MS],
])("a read waits for a %s leader for %i ms", async (leader, waitMs) => {
  const { barriers, read, wait, outcomes } = setUp();
  const eachTick = (): void => (leader === "busy" ? barriers.noteCommit() : undefined);
  read();
  wait(waitMs - 50, eachTick);
  expect(await outcomes()).toEqual([undefined]);
  wait(50, eachTick);
  expect(await outcomes()).toEqual(["timeout"]);
});

it("the late answer of an earlier leader counts for no read", async () => {
  const { barriers, read, answer, outcomes } = setUp();
  read();
  barriers.failAsked("leaderChanged");
  read();
  answer(0, 7);
  expect(await outcomes()).toEqual(["leaderChanged", undefined]);
});
