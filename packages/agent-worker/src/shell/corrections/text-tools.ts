/** Small fixes that make just-bash's text and data tools behave like the real ones. */
import { parseArgs } from "node:util";
import { type Correction, readLines, resolvePath, succeed } from "../tool-run.ts";
import { correctPattern, expandHighBytes } from "./patterns.ts";

const CUT_OPTIONS = {
  delimiter: { type: "string", short: "d" },
  fields: { type: "string", short: "f" },
} as const;

/** Fields come in the order of the line, and a line without the delimiter stays whole. */
const correctCut: Correction = async (args, run) => {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: CUT_OPTIONS,
    strict: false,
  });
  const { delimiter = "\t", fields, complement = false, s: onlyDelimited, ...others } = values;
  const isSupported =
    typeof fields === "string" && /^[\d,-]+$/.test(fields) && Object.keys(others).length === 0;
  const lines = isSupported ? await readLines(positionals, run) : undefined;
  if (lines === undefined) return run.runOriginal(args);
  const ranges = String(fields)
    .split(",")
    .map((range) => range.split("-"));
  const isListed = (n: number): boolean =>
    ranges.some(
      ([first, last = first]) => n >= Number(first) && (last === "" || n <= Number(last)),
    );
  const cut = lines.map((line) => {
    const cells = line.split(String(delimiter));
    if (cells.length === 1) return onlyDelimited ? "" : `${line}\n`;
    return `${cells.filter((_cell, i) => isListed(i + 1) !== complement).join(String(delimiter))}\n`;
  });
  return succeed(cut.join(""));
};

/**
 * Supports an output file as the second operand, and pads the counts of `-c` to GNU's 7 columns.
 */
const correctUniq: Correction = async (args, run) => {
  const [, output] = args.filter((arg) => !/^-./.test(arg));
  const result = await run.runOriginal(
    output === undefined ? args : args.toSpliced(args.lastIndexOf(output), 1),
  );
  const counts = args.some((arg) => /^-\w*c|^--count$/.test(arg));
  const stdout = counts
    ? result.stdout.replace(/(?<=^|\n) *\d+/g, (count) => count.padStart(7))
    : result.stdout;
  if (output === undefined || result.exitCode !== 0) return { ...result, stdout };
  await run.context.fs.writeFile(resolvePath(run, output), stdout, result.stdoutEncoding);
  return succeed();
};

/**
 * just-bash's `column` drops an empty cell, which would move the next cells under the wrong
 * heading.
 */
const correctColumn: Correction = async (args, run) => {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { s: { type: "string" }, o: { type: "string" } },
    strict: false,
  });
  const { s: separator } = values;
  const lines = await readLines(positionals, run);
  if (typeof separator !== "string" || lines === undefined) return run.runOriginal(args);
  const filled = lines.map((line) =>
    line
      .split(separator)
      .map((cell) => cell || " ")
      .join(separator),
  );
  return run.runOriginal(
    args.filter((arg) => !positionals.includes(arg)),
    Buffer.from(`${filled.join("\n")}\n`),
  );
};

/** Pads an unnumbered empty line with a space instead of a tab. */
const correctNl: Correction = async (args, run) => {
  const result = await run.runOriginal(args);
  return { ...result, stdout: result.stdout.replace(/^( +)\t$/gm, "$1 ") };
};

const CONTROLS: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", v: "\v" };

/** Expands octal and control escapes in the character sets. */
const correctTr: Correction = (args, run) => {
  const expand = (set: string): string =>
    set.replace(/\\(?:([0-7]{1,3})|(.))/g, (whole, octal?: string, letter = "") => {
      if (octal === undefined) return CONTROLS[letter] ?? whole;
      const code = Number.parseInt(octal, 8);
      if (code > 127) run.refuse("this tr works on characters, and not on bytes. Use python3");
      return String.fromCharCode(code).replace(/[\\-]/, "\\$&");
    });
  return run.runOriginal(args.map(expand));
};

