/** Finds the tsconfig.json or jsconfig.json of a file. */
import { dirname, join, resolve } from "node:path";
import { messageOf } from "@triad/protocol/words";
import type { TsConfigJson, TsConfigResult } from "get-tsconfig";
import { loadTsconfigReader } from "./libraries.ts";
import { attachProblem, findImportLine } from "./source-problem.ts";

export interface Tsconfig {
  readonly path: string;
  readonly options: TsConfigJson.CompilerOptions;
  /** The paths that `paths` and `baseUrl` give for an import. */
  expandAlias(specifier: string): readonly string[];
}

interface ReadTsconfig extends Tsconfig {
  readonly references: readonly string[];
  includes(file: string): boolean;
}

const byPath = new Map<string, ReadTsconfig>();

/** The nearest one, or that of its `references` which includes the file. */
export function findTsconfig(file: string): Tsconfig | undefined {
  const [path] = ["tsconfig.json", "jsconfig.json"]
    .flatMap((name) => loadTsconfigReader().findTsconfig(dirname(file), name) ?? [])
    .sort((one, other) => other.length - one.length);
  if (path === undefined) return undefined;
  const nearest = readTsconfig(path);
  if (nearest.includes(file)) return nearest;
  return nearest.references.map(readTsconfig).find((one) => one.includes(file)) ?? nearest;
}

function readTsconfig(path: string): ReadTsconfig {
  try {
    const tsconfig =
      byPath.get(path) ?? addMatchers({ path, config: loadTsconfigReader().parseTsconfig(path) });
    byPath.set(path, tsconfig);
    return tsconfig;
  } catch (cause) {
    throw attachProblem(new Error(messageOf(cause), { cause }), {
      file: path,
      line: findImportLine(path, "extends"),
      remedy: "correct this file, and install the package that it extends, also in production",
    });
  }
}

function addMatchers(parsed: TsConfigResult): ReadTsconfig {
  const { createFilesMatcher, createPathsMatcher } = loadTsconfigReader();
  const { compilerOptions = {}, references = [] } = parsed.config;
  const matchFile = createFilesMatcher(parsed, true);
  return {
    path: parsed.path,
    options: compilerOptions,
    expandAlias: createPathsMatcher(parsed) ?? (() => []),
    includes: (file) => matchFile(file) !== undefined,
    references: references
      .map(({ path }) => resolve(dirname(parsed.path), path))
      .map((path) => (path.endsWith(".json") ? path : join(path, "tsconfig.json"))),
  };
}
