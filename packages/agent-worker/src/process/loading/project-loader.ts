/**
 * Lets this thread import a project's files as the project's own tools do, with path aliases, JSX,
 * decorators and so on (docs/agents/importing-code.md). It hooks into Node's module loader.
 *
 * - L1: A file that Node can run as it is written is left to Node, and to other loaders.
 * - L2: Any other file is compiled, and so is all TypeScript that it imports.
 * - L3: A file is read once. Saved files that are passed to the constructor are not read at all,
 *   and their imports resolve as they did before, whatever the disk has now.
 * - L4: A file that the program removes from `require.cache` is read again, as in Node.
 */
import * as nodeModule from "node:module";
import { extname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { compileModule, translateOptions } from "./compile-module.ts";
import { isAuthors, isPackaged, isScript, isTypeScript, readSource } from "./file-kinds.ts";
import { loadParser } from "./libraries.ts";
import { detectFormat, readSyntax } from "./module-exports.ts";
import { ModuleSyntax } from "./module-syntax.ts";
import { resolveLikeBundler, resolveLikeNode } from "./resolve-import.ts";
import { runsAsWritten } from "./runs-as-written.ts";
import { attachProblem, findImportLine, getProblem } from "./source-problem.ts";
import { findTsconfig } from "./tsconfig.ts";

export interface CodeFile {
  readonly url: string;
  readonly format: string;
  readonly source: string;
  /** What runs in place of the source. */
  readonly compiled?: string;
  /** The URLs of its imports from the project, by their specifiers. */
  readonly imports?: Readonly<Record<string, string>>;
}

type ResolveArguments = Parameters<nodeModule.ResolveHookSync>;
type LoadArguments = Parameters<nodeModule.LoadHookSync>;

/** Binary modules are not saved. */
const TEXT_FORMAT = /^(?:module|commonjs|json)/;
const STYLE_SHEET = /\.(?:css|scss|sass|less)$/;
/** The package throws unless a server's bundler loads it. In Next.js, it need not be installed. */
const SERVER_ONLY = "file:///node_modules/server-only/empty.cjs";

export class ProjectLoader {
  private readonly modules: Map<string, CodeFile>;
  /** Files that count for the version, but are not served: settings, and code with mistakes. */
  private readonly versionOnlyFiles = new Map<string, CodeFile>();
  /** The first import of each file. */
  private readonly importers = new Map<string, { parentUrl: string; specifier: string }>();
  /** Node loads one of these again only if it has left `require.cache`. */
  private readonly required = new Set<string>();
  private readonly hooks: nodeModule.ModuleHooks;
  /** The first file. Its aliases also apply in the other packages of a monorepo. */
  private entry: string | undefined;

  constructor(saved: readonly CodeFile[] = []) {
    const modules = saved.filter(({ format }) => TEXT_FORMAT.test(format));
    this.modules = new Map(modules.map((file) => [file.url, file]));
    loadParser(); // An ES module, which should not be loaded within a hook.
    this.hooks = nodeModule.registerHooks({
      resolve: (...request) => this.resolve(...request),
      load: (...request) => this.load(...request),
    });
  }

  close(): void {
    this.hooks.deregister();
  }

  /** The project's files that were loaded, and those that they may import later by a fixed name. */
  collectFiles(): readonly CodeFile[] {
    // The loop also visits the files that it adds.
    for (const { url, source, compiled } of this.modules.values()) {
      const path = fileURLToPath(url);
      if (!isAuthors(url) || !isScript(path)) continue;
      const { imports, calledImports } =
        compiled === undefined
          ? readSyntax(path, source)
          : new ModuleSyntax("compiled.js", compiled);
      // If a file uses `require.cache`, what it loads later may change before its first use (L4).
      const lazyImports = source.includes("require.cache") ? [] : calledImports;
      for (const specifier of [...imports.map((one) => one.specifier), ...lazyImports])
        this.readAhead(specifier, url);
    }
    return [...this.modules.values(), ...this.versionOnlyFiles.values()].filter(({ url }) =>
      isAuthors(url),
    );
  }

  private readAhead(specifier: string, parentUrl: string): void {
    let url = this.findKnown(specifier, parentUrl);
    try {
      if (!this.isCompiled(parentUrl)) url ??= resolveLikeNode(specifier, fileURLToPath(parentUrl));
      url ??= this.search(specifier, parentUrl);
      if (url === undefined || !isAuthors(url)) return;
      this.recordImport(specifier, parentUrl, url);
      const file = this.modules.get(url) ?? this.read(url);
      if (file !== undefined) this.modules.set(url, file);
    } catch (error) {
      if (!(error instanceof Error) || getProblem(error) === undefined) throw error;
      // The team may never import this file. If it does, that import fails in the same way.
      if (url !== undefined)
        this.versionOnlyFiles.set(url, {
          url,
          format: "broken",
          source: readSource(fileURLToPath(url)),
        });
    }
  }

  private resolve(...[specifier, context, next]: ResolveArguments): nodeModule.ResolveFnOutput {
    if (specifier === "server-only") return { url: SERVER_ONLY, shortCircuit: true };
    const { parentURL: parentUrl } = context;
    const known = this.findKnown(specifier, parentUrl);
    if (known !== undefined) return { url: known, shortCircuit: true };
    if (!parentUrl?.startsWith("file:")) return next(specifier, context);
    const conditions = [...context.conditions];
    const accept = (url: string): nodeModule.ResolveFnOutput => {
      this.recordImport(specifier, parentUrl, url);
      return { url, shortCircuit: true };
    };
    if (this.isCompiled(parentUrl)) {
      const url = this.search(specifier, parentUrl, conditions);
      if (url !== undefined && isAuthors(url)) return accept(url);
    }
    try {
      const resolved = next(specifier, context);
      this.recordImport(specifier, parentUrl, resolved.url);
      return resolved;
    } catch (error) {
      // Packages use a failing `require` to see what is installed.
      if (!isAuthors(parentUrl) && conditions.includes("require")) throw error;
      const url = this.search(specifier, parentUrl, [...conditions, "import", "require"]);
      if (url !== undefined) return accept(url);
      const remedy = /^[./]/.test(specifier)
        ? "correct the path, or generate the file first"
        : "install or build the package, or add the alias to `paths` in tsconfig.json";
      throw this.blameImport(error, specifier, parentUrl, remedy);
    }
  }

  /** Resolves an import to a file that is already loaded or saved, without the disk (rule L3). */
  private findKnown(specifier: string, parentUrl: string | undefined): string | undefined {
    const { imports = {} } = this.modules.get(parentUrl ?? "") ?? {};
    const url = Object.hasOwn(imports, specifier)
      ? imports[specifier]
      : URL.parse(specifier, /^[./]/.test(specifier) ? parentUrl : undefined)?.href;
    return url !== undefined && this.modules.has(url) ? url : undefined;
  }

  private search(
    specifier: string,
    parentUrl: string,
    conditions?: readonly string[],
  ): string | undefined {
    const importer = fileURLToPath(parentUrl);
    return resolveLikeBundler(specifier, [importer, this.entry ?? importer], conditions);
  }

  private recordImport(specifier: string, parentUrl: string, url: string): void {
    if (!this.importers.has(url)) this.importers.set(url, { parentUrl, specifier });
    const parent = this.modules.get(parentUrl);
    if (parent !== undefined && isAuthors(url))
      this.modules.set(parentUrl, { ...parent, imports: { ...parent.imports, [specifier]: url } });
  }

  /** Names the import in the user's code that has led to an error, also through packages. */
  private blameImport(
    error: unknown,
    specifier: string,
    parentUrl: string,
    remedy: string,
  ): unknown {
    const seen = new Set<string>();
    let blamed = { specifier, parentUrl };
    while (!isAuthors(blamed.parentUrl)) {
      const outer = this.importers.get(blamed.parentUrl);
      if (outer === undefined || seen.has(outer.parentUrl)) return error;
      seen.add(outer.parentUrl);
      blamed = outer;
    }
    const file = fileURLToPath(blamed.parentUrl);
    const line = findImportLine(file, blamed.specifier);
    return error instanceof Error ? attachProblem(error, { file, line, remedy }) : error;
  }

  private isCompiled(url: string | undefined): boolean {
    return this.modules.get(url ?? "")?.compiled !== undefined;
  }

  private load(...request: LoadArguments): nodeModule.LoadFnOutput {
    const [url, context, next] = request;
    if (url === SERVER_ONLY) return { format: "commonjs", source: "", shortCircuit: true };
    const isUnbuilt = isPackaged(url) && (isTypeScript(url) || STYLE_SHEET.test(url));
    if (!isAuthors(url) && !isUnbuilt) return next(url, context);
    this.entry ??= fileURLToPath(url);
    if ([...(context.conditions ?? [])].includes("require")) {
      if (this.required.has(url)) this.modules.delete(url); // L4
      this.required.add(url);
    }
    const known = this.modules.get(url);
    const file = known ?? this.read(url);
    const isReady = known !== undefined || file?.compiled !== undefined || file?.format === "json";
    return file !== undefined && isReady ? this.serve(file) : this.leaveToNode(file, ...request);
  }

  private serve(file: CodeFile): nodeModule.LoadFnOutput {
    this.modules.set(file.url, file);
    if (file.compiled !== undefined && !nodeModule.getSourceMapsSupport().enabled)
      nodeModule.setSourceMapsSupport(true);
    return { format: file.format, source: file.compiled ?? file.source, shortCircuit: true };
  }

  /**
   * Lets Node or another loader load the file (rule L1).
   * @param file undefined for a kind of file that is unknown here
   */
  private leaveToNode(
    file: CodeFile | undefined,
    ...[url, context, next]: LoadArguments
  ): nodeModule.LoadFnOutput {
    let loaded: nodeModule.LoadFnOutput;
    try {
      loaded = next(url, { ...context, format: context.format ?? file?.format });
    } catch (error) {
      const importer = this.importers.get(url);
      if (file !== undefined || importer === undefined) throw error;
      const remedy = `add ?raw to the import for the text of a ${extname(url)} file, or read it with node:fs`;
      throw this.blameImport(error, importer.specifier, importer.parentUrl, remedy);
    }
    const format = loaded.format ?? file?.format ?? "module";
    // Another loader, such as tsx, would load the imports of its CommonJS past these hooks.
    if (file?.format.startsWith("module") && format.startsWith("commonjs"))
      return this.serve(this.compile(url, file.source));
    const source = loaded.source ?? file?.source;
    if (TEXT_FORMAT.test(format) && source !== undefined) {
      const text = typeof source === "string" ? source : new TextDecoder().decode(source);
      this.modules.set(url, { url, format, source: text });
    }
    return loaded;
  }

  /** Undefined for a kind of file that is unknown here. */
  private read(url: string): CodeFile | undefined {
    const path = fileURLToPath(url);
    const isText = url.endsWith("?raw");
    const format = detectFormat(url);
    if (format === "other" && !isText && !STYLE_SHEET.test(path)) return undefined;
    const source = readSource(path);
    if (format === "json") return { url, format, source };
    if (format === "other") {
      const compiled = `export default ${JSON.stringify(isText ? source : {})};`;
      return { url, format: "module", source, compiled };
    }
    const followsImporter =
      isTypeScript(path) && this.isCompiled(this.importers.get(url)?.parentUrl);
    if (followsImporter || isPackaged(url) || !runsAsWritten(url, readSyntax(path, source)))
      return this.compile(url, source); // L2
    return { url, source, format: isTypeScript(path) ? `${format}-typescript` : format };
  }

  private compile(url: string, source: string): CodeFile {
    const path = fileURLToPath(url);
    const tsconfig = findTsconfig(isPackaged(url) ? (this.entry ?? path) : path);
    const options = tsconfig?.options ?? {};
    if (tsconfig !== undefined) {
      const { href } = pathToFileURL(tsconfig.path);
      const settings = JSON.stringify(translateOptions(options));
      this.versionOnlyFiles.set(href, { url: href, format: "tsconfig", source: settings });
    }
    const format = detectFormat(url);
    const syntax = readSyntax(path, source);
    const resolve = (specifier: string): string | undefined => this.search(specifier, url);
    const compiled = compileModule({ url, source, syntax, format, options, resolve });
    return { url, format, source, compiled };
  }
}
