/** Sending one answer over NATS: flow control, beats and the end. */
import { type ApiAnswer, limits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { OutgoingAnswer } from "../../src/nats/api-answer.ts";

function outgoing(): { readonly answer: OutgoingAnswer; readonly sent: ApiAnswer[] } {
  const sent: ApiAnswer[] = [];
  return { answer: new OutgoingAnswer((piece) => void sent.push(piece), 0), sent };
}

describe("an answer over NATS", () => {
  it("pauses at the limit of unacknowledged pieces", async () => {
    const { answer, sent } = outgoing();
    for (let n = 1; n <= limits.API_PIECES_MAX; n++) {
      expect(await answer.room()).toBe(true);
      answer.send(0, { bytes: Uint8Array.of(n) });
    }
    let hasRoom = false;
    const waiting = answer.room().then((room) => {
      hasRoom = room;
    });
    await Promise.resolve();
    expect(hasRoom).toBe(false);
    answer.took(1, 0);
    await waiting;
    expect(hasRoom).toBe(true);
    expect(sent.map(({ n }) => n)).toEqual(
      Array.from({ length: limits.API_PIECES_MAX }, (_, i) => i + 1),
    );
  });

  it("sends one keep-alive until it is acknowledged, and measures how long the reader is silent", () => {
    const { answer, sent } = outgoing();
    answer.beat(limits.API_BEAT_MS - 1);
    expect(sent).toHaveLength(0);
    answer.beat(limits.API_BEAT_MS);
    answer.beat(3 * limits.API_BEAT_MS);
    expect(sent).toMatchObject([{ n: 1, bytes: new Uint8Array(0), last: false }]);
    expect(answer.stalledMs(3 * limits.API_BEAT_MS)).toBe(2 * limits.API_BEAT_MS);
    answer.took(1, 3 * limits.API_BEAT_MS);
    expect(answer.stalledMs(9 * limits.API_BEAT_MS)).toBe(0);
    answer.beat(4 * limits.API_BEAT_MS);
    expect(sent).toHaveLength(2);
  });

  it("sends nothing after it is stopped, and ignores acknowledgements of pieces that were never sent", async () => {
    const { answer, sent } = outgoing();
    answer.send(0, {});
    answer.took(7, 0);
    expect(answer.stalledMs(5)).toBe(5);
    answer.stop();
    expect(await answer.room()).toBe(false);
    answer.send(0, { last: true });
    expect(sent).toHaveLength(1);
  });
});
