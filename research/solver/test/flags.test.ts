import { describe, expect, it } from "vitest";
import { parseFlags } from "../runner/flags.ts";

describe("the flags of the solver demo", () => {
  it("have defaults", () => {
    const expected = {
      limit: undefined,
      data: undefined,
      learn: "exam",
      without: [],
      concurrency: 24,
      keep: false,
      json: undefined,
    };
    expect(parseFlags([])).toEqual({ flags: expected });
    expect(parseFlags(["--without", "a,b", "--limit", "7"])).toEqual({
      flags: { ...expected, without: ["a", "b"], limit: 7 },
    });
    expect(parseFlags(["-h", "--limit", "0"])).toEqual({ help: true });
  });

  it("are refused with all problems at once", () => {
    const parsed = parseFlags(["--limit", "0", "--learn", "never", "--concurrency", "1e9"]);
    expect("problems" in parsed ? parsed.problems.length : 0).toBe(3);
    expect(parseFlags(["--nonsense"])).toHaveProperty("problems");
  });
});
