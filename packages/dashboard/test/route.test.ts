/**
 * Tests addresses: parseRoute reads back what hrefs writes, and any other text gives some view,
 * never an error.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { hrefs, parseRoute } from "../page/route.ts";

const word = fc.string({ minLength: 1, maxLength: 12 }).filter((text) => text.isWellFormed());

describe("the addresses of the page", () => {
  it("are parsed back to the same view", () => {
    fc.assert(
      fc.property(word, word, fc.integer({ min: 1, max: 999 }), (id, text, step) => {
        expect(parseRoute(hrefs.conversation(id, text, step))).toEqual({
          view: "conversation",
          id,
          task: text,
          step,
        });
        expect(parseRoute(hrefs.agent(id))).toEqual({ view: "agent", name: id });
        const filter = { status: ["failed", "running"], agent: id, q: text, since: "1d" };
        expect(parseRoute(hrefs.tasks(filter))).toEqual({ view: "tasks", ...filter });
      }),
    );
  });

  it("lead to a view for any text", () => {
    fc.assert(
      fc.property(
        fc.string(),
        (text) => void expect(parseRoute(`#${text}`).view).toBeTypeOf("string"),
      ),
    );
    expect(parseRoute("")).toEqual({ view: "overview" });
    expect(parseRoute("#/conversations")).toEqual({ view: "unknown", path: "/conversations" });
    expect(parseRoute("#/agents/%zz")).toEqual({ view: "agent", name: "%zz" });
  });
});
