import { stripVTControlCharacters } from "node:util";
import { TriadError } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { errorLine, exitCodeOf } from "../src/terminal/exit-code.ts";
import { clip, table } from "../src/terminal/output.ts";

describe("the output of commands", () => {
  it("aligns text to the left and numbers to the right, also in coloured cells", () => {
    const text = stripVTControlCharacters(
      table(
        ["NAME", "N"],
        [
          ["\x1b[32mab\x1b[39m", 1],
          ["a", 100],
        ],
      ),
    );
    expect(text).toBe("NAME    N\nab      1\na     100");
  });

  it("fits tables to the width of the terminal by shortening texts and then omitting columns", () => {
    const rows = [
      ["t-1", "waiting", "c-1", "a long question about a refund for an order that came late"],
    ];
    const head = ["TASK", "STATUS", "CONVERSATION", "ASKED"];
    const fit = { texts: ["ASKED"], optional: ["CONVERSATION"] };
    const lines = (columns: number): string[] =>
      stripVTControlCharacters(table(head, rows, { ...fit, columns })).split("\n");
    expect(lines(60)).toEqual([
      "TASK  STATUS   CONVERSATION  ASKED",
      "t-1   waiting  c-1           a long question about a refund…",
    ]);
    expect(lines(40)).toEqual(["TASK  STATUS   ASKED", "t-1   waiting  a long question about a …"]);
    expect(lines(Number.POSITIVE_INFINITY)[1]).toContain("that came late");
  });

  it("shortens a text to one line without splitting characters", () => {
    expect(clip("a\nb   c", 10)).toBe("a b c");
    expect(clip("abcdef", 4)).toBe("abc…");
    // A character is never cut in half, and a wide one takes two columns.
    expect(clip("🏨🏨🏨", 4)).toBe("🏨…");
    expect(clip("水とe\u0301", 5)).toBe("水とe\u0301");
  });

  it("removes control characters from users' texts", () => {
    expect(clip("a\u001b[2Jb\u202ec\u009bd", 20)).toBe("a [2Jb c d");
  });

  it("aligns tables by display width, not by the number of characters", () => {
    expect(
      table(
        ["A", "B"],
        [
          ["水", "x"],
          ["abc", "y"],
        ],
      )
        .split("\n")
        .slice(1),
    ).toEqual(["水   x", "abc  y"]);
  });

  it("counts an emoji of several characters once, and cuts no emoji in two", () => {
    const lines = table(
      ["A", "B"],
      [
        ["👍🏽🇩🇪", "x"],
        ["abcd", "y"],
      ],
    ).split("\n");
    expect(lines.slice(1)).toEqual(["👍🏽🇩🇪  x", "abcd  y"]);
    expect([4, 5].map((columns) => clip("a👍🏽🇩🇪b", columns))).toEqual(["a👍🏽…", "a👍🏽…"]);
  });

  it("shows an error in one line and has the documented exit code", () => {
    const error = new TriadError("TRIAD_USAGE", "first\n  second");
    expect([errorLine(error), exitCodeOf(error)]).toEqual(["error TRIAD_USAGE: first; second", 2]);
    expect(exitCodeOf(new TriadError("TRIAD_CLUSTER_UNREACHABLE"))).toBe(3);
    expect(exitCodeOf(new TriadError("TRIAD_NOT_AVAILABLE"))).toBe(1);
    const full = Object.assign(new Error("no space left on device"), { code: "ENOSPC" });
    expect(errorLine(full)).toBe(
      "error TRIAD_STORE_FAILED: the disk is full: no space left on device",
    );
    expect([errorLine(new Error("oops")), exitCodeOf(new Error("oops"))]).toEqual([
      "error TRIAD_INTERNAL: oops",
      1,
    ]);
  });
});
