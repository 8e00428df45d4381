/**
 * Tests repeated requests: each wish gets an answer, however fast they come, and only one request
 * runs at a time.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Reread } from "../page/reread.ts";

/** Resolves after all pending promise callbacks have run. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Requests that end when the test says so. */
function requests() {
  const open: (() => void)[] = [];
  let begun = 0;
  const reread = new Reread(() => {
    begun++;
    return new Promise((resolve) => open.push(resolve));
  });
  return { reread, open, begun: () => begun };
}

describe("repeated requests of the page", () => {
  it("run one at a time, with a new one after the last call of want()", async () => {
    const moves = fc.array(fc.constantFrom("want", "answer"), { maxLength: 30 });
    await fc.assert(
      fc.asyncProperty(moves, async (script) => {
        const { reread, open, begun } = requests();
        let begunAtLastWish = 0;
        let wishes = 0;
        for (const move of script) {
          if (move === "want") {
            begunAtLastWish = begun();
            wishes++;
            reread.want();
          } else open.shift()?.();
          await settled();
          expect(open.length).toBeLessThanOrEqual(1);
        }
        while (open.length > 0) {
          open.shift()?.();
          await settled();
        }
        expect(begun()).toBeLessThanOrEqual(wishes);
        // After the last wish, a new request was started.
        expect(begun()).toBe(wishes === 0 ? 0 : begunAtLastWish + 1);
      }),
    );
  });

  it("end when they are stopped", async () => {
    const { reread, open, begun } = requests();
    reread.want();
    reread.want();
    reread.stop();
    open.shift()?.();
    await settled();
    expect(begun()).toBe(1);
  });
});
