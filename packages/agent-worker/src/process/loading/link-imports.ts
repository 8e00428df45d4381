/**
 * Rewrites those imports of a compiled file that bundlers accept and Node rejects: names from
 * CommonJS or JSON, and types that the compiler has kept because it sees one file at a time. Each
 * statement stays in its line, so the source map stays valid.
 */
import { isBuiltin } from "node:module";
import { detectFormat, hasExport } from "./module-exports.ts";
import { type Binding, type ImportStatement, ModuleSyntax } from "./module-syntax.ts";
import { hasBuiltinExport } from "./runs-as-written.ts";

export interface LinkOptions {
  /** Returns the URL of an import. */
  readonly resolve: (specifier: string) => string | undefined;
  /** The names that the source uses as values. */
  readonly values: ReadonlySet<string>;
  /** A default import of CommonJS is always `module.exports`, as in Node. */
  readonly hasNodeInterop: boolean;
}

const quote = JSON.stringify;

/** Code, and the variables that must be declared before any code of the file. */
interface Linked {
  readonly code: string;
  readonly declarations: readonly string[];
}

export function linkImports(code: string, options: LinkOptions): Linked {
  let linked = code;
  const declarations: string[] = [];
  for (const statement of new ModuleSyntax("compiled.mjs", code).imports.toReversed()) {
    const rewritten = rewriteStatement(statement, code, options);
    if (rewritten === undefined) continue;
    linked = linked.slice(0, statement.start) + rewritten.code + linked.slice(statement.end);
    declarations.unshift(...rewritten.declarations);
  }
  return { code: linked, declarations };
}

function rewriteStatement(
  statement: ImportStatement,
  code: string,
  options: LinkOptions,
): Linked | undefined {
  const { specifier, bindings, start } = statement;
  if (bindings.length === 0) return undefined;
  if (isBuiltin(specifier))
    return replaceTypes(statement, options, (name) => hasBuiltinExport(specifier, name));
  const target = options.resolve(specifier);
  if (target === undefined) return undefined;
  const format = detectFormat(target);
  if (format === "module" || format === "other")
    return replaceTypes(statement, options, (name) => hasExport(target, name));

  // The target is CommonJS or JSON. Import its default export, and read each binding from that.
  const moduleVariable = `__module${start}`;
  const readValue = ({ imported, local }: Binding): string => {
    const readsDefault = code.includes(`${local}.default`);
    const namespace = `Object.setPrototypeOf({ default: ${moduleVariable}, ...${moduleVariable} }, Object(${moduleVariable}))`;
    // Without `esModuleInterop`, tsc lets code call a namespace: `import * as dayjs from "dayjs"`.
    if (imported === "*")
      return readsDefault
        ? namespace
        : `typeof ${moduleVariable} === "function" ? ${moduleVariable} : ${namespace}`;
    if (imported !== "default") return `${moduleVariable}[${quote(imported)}]`;
    if (options.hasNodeInterop || readsDefault) return moduleVariable;
    return `${moduleVariable}?.__esModule && "default" in ${moduleVariable} ? ${moduleVariable}.default : ${moduleVariable}`;
  };
  const attributes = format === "json" ? ' with { type: "json" }' : "";
  return {
    code: `import ${moduleVariable} from ${quote(specifier)}${attributes};`,
    declarations: bindings.map((binding) => declareBinding(statement, binding, readValue(binding))),
  };
}

/** A name is a type if the other module lacks it, and this one never uses it as a value. */
function replaceTypes(
  statement: ImportStatement,
  { values }: LinkOptions,
  isExported: (name: string) => boolean,
): Linked | undefined {
  const { specifier, bindings, isExport } = statement;
  const types = bindings.filter(
    ({ imported, local }) => !values.has(local) && !isExported(imported),
  );
  if (types.length === 0) return undefined;
  const others = bindings.filter((binding) => !types.includes(binding));
  const statements = others.map(({ imported, local }) => {
    const names = imported === "*" ? `* as ${local}` : `{ ${quote(imported)} as ${local} }`;
    return `${isExport ? "export" : "import"} ${names} from ${quote(specifier)};`;
  });
  const declarations = types.map((binding) => declareBinding(statement, binding, "undefined"));
  return { code: statements.join(" "), declarations };
}

function declareBinding(statement: ImportStatement, binding: Binding, value: string): string {
  if (!statement.isExport) return `const ${binding.local} = ${value};`;
  const variable = `__export${statement.start}_${statement.bindings.indexOf(binding)}`;
  return `const ${variable} = ${value}; export { ${variable} as ${quote(binding.local)} };`;
}
