/** Compiles one file to JavaScript that Node runs, by the options of its tsconfig.json. */
import { fileURLToPath } from "node:url";
import type { Options } from "@swc/wasm";
import { isTypeScript, readDeclaredFormat } from "./file-kinds.ts";
import { loadCompiler } from "./libraries.ts";
import { type LinkOptions, linkImports } from "./link-imports.ts";
import type { CommonJsName, ModuleSyntax } from "./module-syntax.ts";
import { attachProblem, countLines } from "./source-problem.ts";
import type { Tsconfig } from "./tsconfig.ts";

export interface CompileJob extends Pick<LinkOptions, "resolve"> {
  readonly url: string;
  readonly source: string;
  readonly syntax: ModuleSyntax;
  readonly format: string;
  readonly options: Tsconfig["options"];
}

const COMMONJS_VALUES: Readonly<Record<CommonJsName, string | undefined>> = {
  require: 'process.getBuiltinModule("node:module").createRequire(import.meta.url)',
  __dirname: "import.meta.dirname",
  __filename: "import.meta.filename",
  // For `require.main === module`. Frozen, because an assignment would export nothing.
  module: "Object.freeze({})",
  exports: undefined,
};

/** In Node 22, the `require` of an imported file looks for files without asking the hooks. */
const FULL_REQUIRE = 'require = process.getBuiltinModule("node:module").createRequire(__filename);';

/**
 * With `emitDecoratorMetadata`, the compiled code refers to classes. If two files import each
 * other, one class is not initialised yet. The output of tsc has no class there, while an ES module
 * would throw. For an enum, tsc uses String or Number. The helper below imitates both.
 */
const METADATA_TYPE = /typeof ([\w$]+) === "undefined" \? Object : \1(?![\w$.])/g;
const GUARDED_TYPE = "__readType(() => $1)";
const READ_TYPE = [
  "(read) => { let type;",
  "try { type = read() ?? Object; } catch { return Object; }",
  'if (typeof type === "function") return type;',
  "const kinds = new Set(Object.values(type).map((value) => typeof value));",
  'if (!kinds.delete("string")) return Object;',
  'return kinds.size === 0 ? String : kinds.size === 1 && kinds.has("number") ? Number : Object; }',
].join(" ");

/** The compiler's settings that follow from tsconfig.json. */
export function translateOptions(options: Tsconfig["options"]): object {
  const hasOldTarget = /^es(?:\d|201\d|202[01])$/i.test(options.target ?? "");
  const classic = { pragma: options.jsxFactory, pragmaFrag: options.jsxFragmentFactory };
  return {
    ...(options.experimentalDecorators
      ? { legacyDecorator: true, decoratorMetadata: options.emitDecoratorMetadata === true }
      : { decoratorVersion: "2023-11" }),
    useDefineForClassFields: options.useDefineForClassFields ?? !hasOldTarget,
    verbatimModuleSyntax: options.verbatimModuleSyntax === true,
    react:
      options.jsx === "react"
        ? { runtime: "classic", ...classic }
        : { runtime: "automatic", importSource: options.jsxImportSource },
  };
}

/** Returns the code, with its source map. */
export function compileModule(job: CompileJob): string {
  const { url, syntax, format, options, resolve } = job;
  const { code, map = "{}" } = runCompiler(job);
  if (format === "commonjs") {
    const [directive = ""] = /^["']use strict["'];/m.exec(code) ?? [];
    return addSourceMap(directive + FULL_REQUIRE, code, map);
  }
  const guarded = options.emitDecoratorMetadata ? code.replace(METADATA_TYPE, GUARDED_TYPE) : code;
  const hasNodeInterop =
    readDeclaredFormat(fileURLToPath(url)) === "module" && /^node/i.test(options.module ?? "");
  const linked = linkImports(guarded, { resolve, values: syntax.values, hasNodeInterop });
  const variables = syntax.commonJsNames
    .filter((name) => COMMONJS_VALUES[name] !== undefined)
    .map((name) => `const ${name} = ${COMMONJS_VALUES[name]};`);
  const helpers = guarded === code ? [] : [`const __readType = ${READ_TYPE};`];
  return addSourceMap(
    [...helpers, ...variables, ...linked.declarations].join(" "),
    linked.code,
    map,
  );
}

function runCompiler({ url, source, syntax, format, options }: CompileJob): {
  code: string;
  map?: string;
} {
  const file = fileURLToPath(url);
  const parser = isTypeScript(file)
    ? { syntax: "typescript", tsx: file.endsWith(".tsx"), decorators: true }
    : {
        syntax: "ecmascript",
        jsx: true,
        decorators: true,
        explicitResourceManagement: true,
        allowReturnOutsideFunction: true,
      };
  const settings = {
    swcrc: false,
    sourceFileName: url,
    sourceMaps: true,
    inlineSourcesContent: false,
    isModule: format === "module" || "unknown",
    module: format === "module" ? { type: "nodenext" } : { type: "commonjs", ignoreDynamic: true },
    jsc: {
      parser,
      target: "es2024",
      keepClassNames: true,
      transform: translateOptions(options),
      experimental: { keepImportAttributes: true },
    },
  };
  try {
    return loadCompiler().transformSync(source.replace(/^#!/, "//"), settings as Options);
  } catch (cause) {
    // The compiler throws a text that is drawn for a terminal.
    const report = String(cause);
    const [, message = report] = /^\s*[x×] (.*)$/m.exec(report) ?? [];
    const [, reportedLine = 1] = /\[.*?(\d+):\d+\]/.exec(report) ?? [];
    const line = syntax.error ? countLines(source, syntax.error.offset) : Number(reportedLine);
    const remedy = "correct the syntax there";
    throw attachProblem(new SyntaxError(message, { cause }), { file, line, remedy });
  }
}

/** @param firstLine comes before the code, so the map moves down by one line */
function addSourceMap(firstLine: string, code: string, map: string): string {
  const { mappings, ...rest } = JSON.parse(map) as { readonly mappings: string };
  const moved = Buffer.from(JSON.stringify({ ...rest, mappings: `;${mappings}` }));
  const mapUrl = `data:application/json;base64,${moved.toString("base64")}`;
  return `${firstLine}\n${code}\n//# sourceMappingURL=${mapUrl}\n`;
}
