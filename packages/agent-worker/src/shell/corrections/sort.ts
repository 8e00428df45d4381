/**
 * Implements `sort` by bytes and by numbers, as in the C locale, because just-bash's `sort` uses
 * dictionary order. Other orders, such as `-V`, are left to just-bash. So is all sorting if a
 * locale such as `en_US` is set.
 */
import { parseArgs } from "node:util";
import { restoreBytes } from "../escaped-bytes.ts";
import { type Correction, readLines, resolvePath, succeed } from "../tool-run.ts";

const OPTIONS = {
  key: { type: "string", short: "k", multiple: true },
  "field-separator": { type: "string", short: "t" },
  output: { type: "string", short: "o" },
} as const;
/** The value of `-k`: `FIELD[.CHAR][FLAGS][,FIELD[.CHAR][FLAGS]]`. */
const KEY = /^([1-9]\d*)(?:\.(\d+))?[bfgnr]*(?:,(\d+)(?:\.(\d+))?[bfgnr]*)?$/;

interface Key {
  readonly sign: number;
  /** @param line one character for each byte */
  read(line: string): string | number;
}

export const correctSort: Correction = async (args, run) => {
  const { fs, env } = run.context;
  const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, strict: false });
  const { key = ["1"], "field-separator": separator, output, ...others } = values;
  const flags = Object.keys(others).join("");
  const hasLanguage = (env.get("LC_ALL") ?? env.get("LC_COLLATE") ?? env.get("LANG"))?.includes(
    "_",
  );
  const isSupported = /^[bfgnrsu]*$/.test(flags) && key.every((one) => KEY.test(String(one)));
  const lines = isSupported && !hasLanguage ? await readLines(positionals, run) : undefined;
  if (lines === undefined) return run.runOriginal(args);

  const keys = key.map((one) => parseKey(String(one), flags, separator?.toString()));
  // Like GNU sort, break ties by the whole line, except with `-s` or `-u`.
  if (!/[su]/.test(flags)) keys.push({ sign: flags.includes("r") ? -1 : 1, read: (line) => line });
  const sorted = sortLines(lines, keys, flags.includes("u"))
    .map((line) => `${line}\n`)
    .join("");
  if (typeof output !== "string") return succeed(sorted);
  await fs.writeFile(resolvePath(run, output), sorted);
  return succeed();
};

function sortLines(lines: readonly string[], keys: readonly Key[], isUnique: boolean): string[] {
  const rows = lines.map((line) => {
    const bytes = /\P{ASCII}/u.test(line)
      ? restoreBytes(Buffer.from(line)).toString("latin1")
      : line;
    return { line, values: keys.map(({ read }) => read(bytes)) };
  });
  const compare = (a: (typeof rows)[number], b: typeof a): number => {
    const i = a.values.findIndex((value, at) => value !== b.values[at]);
    return i === -1 ? 0 : ((a.values[i] ?? 0) < (b.values[i] ?? 0) ? -1 : 1) * (keys[i]?.sign ?? 1);
  };
  rows.sort(compare);
  return rows
    .filter((row, i) => !isUnique || i === 0 || compare(rows[i - 1] ?? row, row) !== 0)
    .map(({ line }) => line);
}

function parseKey(spec: string, globalFlags: string, separator: string | undefined): Key {
  const [, first = "1", firstCharacter = "1", last, lastCharacter = "0"] = KEY.exec(spec) ?? [];
  const flags = spec.replace(/[^a-z]/g, "") || globalFlags;
  const read = (line: string): string | number => {
    // Without a separator, a field begins with the blanks before it.
    const fields = line
      .split(separator ?? /(?<=[^ \t])(?=[ \t])/)
      .slice(Number(first) - 1, Number(last ?? Number.POSITIVE_INFINITY));
    if (flags.includes("b")) fields[0] = fields[0]?.replace(/^[ \t]+/, "") ?? "";
    if (lastCharacter !== "0") fields.push(fields.pop()?.slice(0, Number(lastCharacter)) ?? "");
    const text = fields.join(separator ?? "").slice(Number(firstCharacter) - 1);
    if (flags.includes("n")) return Number(/^[ \t]*-?\d*\.?\d*/.exec(text)?.[0]) || 0;
    if (flags.includes("g"))
      return Number.isNaN(Number.parseFloat(text))
        ? Number.NEGATIVE_INFINITY
        : Number.parseFloat(text);
    return flags.includes("f") ? text.replace(/[a-z]+/g, (letters) => letters.toUpperCase()) : text;
  };
  return { sign: flags.includes("r") ? -1 : 1, read };
}
