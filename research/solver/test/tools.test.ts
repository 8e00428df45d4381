/**
 * Tests the tools with the project's own questions, and with random questions whose answers are
 * known from their construction.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { OWN_QUESTIONS } from "../team/data/own-questions.ts";
import { truthOfExpression, valueOfArithmetic } from "../team/tools/expressions.ts";
import { freeTime } from "../team/tools/free-time.ts";
import { TOOLS } from "../team/tools/index.ts";
import { returnsToStart } from "../team/tools/navigate.ts";
import { whatHoldsInOrder } from "../team/tools/ordering.ts";
import { closeBrackets, sortWords } from "../team/tools/sequences.ts";
import { nameShape } from "../team/tools/shapes.ts";
import { lastHolder } from "../team/tools/tracking.ts";
import { tellsTheTruth } from "../team/tools/web-of-lies.ts";

const choices = (options: readonly string[]): string =>
  `\nOptions:\n${options.map((text, i) => `(${String.fromCharCode(65 + i)}) ${text}`).join("\n")}`;
const YES_NO = "\nOptions:\n- Yes\n- No";

interface Expression<T> {
  readonly text: string;
  readonly value: T;
}

/**
 * Every operand is in parentheses, so the expected value does not depend on precedence, which
 * another test covers.
 */
const truths: fc.Arbitrary<Expression<boolean>> = fc.letrec<{ node: Expression<boolean> }>(
  (tie) => ({
    node: fc.oneof(
      { depthSize: "small" },
      fc.boolean().map((value) => ({ text: value ? "True" : "False", value })),
      tie("node").map(({ text, value }) => ({ text: `not ( ${text} )`, value: !value })),
      fc.tuple(tie("node"), tie("node"), fc.boolean()).map(([a, b, and]) => ({
        text: `( ${a.text} ) ${and ? "and" : "or"} ( ${b.text} )`,
        value: and ? a.value && b.value : a.value || b.value,
      })),
    ),
  }),
).node;

/** Sums of products of small numbers, to test precedence. */
const sums: fc.Arbitrary<Expression<number>> = fc
  .array(
    fc.tuple(
      fc.boolean(),
      fc.array(fc.integer({ min: -9, max: 9 }), { minLength: 1, maxLength: 3 }),
    ),
    { minLength: 1, maxLength: 5 },
  )
  .map((terms) => ({
    text: terms
      .map(([minus, factors], i) => `${i === 0 ? "" : minus ? " - " : " + "}${factors.join(" * ")}`)
      .join(""),
    value: terms.reduce((total, [minus, factors], i) => {
      const product = factors.reduce((a, b) => a * b, 1);
      return i > 0 && minus ? total - product : total + product;
    }, 0),
  }));

describe("the solver's tools", () => {
  it.each(TOOLS.map((tool) => [tool.name, tool] as const))(
    "include %s, which answers the project's own questions correctly",
    (_name, { kind, answer }) => {
      const own = OWN_QUESTIONS.filter((question) => question.kind === kind);
      expect(own.length).toBeGreaterThanOrEqual(2);
      expect(own.map(({ text }) => answer(text))).toEqual(own.map(({ gold }) => gold));
    },
  );

  it.each(TOOLS.map((tool) => [tool.name, tool] as const))(
    "include %s, which gives no answer to other texts",
    (_name, { kind, answer }) => {
      expect(answer("")).toBeUndefined();
      expect(answer("What is the capital of France?")).toBeUndefined();
      // Text that only resembles a question of this kind.
      expect(answer(`${kind.replaceAll("_", " ")}:\nOptions:\n(A) yes\n(B) yes`)).toBeUndefined();
    },
  );
});

describe("the tools for expressions", () => {
  it("calculate the right value for random expressions", () => {
    fc.assert(
      fc.property(
        truths,
        ({ text, value }) => truthOfExpression(`${text} is`) === (value ? "True" : "False"),
      ),
    );
    fc.assert(
      fc.property(sums, ({ text, value }) => Number(valueOfArithmetic(`((${text})) =`)) === value),
    );
  });

  it("respect the precedence of operators and calculate from left to right", () => {
    expect(truthOfExpression("not False and False is")).toBe("False");
    expect(truthOfExpression("True or True and False is")).toBe("True");
    expect(valueOfArithmetic("8 - 4 - 2 * 3 =")).toBe("-2");
    expect(valueOfArithmetic("12 / 3 / 2 =")).toBe("2");
  });

  it("give no answer for incomplete or invalid expressions", () => {
    for (const text of ["( True is", "True False is", "and True is", "True maybe False is"])
      expect(truthOfExpression(text)).toBeUndefined();
    for (const text of ["(1 + 2 =", "1 2 =", "1 + =", "1 / 0 =", "1 + x ="])
      expect(valueOfArithmetic(text)).toBeUndefined();
  });
});

