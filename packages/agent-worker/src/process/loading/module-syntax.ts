/**
 * Parses a file to find its imports and exports, and whether it has syntax that Node can't run by
 * only stripping types. project-loader.ts uses this to compile only the files that need it.
 */
import type { ModuleExportName, Node } from "oxc-parser";
import { isTypeScript } from "./file-kinds.ts";
import { loadParser } from "./libraries.ts";

export interface Binding {
  /** The name in the other module, "default" or "*". */
  readonly imported: string;
  /** The name in this module, or that under which it is exported again. */
  readonly local: string;
}

/** An `import … from` or `export … from`, without what is marked as `type`. */
export interface ImportStatement {
  readonly specifier: string;
  readonly bindings: readonly Binding[];
  readonly isExport: boolean;
  readonly hasAttributes: boolean;
  readonly start: number;
  readonly end: number;
}

const COMMONJS_NAMES = ["require", "module", "exports", "__dirname", "__filename"] as const;
export type CommonJsName = (typeof COMMONJS_NAMES)[number];

/** The kinds of syntax that need a compiler, because Node only strips types. */
const COMPILED_NODES: ReadonlySet<string> = new Set([
  "AccessorProperty",
  "Decorator",
  "JSXElement",
  "JSXFragment",
  "TSEnumDeclaration",
  "TSExportAssignment",
  "TSImportEqualsDeclaration",
  "TSParameterProperty",
  "TSTypeAssertion",
]);
const NODE_HAS_USING = Number.parseInt(process.versions.node, 10) >= 24;
/** The fields of an AST node that hold only types. Names in them are not used at run time. */
const TYPE_FIELD = /^(?:type[A-Z]|returnType|superTypeArguments|implements)/;
/** The fields of an AST node in which an identifier declares a name, instead of using it. */
const DECLARING_FIELD = /^(?:id|params?)$/;

const readName = (name: ModuleExportName): string => ("name" in name ? name.name : name.value);

const isTypeOnly = (node: Node): boolean =>
  ("importKind" in node && node.importKind === "type") ||
  ("exportKind" in node && node.exportKind === "type") ||
  ("declare" in node && node.declare === true);

const isTypeDeclaration = (node: Node): boolean =>
  isTypeOnly(node) || /^TS(?:Interface|TypeAlias)Declaration$/.test(node.type);

export class ModuleSyntax {
  readonly imports: ImportStatement[] = [];
  /** The fixed names in calls of `import()` and `require()`. */
  readonly calledImports: string[] = [];
  /** The modules of `export * from`. */
  readonly starExports: string[] = [];
  /** The exported names, without those that are known to be types. */
  readonly exports: Set<string> = new Set();
  /** The names that are used as values. Scopes are not told apart. */
  readonly values: Set<string> = new Set();
  readonly hasModuleSyntax: boolean;
  readonly error: { readonly message: string; readonly offset: number } | undefined;
  needsCompiler = false;
  /** It has `export =`, or uses `module.exports`. */
  assignsExports = false;
  private readonly declaredNames = new Set<string>();
  private readonly typeNames = new Set<string>();
  /** Names after `typeof`: the file expects that they may be missing. */
  private readonly typeofGuardedNames = new Set<string>();

  constructor(path: string, source: string) {
    const { program, module, errors } = loadParser().parseSync(path, source, {
      sourceType: "unambiguous",
      ...(isTypeScript(path) ? {} : { lang: "jsx" }),
    });
    const [error] = errors;
    this.error = error && { message: error.message, offset: error.labels[0]?.start ?? 0 };
    this.visit(program, false);
    // The pattern matches the node types of both `Import…` and `Export…` declarations.
    const isTypeImport = (node: Node): boolean => isTypeOnly(node) && /port/.test(node.type);
    const importsOnlyTypes = program.body.some(isTypeImport) && this.imports.length === 0;
    const entries = module.staticExports.flatMap((statement) => statement.entries);
    for (const { exportName, localName, isType } of entries) {
      if (isType || exportName.kind === "None") continue;
      const local = localName.name ?? "";
      // `export { SomeType }` without `type` would refer to nothing once Node has stripped the
      // types.
      if (this.typeNames.has(local) && !this.declaredNames.has(local)) this.needsCompiler = true;
      else this.exports.add(exportName.name ?? "default");
    }
    // A CommonJS file may have `import type`. That alone does not make it an ES module.
    const isCommonJs = importsOnlyTypes && this.exports.size === 0 && this.commonJsNames.length > 0;
    this.hasModuleSyntax = module.hasModuleSyntax && !isCommonJs;
  }

