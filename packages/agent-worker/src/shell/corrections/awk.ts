/**
 * Makes just-bash's `awk` behave like the real one, or refuses the command. Covers its options, and
 * the variables and functions that it would ignore.
 */
import { parseArgs } from "node:util";
import { type Correction, readInputs, resolvePath, type ToolRun } from "../tool-run.ts";
import { correctPattern } from "./patterns.ts";

const OPTIONS = {
  separator: { type: "string", short: "F" },
  assign: { type: "string", short: "v", multiple: true },
  file: { type: "string", short: "f" },
} as const;
/** Strings, regular expressions and comments. */
const LITERAL = /"(?:\\.|[^\\"])*"|(?<=(?:^|[~(,!&|;{}\n])\s*)\/(?:\\.|[^\\/\n])+\/|#.*/g;
/** The built-in variables and patterns that just-bash would silently ignore. */
const IGNORED =
  /\b(?:RS|FPAT|FIELDWIDTHS|IGNORECASE|CONVFMT)(?=\s*=)|\b(?:PROCINFO|ARGIND|BEGINFILE|ENDFILE)\b/;
const FUNCTIONS =
  `if else while for do in return exit print printf getline length substr index split sub gsub match
  gensub tolower toupper sprintf int sqrt sin cos atan2 log exp rand srand close fflush`.split(
    /\s+/,
  );