describe("the tools for sequences", () => {
  it("sort all words", () => {
    const word = fc.stringMatching(/^[a-z]{1,8}$/);
    fc.assert(
      fc.property(fc.array(word, { minLength: 1, maxLength: 20 }), (words) => {
        const sorted =
          sortWords(`Sort the following words alphabetically: List: ${words.join(" ")}`)?.split(
            " ",
          ) ?? [];
        expect(sorted.toSorted()).toEqual(words.toSorted());
        expect(sorted.every((each, i) => i === 0 || (sorted[i - 1] ?? "") <= each)).toBe(true);
      }),
    );
  });

  it("close the brackets that are open", () => {
    const PAIRS = ["()", "[]", "{}", "<>"];
    const balanced = fc.letrec<{ node: string }>((tie) => ({
      node: fc.oneof(
        { depthSize: "small" },
        fc.constant(""),
        fc
          .tuple(fc.constantFrom(...PAIRS), tie("node"), tie("node"))
          .map(([pair, inner, next]) => `${pair[0]}${inner}${pair[1]}${next}`),
      ),
    })).node;
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom(...PAIRS), balanced), { minLength: 1, maxLength: 5 }),
        (open) => {
          const input = [...open.map(([pair, inner]) => `${pair[0]}${inner}`).join("")].join(" ");
          expect(closeBrackets(`Complete the rest. Input: ${input}`)).toBe(
            open
              .map(([pair]) => pair[1])
              .toReversed()
              .join(" "),
          );
        },
      ),
    );
    expect(closeBrackets("Complete the rest. Input: ( ]")).toBeUndefined();
  });
});

describe("the tool for walks", () => {
  const step = fc.tuple(
    fc.integer({ min: 1, max: 10 }),
    fc.constantFrom("forward", "backward", "left", "right"),
  );

  it("says whether any order of steps leads back to the start", () => {
    const back: Readonly<Record<string, string>> = {
      forward: "backward",
      backward: "forward",
      left: "right",
      right: "left",
    };
    const sentence = ([count, way]: readonly [number, string]): string =>
      `Take ${count} step${count === 1 ? "" : "s"} ${way}.`;
    fc.assert(
      fc.property(
        fc.array(step, { minLength: 1, maxLength: 8 }),
        fc.infiniteStream(fc.nat()),
        (steps, draws) => {
          const all = [...steps, ...steps.map(([count, way]) => [count, back[way] ?? ""] as const)];
          const shuffled = all
            .map((each) => ({ each, key: draws.next().value ?? 0 }))
            .toSorted((a, b) => a.key - b.key);
          const walk = `Always face forward. ${shuffled.map(({ each }) => sentence(each)).join(" ")}`;
          expect(returnsToStart(`${walk}${YES_NO}`)).toBe("Yes");
          expect(returnsToStart(`${walk} Take 1 step left.${YES_NO}`)).toBe("No");
        },
      ),
    );
  });

  it("follows turns", () => {
    const square =
      "Take 5 steps. Turn left. Take 5 steps. Turn left. Take 5 steps. Turn left. Take 5 steps.";
    expect(returnsToStart(`${square}${YES_NO}`)).toBe("Yes");
    expect(returnsToStart(`${square.replace("left", "right")}${YES_NO}`)).toBe("No");
    expect(returnsToStart(`Take 2 steps. Turn upwards.${YES_NO}`)).toBeUndefined();
  });
});

