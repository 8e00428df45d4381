/**
 * Templates: what parses, which mistakes are reported and where, and that rendering never evaluates
 * anything.
 */
import { TriadError } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parseTemplate, renderTemplate, type SlotValues } from "../../src/index.ts";

const render = (text: string, values: SlotValues): string =>
  renderTemplate(parseTemplate(text), values);

function refusal(run: () => unknown): TriadError {
  try {
    run();
  } catch (error) {
    if (error instanceof TriadError) return error;
    throw error;
  }
  throw new Error("nothing was refused");
}

describe("parsing a template", () => {
  test.each([
    ["{{a}}", 1, 1, "no type"],
    ["{{a:}}", 1, 1, "no type"],
    ["x\ny {{a:word}}", 2, 3, "not a type; use text"],
    ["{{a:text", 1, 1, "never closed"],
    ["{{:text}}", 1, 1, "not a slot name"],
    ["{{1a:text}}", 1, 1, "not a slot name"],
    ["{{a:text:maybe}}", 1, 1, 'only "required"'],
    ["{{a:text:required:required}}", 1, 1, 'only "required"'],
    ["{{a:enum()}}", 1, 1, "not a type"],
    ["{{a:enum(x|x)}}", 1, 1, "not a type"],
    ["{{a:list<word>}}", 1, 1, "not a type"],
    ["{{a:list<list<list<list<text>>>>}}", 1, 1, "not a type"],
    ["{{a:text}} {{a:int}}", 1, 12, "another type"],
    [Buffer.from("Guest:\n{{a:text}}", "utf16le").toString("utf8"), 1, 2, "save it as UTF-8"],
    [Buffer.from("A guest.\nGrüße", "latin1").toString("utf8"), 2, 3, "save it as UTF-8"],
  ])("refuses %j with line and column", (text, line, column, problem) => {
    const error = refusal(() => parseTemplate(text));
    expect(error.code).toBe("TRIAD_TEMPLATE_INVALID");
    expect(error.details).toMatchObject({ line, column });
    expect(error.message).toContain(problem);
  });

  test("ignores white space in a slot and allows a slot twice", () => {
    expect(render("{{ a : text : required }}-{{a:text:required}}", { a: "x" })).toBe("x-x");
  });

  test("treats an escaped brace as text", () => {
    expect(render("write \\{{name:text}} as {{a:text}}", { a: "{{b:text}}" })).toBe(
      "write {{name:text}} as {{b:text}}",
    );
  });
});

describe("rendering a template", () => {
  test("writes each type in its own form", () => {
    const text =
      "{{t:text}}|{{i:int}}|{{f:float}}|{{b:bool}}|{{e:enum(north|south)}}|{{l:list<text>}}|{{r:ref}}|{{j:json}}";
    const values = {
      t: "x",
      i: -3,
      f: 0.5,
      b: false,
      e: "south",
      l: ["a", "b"],
      r: 7,
      j: { a: [1, null] },
    };
    expect(render(text, values)).toBe('x|-3|0.5|false|south|- a\n- b|#7|{"a":[1,null]}');
  });

  test.each([
    ["{{a:text}}", 1],
    ["{{a:int}}", 1.5],
    ["{{a:int}}", "1"],
    ["{{a:float}}", "0.5"],
    ["{{a:bool}}", "true"],
    ["{{a:enum(x|y)}}", "z"],
    ["{{a:list<int>}}", [1, "2"]],
    ["{{a:list<int>}}", 1],
    ["{{a:ref}}", 0],
    ["{{a:ref}}", "abc"],
  ])("refuses for %s the value %j", (text, value) => {
    expect(refusal(() => render(text, { a: value })).code).toBe("TRIAD_SLOT_TYPE");
  });

  test.each([undefined, null, "", " \n"])(
    "refuses a blank value for a required slot: %j",
    (value) => {
      expect(refusal(() => render("{{a:text:required}}", { a: value }))).toMatchObject({
        code: "TRIAD_SLOT_MISSING",
        details: { slot: "a" },
      });
    },
  );

  test("leaves an optional slot without a value empty, also if it is named like a property of Object.prototype", () => {
    expect(render("[{{a:text}}{{toString:text}}{{constructor:json}}]", {})).toBe("[]");
  });

  test("inserts any value unchanged, and gives the same result each time", () => {
    fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), fc.string(), (value, literal) => {
        const clean = literal.replaceAll("{", "").replaceAll("\\", "");
        const template = parseTemplate(`${clean}{{a:text}}${clean}`);
        const once = renderTemplate(template, { a: value });
        expect(once).toBe(`${clean}${value}${clean}`);
        expect(renderTemplate(template, { a: value })).toBe(once);
      }),
    );
  });

  test("starts with parsing, which accepts any text or fails with TRIAD_TEMPLATE_INVALID, line and column", () => {
    const piece = fc.constantFrom(
      "{{",
      "}}",
      ":",
      "a",
      "text",
      "int",
      "required",
      "enum(",
      "|",
      ")",
      "list<",
      ">",
      "\\",
      "\n",
      " ",
    );
    fc.assert(
      fc.property(fc.array(piece, { maxLength: 20 }), (pieces) => {
        try {
          parseTemplate(pieces.join(""));
        } catch (error) {
          expect(error).toMatchObject({
            code: "TRIAD_TEMPLATE_INVALID",
            details: { line: expect.any(Number), column: expect.any(Number) },
          });
        }
      }),
      { numRuns: 2_000 },
    );
  });
});
