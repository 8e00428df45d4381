/** Who is asked, when, and which error ends it. */
import { describe, expect, it } from "vitest";
import { type Attempt, type RepeatedRequest, untilAnswered } from "../src/nats/until-answered.ts";

/** A clock on which each pause ends at once. */
function quickClock() {
  let now = 0;
  const schedule = (delayMs: number, run: () => void): (() => void) => {
    now += delayMs;
    queueMicrotask(run);
    return () => undefined;
  };
  return { monotonicMs: () => now, schedule };
}

/** Asks until the attempts are used up; the last one is repeated. */
async function asked(
  attempts: readonly Attempt<string>[],
  more: Partial<RepeatedRequest<string>> = {},
) {
  const clock = quickClock();
  const tries: { readonly whom: string; readonly atMs: number }[] = [];
  const ask = async (whom: string): Promise<Attempt<string>> => {
    tries.push({ whom, atMs: clock.monotonicMs() });
    return attempts[Math.min(tries.length, attempts.length) - 1] as Attempt<string>;
  };
  const result = await untilAnswered({ clock, whom: () => "a", ask, ...more }).catch(
    (error: unknown) => error,
  );
  return { result, tries, whom: tries.map((one) => one.whom) };
}

const again = { kind: "again" } as const;
const answer = { kind: "answer", value: "yes" } as const;

describe("a repeated request", () => {
  it("A1: follows one name at once, and chooses again after a pause", async () => {
    const named = { kind: "again", leader: "b" } as const;
    const { result, tries, whom } = await asked([named, { kind: "again", leader: "c" }, answer]);
    expect([result, whom]).toEqual(["yes", ["a", "b", "a"]]);
    expect(tries.map(({ atMs }) => atMs > 0)).toEqual([false, false, true]);
  });

  it("A1: asks nobody while no coordinator is known", async () => {
    const { whom } = await asked([answer], { whom: (pauses) => (pauses < 3 ? "" : "d") });
    expect(whom).toEqual(["d"]);
  });

  it("A2: pauses longer and longer, and still asks shortly before the end", async () => {
    const { tries } = await asked([again], { withinMs: 5_000 });
    const last = tries.at(-1)?.atMs ?? 0;
    expect(tries.length).toBeGreaterThan(15);
    expect(tries.length).toBeLessThan(50);
    expect(last).toBeGreaterThan(4_900);
    expect(last).toBeLessThanOrEqual(5_000);
  });

  it("A3: tells whether the request may have taken effect", async () => {
    const lost = await asked([{ kind: "again", mayHaveActed: true }, again], { withinMs: 500 });
    expect(lost.result).toMatchObject({ code: "TRIAD_UNKNOWN_OUTCOME" });
    expect((await asked([again], { withinMs: 500 })).result).toMatchObject({
      code: "TRIAD_NO_LEADER",
    });
  });

  it("A4: ends with the first error, also with the reason of its signal", async () => {
    const refusal = new Error("refused");
    expect((await asked([], { ask: () => Promise.reject(refusal) })).result).toBe(refusal);
    const stop = new AbortController();
    const ask = async () => {
      stop.abort(refusal);
      return again;
    };
    expect((await asked([], { ask, signal: stop.signal })).result).toBe(refusal);
  });
});