/** Each file is a text here, so `-a` changes nothing. */
const correctGrep: Correction = (args, run) => {
  const isPosix = !args.some((arg) => /^-[a-zA-Z]*[FP]|^--(?:fixed|perl)/.test(arg));
  const corrected = args.flatMap((arg, i) => {
    if (!arg.startsWith("-") || ["-e", "--"].includes(args[i - 1] ?? ""))
      return isPosix ? correctPattern(arg, run) : arg;
    return arg === "-a" ? [] : arg.replace(/^(-[cinorvE]*)a(?=[cinorvE]*$)/, "$1");
  });
  return run.runOriginal(corrected);
};

const correctPrintf: Correction = (args, run) =>
  run.runOriginal(args.map((arg, i) => (i === 0 ? expandHighBytes(arg, "") : arg)));

const correctEcho: Correction = (args, run) =>
  run.runOriginal(
    /^-n?en?$/.test(args[0] ?? "") ? args.map((arg) => expandHighBytes(arg, "0")) : args,
  );

/** just-bash's `sqlite3` runs only its first SQL argument. */
const correctSqlite: Correction = async (args, run) => {
  const takesValue = (arg = ""): boolean => /^--?(?:cmd|separator|newline|nullvalue)$/.test(arg);
  const isOption = (arg: string, i: number): boolean =>
    /^--?\w+$/.test(arg) || takesValue(args[i - 1]);
  const operands = args.filter((arg, i) => !isOption(arg, i));
  const joined = [...args.filter(isOption), ...operands.slice(0, 1), operands.slice(1).join("\n;")];
  const result = await run.runOriginal(operands.length > 2 ? joined : args);
  if (`${result.stdout}${result.stderr}`.includes('Error: near ".": syntax error'))
    run.refuse("this sqlite3 lacks dot commands such as .import. Pipe INSERT statements into it");
  // SQLite prints 15 digits, so 2.35 is not 2.3500000000000001.
  const shorten = (digits: string): string =>
    Number(digits).toPrecision(17) === digits
      ? String(Number(Number(digits).toPrecision(15)))
      : digits;
  return { ...result, stdout: result.stdout.replace(/\b\d+\.\d{3,}\b/g, shorten) };
};

const XARGS_OPTIONS = {
  I: { type: "string" },
  n: { type: "string" },
  P: { type: "string" },
  d: { type: "string" },
} as const;

/**
 * just-bash's `xargs` ignores quotes, splits a line even with `-I`, and runs nothing if there is no
 * input.
 */
const correctXargs: Correction = async (args, run) => {
  const { tokens } = parseArgs({
    args: [...args],
    options: XARGS_OPTIONS,
    strict: false,
    tokens: true,
  });
  const start = tokens.find(({ kind }) => kind === "positional")?.index ?? args.length;
  const options = tokens.flatMap((token) =>
    token.kind === "option" && token.index < start ? [token.rawName, token.value ?? []].flat() : [],
  );
  const has = (...names: string[]): boolean => names.some((name) => options.includes(name));
  const command = args.slice(start);
  if (has("-0", "--null", "-d")) return run.runOriginal([...options, ...command]);
  const item = has("-I") ? /[^ \t\n][^\n]*/g : /(?:"[^"\n]*"|'[^'\n]*'|\\.|[^ \t\n])+/g;
  const items = (run.readStdin().toString().match(item) ?? []).map((one) =>
    one.replace(/"([^"]*)"|'([^']*)'|\\(.)/g, "$1$2$3"),
  );
  const runsBare =
    items.length === 0 && command.length > 1 && !has("-I", "-r", "--no-run-if-empty");
  // To run the command once without input, pass its last argument as the only item.
  if (runsBare) items.push(...command.splice(-1));
  return run.runOriginal(["-0", ...options, ...command], Buffer.from(items.join("\0")));
};

export const TEXT_CORRECTIONS: Readonly<Record<string, Correction>> = {
  column: correctColumn,
  cut: correctCut,
  echo: correctEcho,
  egrep: correctGrep,
  grep: correctGrep,
  nl: correctNl,
  printf: correctPrintf,
  sqlite3: correctSqlite,
  tr: correctTr,
  uniq: correctUniq,
  xargs: correctXargs,
};
