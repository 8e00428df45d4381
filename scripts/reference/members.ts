/** Lists the public members of an interface or a class, with those that it inherits. */
import { type Comment, parseComment } from "./comments.ts";
import type { Declared, SourceFile } from "./declarations.ts";
import { shownOf } from "./signatures.ts";

export interface Member extends Comment {
  readonly name: string;
  readonly isMethod: boolean;
  /** Several for a method with overloads. */
  readonly signatures: readonly string[];
  readonly source: SourceFile;
}

const NAME = /^(?:(?:static|get|readonly) )*(\[.+?\]|[^?:<( ]+)/;

/** Removes what only concerns a method's body: `async`, destructuring, and default values. */
const simplify = (signature: string): string =>
  signature
    .replace(/^(static )?async \*?/, "$1")
    .replace(/\s*[;=]$/, "")
    .replace(/(?<=\(|, )\{ [^{}:]* \}(?=: (?:(?!, \w+: ).)*$)/, "options")
    .replaceAll(/(?<=\(|, )(\w+): ((?:(?!, \w+: ).)*?) = \{\}/g, "$1?: $2");

export function listOwnMembers({ nodes, source }: Declared): readonly Member[] {
  const spans = nodes.flatMap(({ node }) => shownOf(node, source).members);
  const byName = Map.groupBy(spans, (span) => NAME.exec(simplify(source.code(span)))?.[1] ?? "");
  return [...byName].map(([name, overloads]) => {
    const signatures = overloads.map((span) => simplify(source.code(span)));
    const comment = overloads
      .map((span) => source.commentOf(span))
      .filter(Boolean)
      .join("\n");
    const isMethod = /^(?:static )?(?!constructor)\w+[<(]/.test(signatures[0] ?? "");
    return { name, isMethod, signatures, source, ...parseComment(comment) };
  });
}

/** Understands `extends Base`, `Omit<Base, …>` and `Pick<Base, …>`. */
function listInheritedMembers({ nodes, source }: Declared): readonly Member[] {
  const bases = nodes.flatMap(({ node }) =>
    node.type === "TSInterfaceDeclaration" ? node.extends : [],
  );
  return bases.flatMap((span) => {
    const clause = source.code(span);
    const [, filter, baseName = ""] = /^(?:(Omit|Pick)<)?(\w+)/.exec(clause) ?? [];
    const base = source.find(baseName);
    if (base === undefined) throw new Error(`the reference can't list the members of ${clause}`);
    return listMembers(base).filter(
      ({ name }) => clause.includes(`"${name}"`) === (filter === "Pick"),
    );
  });
}

export function listMembers(declared: Declared): readonly Member[] {
  const all = [...listOwnMembers(declared), ...listInheritedMembers(declared)];
  return all.filter((member) => member === all.find(({ name }) => name === member.name));
}
