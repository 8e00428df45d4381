/**
 * What the leader assumes a worker has: bounded, valid for one registration, and forgotten oldest
 * first.
 */
import { expect, it } from "vitest";
import { SentTranscripts } from "../../src/leader/dispatch/sent-transcripts.ts";

it("the leader remembers which events a worker has, until the worker registers again", () => {
  const sent = new SentTranscripts();
  expect(sent.getLastSentEvent("w1", 7, "a\nc")).toBe(0);
  sent.note("w1", 7, "a\nc", 3, 100);
  sent.note("w1", 7, "a\nc", 5, 100);
  expect([
    sent.getLastSentEvent("w1", 7, "a\nc"),
    sent.getLastSentEvent("w1", 7, "b\nc"),
    sent.getLastSentEvent("w2", 7, "a\nc"),
  ]).toEqual([5, 0, 0]);
  expect(sent.getLastSentEvent("w1", 8, "a\nc")).toBe(0);
  sent.note("w1", 8, "b\nc", 2, 100);
  expect([sent.getLastSentEvent("w1", 8, "a\nc"), sent.getLastSentEvent("w1", 8, "b\nc")]).toEqual([
    0, 2,
  ]);
  sent.note("w2", 1, "a\nc", 4, 100);
  sent.forget("w1");
  expect([sent.getLastSentEvent("w1", 8, "b\nc"), sent.getLastSentEvent("w2", 1, "a\nc")]).toEqual([
    0, 4,
  ]);
  sent.clear();
  expect(sent.getLastSentEvent("w1", 8, "b\nc")).toBe(0);
});

it("the leader forgets the least recently used conversations above the size limit of a worker", () => {
  const sent = new SentTranscripts(1_000);
  for (let i = 0; i < 10; i++) sent.note("w1", 1, `${i}`, 1, 100);
  sent.note("w1", 1, "0", 2, 100);
  sent.note("w1", 1, "new", 1, 150);
  sent.note("w2", 1, "0", 1, 1_000);
  const kept = [..."0123456789"].filter((actor) => sent.getLastSentEvent("w1", 1, actor) > 0);
  expect(kept).toEqual(["0", "3", "4", "5", "6", "7", "8", "9"]);
  expect([sent.getLastSentEvent("w1", 1, "new"), sent.getLastSentEvent("w2", 1, "0")]).toEqual([
    1, 1,
  ]);
  sent.note("w2", 1, "huge", 1, 5_000);
  expect([sent.getLastSentEvent("w2", 1, "0"), sent.getLastSentEvent("w2", 1, "huge")]).toEqual([
    0, 0,
  ]);
});