  /** The variables of CommonJS that the file relies on. */
  get commonJsNames(): readonly CommonJsName[] {
    return COMMONJS_NAMES.filter(
      (name) =>
        this.values.has(name) &&
        !this.declaredNames.has(name) &&
        !this.typeofGuardedNames.has(name),
    );
  }

  private visit(node: Node, isDeclaring: boolean): void {
    if (isTypeOnly(node)) return;
    if (node.type === "TSInterfaceDeclaration" || node.type === "TSTypeAliasDeclaration") {
      this.typeNames.add(node.id.name);
      return;
    }
    if (node.type === "Identifier") (isDeclaring ? this.declaredNames : this.values).add(node.name);
    this.needsCompiler ||= needsCompilation(node);
    this.readImport(node);
    this.readCommonJs(node);
    const isComputed = "computed" in node && node.computed;
    for (const [field, value] of Object.entries(node)) {
      if (typeof value !== "object" || value === null) continue;
      const isPropertyName = (field === "key" || field === "property") && !isComputed;
      if (isPropertyName || field === "specifiers" || TYPE_FIELD.test(field)) continue;
      // A destructuring pattern declares names, but its default values (`right`) and decorators use
      // them.
      const isInPattern = isDeclaring && field !== "right" && field !== "decorators";
      for (const child of [value].flat())
        if (child?.type !== undefined)
          this.visit(child, isInPattern || DECLARING_FIELD.test(field));
    }
  }

  private readImport(node: Node): void {
    if (node.type === "ImportExpression") this.readCalledImport(node.source);
    if (!("source" in node && "attributes" in node) || node.source === null) return;
    const specifiers: readonly Node[] = "specifiers" in node ? node.specifiers : [];
    const bindings = specifiers.filter((one) => !isTypeOnly(one)).flatMap(readBinding);
    const isExport = node.type !== "ImportDeclaration";
    const specifier = node.source.value;
    if (node.type === "ExportAllDeclaration" && node.exported === null)
      this.starExports.push(specifier);
    if (!isExport) for (const { local } of bindings) this.declaredNames.add(local);
    const { start, end } = node;
    const hasAttributes = node.attributes.length > 0;
    this.imports.push({ specifier, bindings, isExport, hasAttributes, start, end });
  }

  private readCommonJs(node: Node): void {
    if (node.type === "CallExpression" && isNamed(node.callee, "require"))
      this.readCalledImport(node.arguments[0]);
    if (
      node.type === "UnaryExpression" &&
      node.operator === "typeof" &&
      node.argument.type === "Identifier"
    )
      this.typeofGuardedNames.add(node.argument.name);
    const isModuleExports =
      node.type === "MemberExpression" &&
      isNamed(node.object, "module") &&
      isNamed(node.property, "exports");
    this.assignsExports ||= isModuleExports || node.type === "TSExportAssignment";
  }

  private readCalledImport(argument: Node | undefined): void {
    if (argument?.type === "Literal" && typeof argument.value === "string")
      this.calledImports.push(argument.value);
  }
}

const isNamed = (node: Node, name: string): boolean =>
  node.type === "Identifier" && node.name === name;

function needsCompilation(node: Node): boolean {
  if (node.type === "VariableDeclaration") return node.kind.endsWith("using") && !NODE_HAS_USING;
  if (node.type === "TSModuleBlock") return !node.body.every(isTypeDeclaration);
  return COMPILED_NODES.has(node.type);
}

function readBinding(node: Node): readonly Binding[] {
  switch (node.type) {
    case "ImportSpecifier":
      return [{ imported: readName(node.imported), local: node.local.name }];
    case "ImportDefaultSpecifier":
      return [{ imported: "default", local: node.local.name }];
    case "ImportNamespaceSpecifier":
      return [{ imported: "*", local: node.local.name }];
    case "ExportSpecifier":
      return [{ imported: readName(node.local), local: readName(node.exported) }];
    default:
      return [];
  }
}