describe("the tool for truth and lies", () => {
  it("follows a chain of statements", () => {
    fc.assert(
      fc.property(
        fc.array(fc.boolean(), { minLength: 2, maxLength: 8 }),
        ([first = true, ...claims]) => {
          let truthful = first;
          const said = claims.map((claim, i) => {
            truthful = truthful === claim;
            return `P${i + 1} says P${i} ${claim ? "tells the truth" : "lies"}.`;
          });
          const text = `Question: P0 ${first ? "tells the truth" : "lies"}. ${said.join(" ")} Does P${claims.length} tell the truth?`;
          expect(tellsTheTruth(text)).toBe(truthful ? "Yes" : "No");
        },
      ),
    );
  });

  it("gives no answer about a person of whom nothing is known", () => {
    expect(
      tellsTheTruth("Question: Ada lies. Bo says Cy lies. Does Cy tell the truth?"),
    ).toBeUndefined();
  });
});

describe("the tool for swaps", () => {
  const PEOPLE = ["Alice", "Bob", "Claire", "Dave", "Eve", "Fred", "Gertrude"];
  const THINGS = [
    "red ball",
    "blue ball",
    "Wind and Sea",
    "left back",
    "pink hat",
    "Patrick",
    "hat with a band",
  ];

  it("finds who has what in the end", () => {
    const pair = fc
      .tuple(fc.nat({ max: 6 }), fc.nat({ max: 5 }))
      .map(([a, b]) => [a, b >= a ? b + 1 : b] as const);
    fc.assert(
      fc.property(
        fc.array(pair, { minLength: 1, maxLength: 9 }),
        fc.nat({ max: 6 }),
        (pairs, asked) => {
          const held = [...THINGS];
          for (const [a, b] of pairs) [held[a], held[b]] = [held[b] ?? "", held[a] ?? ""];
          const start = PEOPLE.map(
            (person, i) => `${i === PEOPLE.length - 1 ? "and " : ""}${person} has the ${THINGS[i]}`,
          ).join(", ");
          const moves = pairs
            .map(
              ([a, b], i) =>
                `${i === 0 ? "First" : "Then"}, ${PEOPLE[a]} and ${PEOPLE[b]} swap things.`,
            )
            .join(" ");
          const text = `They play a game. At the start, they each have a thing: ${start}.\nAs it goes on, they swap. ${moves} At the end of the game, ${PEOPLE[asked]} has the`;
          const answer = `(${String.fromCharCode(65 + THINGS.indexOf(held[asked] ?? ""))})`;
          expect(lastHolder(`${text}${choices(THINGS)}`)).toBe(answer);
        },
      ),
    );
  });
});

describe("the tool for orders", () => {
  const NAMES = ["owl", "crow", "robin", "blue jay", "falcon"];
  const ORDINALS = ["first", "second", "third", "fourth", "fifth"];

  it("finds a position that the statements determine, and gives no answer otherwise", () => {
    fc.assert(
      fc.property(
        fc.shuffledSubarray(NAMES, { minLength: 5, maxLength: 5 }),
        fc.nat({ max: 4 }),
        (row, asked) => {
          const statements = row
            .slice(1)
            .map((name, i) => `The ${name} is to the right of the ${row[i]}.`);
          const intro = `There are five birds on a branch: ${NAMES.map((name) => `a ${name}`).join(", ")}.`;
          const options = choices(
            NAMES.map(
              (name) =>
                `The ${name} is the ${asked === 0 ? "leftmost" : `${ORDINALS[asked]} from the left`}`,
            ),
          );
          const answer = `(${String.fromCharCode(65 + NAMES.indexOf(row[asked] ?? ""))})`;
          expect(whatHoldsInOrder(`${intro} ${statements.join(" ")}${options}`)).toBe(answer);
          // Without this statement, two of the things could swap places.
          if (asked < 2)
            expect(
              whatHoldsInOrder(`${intro} ${statements.slice(1).join(" ")}${options}`),
            ).toBeUndefined();
        },
      ),
    );
  });

  it.each([
    [
      "The plums are less expensive than the figs. The limes are the most expensive.",
      "The figs are the second-cheapest",
      "The limes are the second-cheapest",
    ],
    [
      "The figs are cheaper than the limes. The plums are the cheapest.",
      "The limes are the most expensive",
      "The figs are the most expensive",
    ],
    [
      "The plums are the second-most expensive. The figs are cheaper than the plums.",
      "The limes are the most expensive",
      "The plums are the cheapest",
    ],
  ])("orders things by price: %s", (statements, right, wrong) => {
    expect(
      whatHoldsInOrder(
        `A stand sells three fruits: plums, figs, and limes. ${statements}${choices([wrong, right])}`,
      ),
    ).toBe("(B)");
  });

  it("orders things by rank and by age", () => {
    const race =
      "In a race, there were three runners: Ida, Jon, and Kai. Kai finished second-to-last. Ida finished above Kai.";
    expect(whatHoldsInOrder(`${race}${choices(["Ida finished last", "Jon finished last"])}`)).toBe(
      "(B)",
    );
    const cars =
      "In a show, there are three vehicles: a bus, a van, and a tram. The van is newer than the tram. The bus is the second-newest.";
    expect(
      whatHoldsInOrder(`${cars}${choices(["The tram is the oldest", "The van is the oldest"])}`),
    ).toBe("(A)");
  });

  it("gives no answer if it does not understand a statement", () => {
    const row =
      "On a shelf, there are two books: a red book, and a blue book. The red book is dusty.";
    expect(
      whatHoldsInOrder(
        `${row}${choices(["The red book is the leftmost", "The blue book is the leftmost"])}`,
      ),
    ).toBeUndefined();
  });
});

