import { describe, expect, it } from "vitest";
import { joined, minutesShown, SAMPLES_KEPT } from "../page/samples.ts";

const of = (...at: number[]) => at.map((ms) => ({ at: ms }));

it.each([
  [[], 1],
  [[5], 1],
  [[0, 61_000], 2],
  [[0, 120_000], 2],
  [[0, 3_600_000], 10],
])("samples at %j are shown over %i minutes", (at, minutes) => {
  expect(minutesShown(of(...at))).toBe(minutes);
});

describe("samples of another coordinator", () => {
  it("replace those of the same time", () => {
    expect(joined(of(1_000, 2_000, 3_000, 4_000), of(3_400, 4_400))).toEqual(
      of(1_000, 2_000, 3_400, 4_400),
    );
  });

  it("tell of the time before that one's start only what is not known yet", () => {
    const restored = (at: number) => ({ at, restored: true as const });
    const told = [restored(1_000), restored(2_000), restored(3_000), { at: 4_000 }];
    expect(joined([{ at: 2_500 }, { at: 3_000 }], told)).toEqual([
      restored(1_000),
      { at: 2_500 },
      { at: 3_000 },
      { at: 4_000 },
    ]);
    expect(joined([], told)).toEqual(told);
    expect(joined(of(3_000), [restored(2_000)])).toEqual([restored(2_000), { at: 3_000 }]);
  });

  it("change nothing if there are none, and never make more than ten minutes", () => {
    expect(joined(of(1_000, 2_000), [])).toEqual(of(1_000, 2_000));
    const many = of(...Array.from({ length: SAMPLES_KEPT }, (_, i) => i * 1_000));
    expect(joined(many, of(600_000))).toEqual([...many.slice(1), ...of(600_000)]);
  });
});
