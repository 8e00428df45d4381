/**
 * Detects whether a file is an ES module or CommonJS, and which named exports Node will find in it,
 * without running it. The project loader needs this in advance, because Node rejects a named import
 * that it can't find statically, while a bundler accepts it.
 */
import { fileURLToPath } from "node:url";
import {
  isPackaged,
  isScript,
  isTypeScript,
  readDeclaredFormat,
  readSource,
} from "./file-kinds.ts";
import { loadCommonJsLexer } from "./libraries.ts";
import { ModuleSyntax } from "./module-syntax.ts";
import { REQUIRE_CONDITIONS, resolveLikeBundler, resolveLikeNode } from "./resolve-import.ts";

const syntaxCache = new Map<string, { readonly source: string; readonly syntax: ModuleSyntax }>();

export function readSyntax(path: string, source: string = readSource(path)): ModuleSyntax {
  const cached = syntaxCache.get(path);
  if (cached?.source === source) return cached.syntax;
  const syntax = new ModuleSyntax(path, source);
  syntaxCache.set(path, { source, syntax });
  return syntax;
}

/**
 * A project's file with `import` or `export` is an ES module, whatever package.json says. With one
 * format for all of them, no package is loaded twice, and they can import each other in a circle.
 */
export function detectFormat(url: string): "module" | "commonjs" | "json" | "other" {
  const path = fileURLToPath(url);
  if (url.endsWith("?raw")) return "other";
  if (!isScript(path)) return path.endsWith(".json") ? "json" : "other";
  const declared = readDeclaredFormat(path);
  if (declared === "module") return declared;
  // JavaScript in node_modules follows Node's own rules.
  if (isPackaged(url) && !isTypeScript(path)) return declared ?? lexFile(path).format;
  const { hasModuleSyntax, assignsExports, exports } = readSyntax(path);
  return !hasModuleSyntax || (assignsExports && exports.size === 0) ? "commonjs" : "module";
}

interface LexedFile {
  readonly format: "module" | "commonjs";
  readonly exports: readonly string[];
  readonly reexports: readonly string[];
}

const lexerCache = new Map<string, LexedFile>();

/** Files of packages can be large, so they are not parsed. Node uses the same lexer. */
function lexFile(path: string): LexedFile {
  const file = lexerCache.get(path) ?? lexSource(readSource(path));
  lexerCache.set(path, file);
  return file;
}

function lexSource(source: string): LexedFile {
  try {
    return { format: "commonjs", ...loadCommonJsLexer().parse(source) };
  } catch (error) {
    // Node reports any other mistake when it runs the file.
    const isModule = (error as NodeJS.ErrnoException).code === "ERR_LEXER_ESM_SYNTAX";
    return { format: isModule ? "module" : "commonjs", exports: [], reexports: [] };
  }
}

/**
 * Whether Node can link an import of this name. True if that is unknown.
 * @param seen the modules that were searched already, which ends a cycle of re-exports
 */
export function hasExport(url: string, name: string, seen: Set<string> = new Set()): boolean {
  if (seen.has(url)) return false;
  seen.add(url);
  const format = detectFormat(url);
  if (name === "*" || format === "other") return true;
  if (name === "default" && format !== "module") return true;
  if (format === "json") return false;
  const path = fileURLToPath(url);
  const isExportedBy = (other: string | undefined): boolean =>
    other === undefined || hasExport(other, name, seen);
  if (format === "module") {
    const { exports, starExports } = readSyntax(path);
    return (
      exports.has(name) ||
      starExports.some((from) =>
        isExportedBy(resolveLikeNode(from, path) ?? resolveLikeBundler(from, [path])),
      )
    );
  }
  // The rest is CommonJS. The lexer reads only plain CommonJS source, so any other file counts as
  // having no named exports.
  if (isTypeScript(path) || (!isPackaged(url) && readSyntax(path).hasModuleSyntax)) return false;
  const { exports, reexports } = lexFile(path);
  return (
    exports.includes(name) ||
    reexports
      .flatMap((from) => resolveLikeNode(from, path, REQUIRE_CONDITIONS) ?? [])
      .some((other) => detectFormat(other) === "commonjs" && isExportedBy(other))
  );
}
