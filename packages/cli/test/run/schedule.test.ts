/**
 * Tests rules S1–S4 of schedule.ts: the order of lines in random batches, with tasks that end in
 * random order.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { PER_CONVERSATION, Schedule } from "../../src/run/schedule.ts";

interface Line {
  readonly line: number;
  readonly conversation?: string;
}

const batch = fc
  .array(fc.option(fc.constantFrom("a", "b", "c"), { nil: undefined }), { maxLength: 60 })
  .map((names) =>
    names.map(
      (conversation, index): Line => ({
        line: index + 1,
        ...(conversation === undefined ? {} : { conversation }),
      }),
    ),
  );

describe("the schedule of a batch", () => {
  it("returns every line once, within its limits, and always the first line that may run", () => {
    fc.assert(
      fc.property(
        batch,
        fc.integer({ min: 1, max: 8 }),
        fc.infiniteStream(fc.nat()),
        (lines, concurrency, choices) => {
          const schedule = new Schedule(lines, concurrency);
          const pick = (count: number): number => (choices.next().value as number) % count;
          const [submitting, accepted, done]: [Line[], Line[], Line[]] = [[], [], []];
          const out = new Set<number>();
          const mayRun = (line: Line): boolean => {
            if (out.has(line.line)) return false;
            const same = lines.filter(
              (other) =>
                line.conversation !== undefined && other.conversation === line.conversation,
            );
            const earlier = same.filter((other) => other.line < line.line);
            if (!earlier.every((other) => out.has(other.line) && !submitting.includes(other)))
              return false; // S2
            return (
              same.filter((other) => submitting.includes(other) || accepted.includes(other))
                .length < PER_CONVERSATION
            ); // S4
          };
          for (;;) {
            const running = submitting.length + accepted.length;
            const expected = running < concurrency ? lines.find(mayRun) : undefined; // S1, S3
            const next = schedule.next();
            expect(next).toBe(expected);
            if (next !== undefined) {
              out.add(next.line);
              submitting.push(next);
              if (pick(2) === 0) continue;
            }
            if (submitting.length + accepted.length === 0) break;
            if (submitting.length > 0 && (accepted.length === 0 || pick(2) === 0)) {
              const [line] = submitting.splice(pick(submitting.length), 1);
              schedule.accepted(line!);
              accepted.push(line!);
            } else {
              const [line] = accepted.splice(pick(accepted.length), 1);
              schedule.ended(line!);
              done.push(line!);
            }
          }
          expect([done.length, schedule.left, schedule.running]).toEqual([lines.length, 0, 0]);
        },
      ),
    );
  });

  it("does not give all places to one long conversation", () => {
    const lines: Line[] = [
      ...Array.from({ length: 50 }, (_, index) => ({ line: index + 1, conversation: "long" })),
      { line: 51 },
    ];
    const schedule = new Schedule(lines, 4);
    const first = schedule.next();
    schedule.accepted(first!);
    expect(
      [first, schedule.next(), schedule.next(), schedule.next()].map((line) => line?.line),
    ).toEqual([1, 2, 51, undefined]);
  });
});
