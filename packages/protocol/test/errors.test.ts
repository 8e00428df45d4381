/**
 * The table of errors matches docs/reference/errors.md row by row, and the error class returns what the table
 * says.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { ERRORS, type ErrorCode, errorFromBody, isErrorCode, TriadError } from "../src/errors.ts";

const page = readFileSync(join(import.meta.dirname, "../../../docs/reference/errors.md"), "utf8");
const codes = Object.keys(ERRORS) as ErrorCode[];

/** The row for a code in docs/reference/errors.md. */
function rowOf(code: ErrorCode): string {
  const { status, retryable, meaning } = ERRORS[code];
  return `| \`${code}\` | ${status === 0 ? "–" : status} | ${retryable ? "yes" : "no"} | ${meaning} |`;
}

const rows = page.split("\n").filter((line) => line.startsWith("| `TRIAD_"));

describe("docs/reference/errors.md", () => {
  it.each(codes)("has the row of %s", (code) => {
    expect(rows).toContain(rowOf(code));
  });

  it("has no unknown row, and none twice", () => {
    expect([...rows].sort()).toEqual(codes.map(rowOf).sort());
  });
});

describe("the table of errors", () => {
  it.each(codes)("has a one-line meaning and the right value of `retryable` for %s", (code) => {
    const { status, retryable, meaning } = ERRORS[code];
    expect(code).toMatch(/^TRIAD_[A-Z_]+$/);
    expect(meaning).toMatch(/^[^\n|]+[.?]$/);
    // Of the errors in HTTP answers, exactly those with 429 and 5xx may be repeated, except 501.
    if (status !== 0) expect(retryable).toBe(status === 429 || (status >= 500 && status !== 501));
  });
});

describe("TriadError", () => {
  it("has a code, a status, a body and a cause", () => {
    const cause = new Error("below");
    const error = new TriadError("TRIAD_NO_LEADER", undefined, { tried: 3 }, { cause });
    expect([error.name, error.code, error.status, error.retryable, error.cause]).toEqual([
      "TriadError",
      "TRIAD_NO_LEADER",
      503,
      true,
      cause,
    ]);
    expect(error.toBody()).toEqual({
      code: "TRIAD_NO_LEADER",
      message: ERRORS.TRIAD_NO_LEADER.meaning,
      retryable: true,
      details: { tried: 3 },
    });
    expect(new TriadError("TRIAD_CANCELLED").toBody()).not.toHaveProperty("details");
  });

  it("can be restored from a body, and an unknown code becomes TRIAD_INTERNAL", () => {
    const body = new TriadError("TRIAD_BAD_REQUEST", "no", [1]).toBody();
    expect(errorFromBody(body).toBody()).toEqual(body);
    const foreign = errorFromBody({ code: "toString", message: "x" });
    expect([foreign.code, foreign.details]).toEqual([
      "TRIAD_INTERNAL",
      { code: "toString", details: undefined },
    ]);
    expect(isErrorCode("hasOwnProperty")).toBe(false);
  });
});
