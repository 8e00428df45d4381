/** Reads what the source files of the packages declare and export. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { type Declaration, type ModuleExportName, parseSync, type Span } from "oxc-parser";

export interface Declared {
  readonly name: string;
  readonly source: SourceFile;
  /** Several for a function with overloads. */
  readonly nodes: readonly { readonly node: Declaration; readonly comment: string }[];
}

interface Named {
  /** Undefined for a name of the same file. */
  readonly from: string | undefined;
  readonly name: string;
}

const nameOf = (name: ModuleExportName): string =>
  name.type === "Literal" ? name.value : name.name;
const sources = new Map<string, SourceFile>();

export class SourceFile {
  readonly path: string;
  private readonly text: string;
  /** By the place where the code after each begins. */
  private readonly comments = new Map<number, string>();
  private readonly declared = new Map<string, Declared>();
  private readonly imported = new Map<string, Named>();
  private readonly exported = new Map<string, Named>();
  private readonly stars: string[] = [];

  static at(path: string): SourceFile {
    const found = sources.get(path) ?? new SourceFile(path);
    sources.set(path, found);
    return found;
  }

  private constructor(path: string) {
    this.path = path;
    this.text = readFileSync(path, "utf8");
    const { program, comments } = parseSync(path, this.text);
    for (const { value, end } of comments.filter((one) => one.value.startsWith("*"))) {
      const [gap = ""] = /^(?:\s|\/\/.*)*/.exec(this.text.slice(end, end + 400)) ?? [];
      this.comments.set(end + gap.length, value.replaceAll(/^ *\* ?/gm, "").trim());
    }
    for (const statement of program.body) {
      if (statement.type === "ImportDeclaration") {
        for (const one of statement.specifiers)
          if (one.type === "ImportSpecifier")
            this.imported.set(one.local.name, {
              from: statement.source.value,
              name: nameOf(one.imported),
            });
      } else if (statement.type === "ExportAllDeclaration") this.stars.push(statement.source.value);
      else if (statement.type !== "ExportNamedDeclaration")
        this.add(statement as Declaration, statement);
      else if (statement.declaration !== null) {
        const name = this.add(statement.declaration, statement);
        this.exported.set(name, { from: undefined, name });
      } else
        for (const { local, exported } of statement.specifiers)
          this.exported.set(nameOf(exported), {
            from: statement.source?.value,
            name: nameOf(local),
          });
    }
  }

  /** On one line, without comments. */
  code({ start, end }: Span): string {
    const text = this.text.slice(start, end).replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, "");
    return text
      .replaceAll(/\breadonly (?=[\w"[]+\??:)/g, "")
      .replaceAll(/\s+/g, " ")
      .replaceAll("( ", "(")
      .replaceAll(", )", ")")
      .replaceAll(/[;,] }/g, " }")
      .replaceAll("< ", "<")
      .replaceAll(/,? >/g, ">")
      .replaceAll(" )", ")")
      .replaceAll(/(: |= |[(<])\| /g, "$1")
      .trim();
  }

  commentOf({ start }: Span): string {
    return this.comments.get(start) ?? "";
  }

  /**
   * By the names under which they are exported. Those of other packages than Triad's are left out.
   */
  exports(): ReadonlyMap<string, Declared> {
    const starred = this.stars.flatMap((from) => [...(this.other(from)?.exports() ?? [])]);
    const own = [...this.exported].flatMap(([name, named]) => {
      const found = this.follow(named);
      return found === undefined ? [] : [[name, found] as const];
    });
    return new Map([...starred, ...own]);
  }

  /** What a name means in this file. */
  find(name: string): Declared | undefined {
    const named = this.imported.get(name);
    return this.declared.get(name) ?? (named && this.follow(named));
  }

  private follow({ from, name }: Named): Declared | undefined {
    return from === undefined ? this.find(name) : this.other(from)?.findExport(name);
  }

  private findExport(name: string): Declared | undefined {
    const named = this.exported.get(name);
    return named === undefined
      ? this.stars.map((from) => this.follow({ from, name })).find(Boolean)
      : this.follow(named);
  }

  private other(from: string): SourceFile | undefined {
    return /^(?:\.|@triad\/)/.test(from)
      ? SourceFile.at(createRequire(this.path).resolve(from))
      : undefined;
  }

  /** Returns its name, which is empty if the statement declares nothing. */
  private add(node: Declaration, statement: Span): string {
    const id =
      node.type === "VariableDeclaration"
        ? node.declarations[0]?.id
        : "id" in node
          ? node.id
          : undefined;
    if (id?.type !== "Identifier") return "";
    const { nodes = [] } = this.declared.get(id.name) ?? {};
    this.declared.set(id.name, {
      name: id.name,
      source: this,
      nodes: [...nodes, { node, comment: this.commentOf(statement) }],
    });
    return id.name;
  }
}
