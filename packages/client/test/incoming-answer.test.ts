/** Reassembles answers over NATS, with any speed of the reader and any split into pieces. */
import { type ApiAnswer, limits } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { IncomingAnswer } from "../src/nats/incoming-answer.ts";

const HEAD = { status: 200, contentType: "text/plain", retryAfter: "" };

function piecesOf(
  bytes: Uint8Array,
  cuts: readonly number[],
  beats: readonly number[],
): ApiAnswer[] {
  const ends = [...new Set(cuts.map((cut) => cut % (bytes.length + 1)))].sort((a, b) => a - b);
  const parts = [...ends, bytes.length].map((end, i) => bytes.subarray(ends[i - 1] ?? 0, end));
  // Inserts empty pieces (beats) between them, even before the head.
  for (const at of beats) parts.splice(at % parts.length, 0, new Uint8Array(0));
  let headless = true;
  return parts.map((part, i) => {
    const head = headless && (part.length > 0 || i === parts.length - 1) ? { head: HEAD } : {};
    if ("head" in head) headless = false;
    return { kind: "apiAnswer", n: i + 1, ...head, bytes: part, last: i === parts.length - 1 };
  });
}

/** A sender that respects the acknowledgements. */
function wired(pieces: readonly ApiAnswer[]) {
  const seen = { taken: 0, sent: 0, underWayMax: 0, stopped: false, ended: 0, asked: 0 };
  const send = (): void => {
    while (seen.sent < pieces.length && seen.sent - seen.taken < limits.API_PIECES_MAX) {
      const piece = pieces[seen.sent++];
      seen.underWayMax = Math.max(seen.underWayMax, seen.sent - seen.taken);
      if (piece !== undefined) answer.receive(piece, 0);
    }
  };
  const answer: IncomingAnswer = new IncomingAnswer(
    {
      took: (n, asks) => {
        if (asks) seen.asked++;
        seen.taken = Math.max(seen.taken, n);
        queueMicrotask(send);
      },
      stop: () => {
        seen.stopped = true;
      },
      ended: () => {
        seen.ended++;
      },
    },
    0,
  );
  return { answer, seen, send };
}

describe("an answer over NATS", () => {
  it("is complete however it is split, and its sender is never too far ahead of the reader", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.uint8Array({ maxLength: 300 }),
        fc.array(fc.nat(1000), { maxLength: 60 }),
        fc.array(fc.nat(60), { maxLength: 10 }),
        async (bytes, cuts, beats) => {
          const { answer, seen, send } = wired(piecesOf(bytes, cuts, beats));
          send();
          const response = await answer.response;
          expect(response.status).toBe(200);
          expect(new Uint8Array(await response.arrayBuffer())).toEqual(bytes);
          expect([seen.stopped, seen.ended]).toEqual([false, 1]);
          expect(seen.underWayMax).toBeLessThanOrEqual(limits.API_PIECES_MAX);
        },
      ),
    );
  });

  it("fails if a piece is missing, and ignores a duplicate", async () => {
    const pieces = piecesOf(new TextEncoder().encode("one two three"), [4, 8], []);
    const { answer, seen } = wired(pieces);
    const [first, second, third] = pieces as [ApiAnswer, ApiAnswer, ApiAnswer];
    answer.receive(first, 0);
    answer.receive(first, 0);
    const text = (await answer.response).text();
    answer.receive(third, 0);
    await expect(text).rejects.toThrow("piece 2 ");
    expect([seen.stopped, seen.ended]).toEqual([true, 1]);
    answer.receive(second, 0);
    expect(seen.ended).toBe(1);
  });

  it("is requested again after two missed beats, and fails after API_SILENT_MS", async () => {
    const { answer, seen } = wired([]);
    answer.check(limits.API_BEAT_MS);
    expect(seen.asked).toBe(0);
    answer.check(2 * limits.API_BEAT_MS + 1);
    expect(seen.asked).toBe(1);
    answer.check(limits.API_SILENT_MS + 1);
    await expect(answer.response).rejects.toThrow("sent nothing for");
    expect(seen.stopped).toBe(true);
  });

  it("waits for a slow reader without a limit", async () => {
    const { answer, send } = wired(piecesOf(new TextEncoder().encode("text"), [], []));
    send();
    const response = await answer.response;
    answer.check(10 * limits.API_SILENT_MS);
    expect(await response.text()).toBe("text");
  });

  it("is stopped at the sender if its reader cancels it", async () => {
    const { answer, seen, send } = wired(
      piecesOf(
        new Uint8Array(1000),
        Array.from({ length: 60 }, (_, i) => i * 16),
        [],
      ),
    );
    send();
    await (await answer.response).body?.cancel();
    expect(seen.stopped).toBe(true);
  });
});
