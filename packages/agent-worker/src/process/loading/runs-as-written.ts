/** Decides whether Node can run a file as it is written. Such a file is not compiled. */
import { isBuiltin } from "node:module";
import { fileURLToPath } from "node:url";
import { readDeclaredFormat } from "./file-kinds.ts";
import { detectFormat, hasExport } from "./module-exports.ts";
import type { ImportStatement, ModuleSyntax } from "./module-syntax.ts";
import { REQUIRE_CONDITIONS, resolveLikeBundler, resolveLikeNode } from "./resolve-import.ts";

/** Triad's own packages are found without being installed. URLs need no search. */
const ALWAYS_FOUND = /^(?:@triad\/|triad(?:\/|$)|[a-z]+:)/;

export function runsAsWritten(url: string, syntax: ModuleSyntax): boolean {
  const path = fileURLToPath(url);
  if (syntax.needsCompiler || /\.[jt]sx$/.test(path)) return false;
  if (detectFormat(url) === "commonjs")
    return (
      !syntax.hasModuleSyntax &&
      !syntax.calledImports.some((name) => needsBundlerResolution(name, path))
    );
  if (readDeclaredFormat(path) === "commonjs" || syntax.commonJsNames.length > 0) return false;
  return syntax.imports.every((statement) => canLink(statement, path, syntax));
}

function needsBundlerResolution(specifier: string, path: string): boolean {
  const isPathOrAlias = /^[.@~#]/.test(specifier) && !ALWAYS_FOUND.test(specifier);
  return (
    isPathOrAlias &&
    resolveLikeNode(specifier, path, REQUIRE_CONDITIONS) === undefined &&
    resolveLikeBundler(specifier, [path], REQUIRE_CONDITIONS) !== undefined
  );
}

/**
 * Whether Node can resolve the import, and finds its names. A name that is never used as a value
 * may be a type, which has no export at run time.
 */
function canLink(statement: ImportStatement, path: string, { values }: ModuleSyntax): boolean {
  const { specifier, bindings, hasAttributes } = statement;
  const perhapsTypes = bindings.filter(({ local }) => !values.has(local));
  if (isBuiltin(specifier))
    return perhapsTypes.every(({ imported }) => hasBuiltinExport(specifier, imported));
  const target = resolveLikeNode(specifier, path);
  if (target === undefined)
    return ALWAYS_FOUND.test(specifier) && (statement.isExport || perhapsTypes.length === 0);
  const format = detectFormat(target);
  if (format === "json" && !hasAttributes) return false;
  const bindingsToCheck = format === "module" ? perhapsTypes : bindings;
  return bindingsToCheck.every(({ imported }) => hasExport(target, imported));
}

export const hasBuiltinExport = (specifier: string, name: string): boolean =>
  name === "*" || name === "default" || name in (process.getBuiltinModule(specifier) ?? {});
