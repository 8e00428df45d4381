/**
 * Evaluates expressions of truth values (not, and, or) and of whole numbers (+ − × ÷). Both use one
 * precedence parser, because they differ only in their atoms and operators. If any token does not
 * fit, there is no answer.
 */

interface Grammar<T> {
  readonly token: RegExp;
  readonly atom: (token: string) => T | undefined;
  readonly prefix: Readonly<Record<string, (value: T) => T>>;
  /** Precedence of the prefix operators, on the same scale as the levels below. */
  readonly prefixLevel: number;
  readonly infix: Readonly<
    Record<string, { readonly level: number; readonly apply: (left: T, right: T) => T }>
  >;
}

const TRUTH: Grammar<boolean> = {
  token: /\(|\)|[a-z]+/gi,
  atom: (token) => (token === "true" ? true : token === "false" ? false : undefined),
  prefix: { not: (value) => !value },
  prefixLevel: 3,
  infix: { or: { level: 1, apply: (a, b) => a || b }, and: { level: 2, apply: (a, b) => a && b } },
};

const NUMBERS: Grammar<number> = {
  token: /\(|\)|\d+(?:\.\d+)?|[-+*/×÷−]/g,
  atom: (token) => (/^\d/.test(token) ? Number(token) : undefined),
  prefix: { "-": (value) => -value, "−": (value) => -value, "+": (value) => value },
  prefixLevel: 3,
  infix: {
    "+": { level: 1, apply: (a, b) => a + b },
    "-": { level: 1, apply: (a, b) => a - b },
    "−": { level: 1, apply: (a, b) => a - b },
    "*": { level: 2, apply: (a, b) => a * b },
    "×": { level: 2, apply: (a, b) => a * b },
    "/": { level: 2, apply: (a, b) => a / b },
    "÷": { level: 2, apply: (a, b) => a / b },
  },
};

/** The value of the whole text; undefined if it is not an expression. */
function evaluate<T>(text: string, grammar: Grammar<T>): T | undefined {
  if (text.replace(grammar.token, "").trim() !== "") return undefined;
  const tokens = (text.match(grammar.token) ?? []).map((token) => token.toLowerCase());
  let at = 0;

  function operand(): T | undefined {
    const token = tokens[at++];
    if (token === undefined) return undefined;
    const prefix = Object.hasOwn(grammar.prefix, token) ? grammar.prefix[token] : undefined;
    if (prefix !== undefined) {
      const value = from(grammar.prefixLevel);
      return value === undefined ? undefined : prefix(value);
    }
    if (token !== "(") return grammar.atom(token);
    const value = from(0);
    return tokens[at++] === ")" ? value : undefined;
  }

  /**
   * Parses an operand and all following operators that bind more strongly than `level`, from left
   * to right.
   */
  function from(level: number): T | undefined {
    let left = operand();
    for (;;) {
      const token = tokens[at];
      const infix =
        token !== undefined && Object.hasOwn(grammar.infix, token)
          ? grammar.infix[token]
          : undefined;
      if (left === undefined || infix === undefined || infix.level <= level) return left;
      at++;
      const right = from(infix.level);
      if (right === undefined) return undefined;
      left = infix.apply(left, right);
    }
  }

  const value = from(0);
  return at === tokens.length ? value : undefined;
}

/** `not ( True ) and False is` */
export function truthOfExpression(text: string): string | undefined {
  const value = evaluate(text.trim().replace(/\s+is\s*\??$/, ""), TRUTH);
  return value === undefined ? undefined : value ? "True" : "False";
}

/** `((2 - 3) * (4 + -1)) =` */
export function valueOfArithmetic(text: string): string | undefined {
  const value = evaluate(text.trim().replace(/=\s*\??$/, ""), NUMBERS);
  // −0 is printed as 0.
  return value === undefined || !Number.isFinite(value)
    ? undefined
    : String(value === 0 ? 0 : value);
}