/** `print > $1 ".csv"`, of which just-bash takes only the first part for the name. */
const JOINED_TARGET = /(\bprintf?\b(?:[^;{}\n>()]|\([^()]*\))*>>?)([^;}\n]+)/g;
// These three match code in which each literal is replaced by its index, such as `"0"`. They take a
// literal only if it is the whole operand.
const ASSIGNMENTS = /((?:\b\w+\s*=(?!=)\s*)+)(?:"(\d+)"(?=[ \t]*(?:[;})\n]|$)))?/g;
const SPLIT_SEPARATOR = /(\bsplit\([^()"]*,\s*)"(\d+)"(?=\s*\))/g;
const COMPARISON = /([=!])=\s*"(\d+)"(?=[ \t]*(?:[;,{})&|?:\n]|$))/g;
/** Without these, a program computes no fraction. */
const ARITHMETIC = /[-+*/%^]|\b(?:sqrt|sin|cos|atan2|log|exp|rand)\b/;
/** These can cut or join texts to a decimal that the input does not have. */
const EDITS_DIGITS =
  /\b(?:substr|g?sub|gensub)\b|%[-\d]*\.\d+s|%\d*[sd]\.?%|[\d.]"|"[\d.]|\$\w+\s*\$|O[FR]S\s*=\s*""/;

export const correctAwk: Correction = async (args, run) => {
  const { values, positionals, tokens } = parseArgs({
    args: [...args],
    options: OPTIONS,
    strict: false,
    tokens: true,
  });
  const unknown = tokens.find((token) => token.kind === "option" && !(token.name in OPTIONS));
  if (unknown !== undefined) return run.runOriginal(args);
  const program =
    typeof values.file === "string"
      ? await run.context.fs.readFile(resolvePath(run, values.file))
      : positionals.shift();
  if (program === undefined) return run.runOriginal(args);

  const assignments = [
    ...(values.separator === undefined ? [] : [`FS=${values.separator}`]),
    ...(values.assign ?? []).map(String),
  ];
  const isAssignment = (word = ""): boolean => /^[a-z_]\w*=/i.test(word);
  while (isAssignment(positionals[0])) assignments.push(positionals.shift() as string);
  if (positionals.some(isAssignment)) run.refuse("this awk takes no variable between its files");
  // `-v` sets none of awk's own variables.
  const builtinAssignments = assignments.filter(
    (one) => /^(?:O?FS|ORS|OFMT|SUBSEP)=/.test(one) || IGNORED.test(one),
  );
  const begin = builtinAssignments
    .map((one) => `BEGIN {${one.replace(/\\?"/g, '\\"').replace("=", '="')}"}\n`)
    .join("");
  const options = assignments
    .filter((one) => !builtinAssignments.includes(one))
    .flatMap((one) => ["-v", one]);
  const files = positionals.map((file) => (file === "-" ? "/dev/stdin" : file));
  const result = await run.runOriginal([
    ...options,
    correctProgram(begin + program, run),
    ...files,
  ]);
  // Don't round the output if the program asks for a high or custom precision.
  if (/%[-+ #\d*]*\.(?:\d\d|\*)|OFMT/.test(begin + program)) return result;
  if (!ARITHMETIC.test(program.replace(LITERAL, '""'))) return result;
  const stdout = roundComputed(result.stdout, () => `${args} ${readInputs(run)}`);
  if (stdout !== result.stdout && EDITS_DIGITS.test(begin + program))
    run.refuse("this awk can't tell whether a long decimal is a number or a text. Use python3");
  return { ...result, stdout };
};

/**
 * Replaces each literal by its quoted index, rewrites the remaining code, and puts the literals
 * back.
 */
function correctProgram(program: string, run: ToolRun): string {
  const literals: string[] = [];
  const code = program.replace(LITERAL, (literal) =>
    literal.startsWith("#") ? "" : `"${literals.push(literal) - 1}"`,
  );
  const called = [...code.matchAll(/\b([a-z_]\w*)\(/gi)].map(([, name = ""]) => name);
  const isKnown = (name: string): boolean =>
    FUNCTIONS.includes(name) || new RegExp(`func(?:tion)?\\s+${name}\\b`).test(code);
  const unsupportedName = IGNORED.exec(code)?.[0] ?? called.find((name) => !isKnown(name));
  if (unsupportedName !== undefined) run.refuse(`this awk lacks ${unsupportedName}. Use python3`);
  if (/\bmatch\([^(),]*,[^(),]*,/.test(code))
    run.refuse("this awk lacks the third argument of match. Use python3");
  return correctLength(correctConstants(correctSeparator(code, literals), literals))
    .replace(JOINED_TARGET, "$1($2)")
    .replace(/"(\d+)"/g, (_whole, literalIndex: string) => {
      const literal = literals[Number(literalIndex)] ?? "";
      return literal.startsWith("/") ? correctPattern(literal, run) : literal;
    });
}

/**
 * A separator of one character is no pattern. So FS gets it in brackets, and the program reads
 * another variable.
 * @param code has the index of each literal in its place, so that no text of the user is changed
 */
function correctSeparator(code: string, literals: readonly string[]): string {
  let isNeeded = false;
  const corrected = code
    .replace(/\bFS\b/g, "_separator")
    .replace(ASSIGNMENTS, (whole, names: string, literalIndex?: string) => {
      if (!names.includes("_separator")) return whole;
      if (!/^"[|.*+?$()]"$/.test(literals[Number(literalIndex)] ?? "")) return `FS=${whole}`;
      isNeeded = true;
      return `FS="[" (${whole}) "]"`;
    });
  return isNeeded ? `BEGIN {_separator=FS}\n${corrected}` : code;
}

function correctConstants(code: string, literals: string[]): string {
  const readString = (literalIndex: string): string =>
    /^"(.*)"$/.exec(literals[Number(literalIndex)] ?? "")?.[1] ?? "";
  const addPattern = (pattern: string): string =>
    `"${literals.push(`/${pattern.replaceAll("/", "\\/")}/`) - 1}"`;
  return code
    .replace(SPLIT_SEPARATOR, (whole, before: string, literalIndex: string) => {
      const text = readString(literalIndex);
      const isPattern = text.length > 1 && /[[|+*]/.test(text) && !text.includes("\\");
      return isPattern ? before + addPattern(text) : whole;
    })
    .replace(COMPARISON, (whole, sign: string, literalIndex: string) => {
      // A string of digits is compared as a text, so "01" is not "1".
      const text = readString(literalIndex);
      return /^\d+$/.test(text) ? `${sign === "!" ? "!" : ""}~ ${addPattern(`^${text}$`)}` : whole;
    });
}

/** just-bash's `length` gives 0 for an array, and when it has no argument. */
function correctLength(code: string): string {
  const isArray = (name: string): boolean =>
    new RegExp(`\\b${name}\\s*\\[|split\\([^,]*,\\s*${name}\\b`).test(code);
  const functions = new Set<string>();
  const counted = code
    .replace(/\blength\b(?!\s*\()/g, "length($$0)")
    .replace(/\blength\(\s*(\w+)\s*\)/g, (whole, name: string) => {
      if (!isArray(name)) return whole;
      functions.add(`function _count_${name}() {_n = 0; for (_key in ${name}) _n++; return _n}`);
      return `_count_${name}()`;
    });
  return [...functions, counted].join("\n");
}

/** Real awk prints a computed number with 6 significant digits. just-bash's prints up to 17. */
function roundComputed(output: string, readInputText: () => string): string {
  let inputDigits: ReadonlySet<string> | undefined;
  return output.replace(/\b\d{1,6}\.(\d{10,})\b/g, (number, fraction: string) => {
    inputDigits ??= new Set(readInputText().match(/\d{10,}/g));
    return number.length < 16 || inputDigits.has(fraction)
      ? number
      : String(Number(Number(number).toPrecision(6)));
  });
}