describe("the tools for times and shapes", () => {
  it("treat noon as the time between 11am and 1pm", () => {
    const day =
      "Ada woke up at 11am.\nBo saw Ada at work from 11am to 12pm.\nCy saw Ada at work from 1pm to 5pm.\nThe shop was closed after 5pm.";
    expect(freeTime(`${day}${choices(["11am to 12pm", "12pm to 1pm", "1pm to 5pm"])}`)).toBe("(B)");
  });

  it.each([3, 5, 6, 7, 8])(
    "name a regular polygon with %i corners, wherever it begins",
    (corners) => {
      const names: Readonly<Record<number, string>> = {
        3: "triangle",
        5: "pentagon",
        6: "hexagon",
        7: "heptagon",
        8: "octagon",
      };
      fc.assert(
        fc.property(
          fc.nat({ max: corners - 1 }),
          fc.integer({ min: 5, max: 50 }),
          (first, radius) => {
            const at = (i: number): string => {
              const angle = (2 * Math.PI * ((i + first) % corners)) / corners;
              return `${(50 + radius * Math.cos(angle)).toFixed(2)},${(50 + radius * Math.sin(angle)).toFixed(2)}`;
            };
            const lines = Array.from({ length: corners }, (_, i) => `L ${at(i + 1)}`).join(" ");
            const text = `This SVG path element <path d="M ${at(0)} ${lines}"/> draws a${choices(Object.values(names))}`;
            expect(nameShape(text)).toBe(
              `(${String.fromCharCode(65 + Object.values(names).indexOf(names[corners] ?? ""))})`,
            );
          },
        ),
        { numRuns: 20 },
      );
    },
  );

  it("name a rectangle, a kite, a circle, an ellipse, a sector and a line", () => {
    const shapes = ["rectangle", "kite", "circle", "ellipse", "sector", "line"];
    const paths = [
      "M 0.00,0.00 L 1.00,0.00 L 1.00,9.00 L 0.00,9.00 L 0.00,0.00",
      "M 5.00,0.00 L 8.00,3.00 L 5.00,9.00 L 2.00,3.00 L 5.00,0.00",
      "M 0.00,5.00 A 5.00,5.00 0.00 1,0 10.00,5.00 A 5.00,5.00 0.00 1,0 0.00,5.00",
      "M 0.00,5.00 A 5.00,3.00 0.00 1,0 10.00,5.00 A 5.00,3.00 0.00 1,0 0.00,5.00",
      "M 0.00,0.00 L 4.00,0.00 A 4.00,4.00 0.00 0,1 0.00,4.00 L 0.00,0.00",
      "M 1.00,1.00 L 7.00,9.00",
    ];
    for (const [i, path] of paths.entries()) {
      expect(nameShape(`This SVG path element <path d="${path}"/> draws a${choices(shapes)}`)).toBe(
        `(${String.fromCharCode(65 + i)})`,
      );
    }
    expect(
      nameShape(`This SVG path element <path d="M 0,0 C 1,1 2,2 3,3"/> draws a${choices(shapes)}`),
    ).toBeUndefined();
  });
});
