/**
 * Combines a release's declarations into one file: the exports of its packages and everything that
 * they depend on. Each file of the release becomes a module, so that both versions can be compared
 * side by side.
 *
 * These changes are made:
 * - Private members are removed, because they make two equal classes incompatible.
 * - Methods become properties, because the compiler compares parameters strictly only there.
 * - The overloads of a method become one property with several signatures.
 * - Types of zod become `any`, because the tests don't have zod.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { openUnions } from "./open-unions.ts";
import { joinOverloads } from "./overloads.ts";

/** The packages that users import. */
const PACKAGES = ["agent-worker", "client", "cli", "coordinator", "protocol", "triad"] as const;

/** Entries by which the packages of one version use each other. The manual does not offer them. */
const INNER = [
  "@triad/agent-worker/replay",
  "@triad/coordinator/memory",
  "@triad/protocol/internal",
];

export interface Entry {
  /** The import name: `@triad/client/metrics`. */
  readonly name: string;
  readonly file: string;
}

interface Manifest {
  readonly publishConfig: {
    readonly exports: Readonly<Record<string, { readonly types?: string }>>;
  };
}

export function entriesOf(checkout: string): readonly Entry[] {
  // The first release had no package `triad`.
  const present = PACKAGES.filter((name) => existsSync(join(checkout, "packages", name)));
  return present.flatMap((name) => {
    const folder = join(checkout, "packages", name);
    const manifest =
      [folder, checkout].map((at) => join(at, "package.json")).find((file) => existsSync(file)) ??
      ""; // that of `triad` is the root's
    const { publishConfig } = JSON.parse(readFileSync(manifest, "utf8")) as Manifest;
    return Object.entries(publishConfig.exports).flatMap(([path, { types }]) => {
      if (types === undefined) return []; // a data file, which has no types
      const file = join(folder, types.replace("/lib/triad/", "/")); // `lib` exists only in the packed package
      const entry = `${name === "triad" ? "" : "@triad/"}${name}${path.slice(1)}`;
      return INNER.includes(entry) ? [] : [{ name: entry, file }];
    });
  });
}

/**
 * Maps module names to their declarations. The entries come first, under their import names with
 * the prefix.
 */
export function modulesOf(checkout: string, prefix: string): ReadonlyMap<string, string> {
  const entries = entriesOf(checkout);
  const modules = new Map<string, string>();
  const add = (file: string): string => {
    const name = `${prefix}/${relative(join(checkout, "packages"), file)
      .replace("/dist/", "/")
      .replace(/\.d\.ts$/, "")}`;
    if (modules.has(name)) return name;
    modules.set(name, "");
    const text = plain(readFileSync(file, "utf8")).replaceAll(
      /((?:from|import)\s*\(?\s*)"([^"]+)"/g,
      (whole, before: string, path: string) => {
        const target = path.startsWith(".")
          ? besides(file, path)
          : entries.find((entry) => entry.name === path)?.file;
        return target === undefined ? whole : `${before}"${add(target)}"`;
      },
    );
    modules.set(name, openUnions(text));
    return name;
  };
  const imported = entries.map(
    ({ name, file }) => [`${prefix}/${name}`, `export * from "${add(file)}";\n`] as const,
  );
  for (const [name, text] of modules) modules.set(name, openParameters(text, modules));
  return new Map([...imported, ...modules]);
}

/** Types whose values only Triad creates. */
const MADE_BY_TRIAD = ["Listener", "LocalNats", "ServerSearch", "StepRun", "Turn"];

/**
 * Replaces parameters by `any` if their values always come from the same version. They need not
 * work with another version.
 */
function openParameters(text: string, modules: ReadonlyMap<string, string>): string {
  const classes = [...modules.values()].flatMap((module) =>
    [...module.matchAll(/^(?:export )?(?:abstract )?class (\w+)/gm)].map(([, name]) => name),
  );
  const given = (names: readonly (string | undefined)[], end: string): RegExp =>
    new RegExp(`(\\w\\??: )(?:${names.join("|")})(?=${end})`, "g");
  return text
    .replaceAll(given(classes, "[,)]"), "$1any")
    .replaceAll(given(MADE_BY_TRIAD, "[,);]"), "$1any");
}

function besides(file: string, path: string): string {
  const found = join(dirname(file), path.replace(/\.[jt]s$/, ".d.ts"));
  if (!existsSync(found))
    throw new Error(`${file} imports ${path}, which is not built; run tsc -b`);
  return found;
}

/** Removes comments, private members and methods. */
function plain(text: string): string {
  const rest = text
    .replaceAll(/^[ \t]*\/\*\*[\s\S]*?\*\/\n/gm, "")
    .replaceAll(/^\s+(?:#private|private (?!constructor)[^;]*);\n/gm, "")
    .replaceAll(/^(export )?declare /gm, "$1")
    // A changed value or text is not a difference.
    .replaceAll(/^(export const \w+) = [-\d][^;]*;/gm, "$1: number;")
    .replaceAll(/^(\s+readonly meaning:) ".*";/gm, "$1 string;");
  // Removes functions that always throw: they were not implemented yet.
  return joinOverloads(withoutMethods(rest).replaceAll(/^\s+\w+: \([^;]*\) => never;\n/gm, ""));
}

/** `close(now?: boolean): void;` becomes `close: (now?: boolean) => void;`. */
function withoutMethods(text: string): string {
  const parts: string[] = [];
  let done = 0;
  for (const { 0: head, index } of text.matchAll(
    /^\s+(?:static )?(?:\[[\w.]+\]|(?!constructor\b)[\w$]+)\??(?=[<(])/gm,
  )) {
    if (index < done) continue; // inside an object type in another method's parameters
    const begin = index + head.length;
    const end = endOfParameters(text, begin);
    parts.push(text.slice(done, begin), ": ", text.slice(begin, end), " =>");
    done = end + 1; // skips the colon before the result type
  }
  return [...parts, text.slice(done)].join("");
}

/** The position after the closing bracket of the parameters, which may follow type parameters. */
function endOfParameters(text: string, begin: number): number {
  let depth = 0;
  for (let i = begin; i < text.length; i++) {
    const letter = text[i]!;
    if ("([{<".includes(letter)) depth++;
    else if (")]}".includes(letter) || (letter === ">" && text[i - 1] !== "=")) depth--;
    if (depth === 0 && letter === ")") return i + 1;
  }
  throw new Error(`no end of the parameters: ${text.slice(begin, begin + 80)}`);
}
