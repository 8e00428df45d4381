/** Finds what users can import, and the types that its signatures name. */
import { resolve } from "node:path";
import { type Declared, SourceFile } from "./declarations.ts";
import { shownOf } from "./signatures.ts";

export const ENTRIES: string = resolve(import.meta.dirname, "../../packages/triad/src");

/** The fields of these types are Triad's own business. Programs only pass the values on. */
const OPAQUE =
  /agent-worker\/src\/(?:core\/|authoring\/definition\.ts)|protocol\/src\/(?:conversation\/message|tasks\/effects)\.ts/;

export const isOpaque = ({ source }: Declared): boolean => OPAQUE.test(source.path);

export const isType = ({ nodes }: Declared): boolean =>
  nodes.every(({ node }) => /^TS(?:Interface|TypeAlias)/.test(node.type));

/** Leaves out the body of overloads, and the overloads that are marked `@hidden`. */
export const listSignatures = ({ nodes }: Declared): Declared["nodes"] =>
  nodes.filter(
    ({ node, comment }) =>
      nodes.length === 1 || (node.type !== "FunctionDeclaration" && !comment.includes("@hidden")),
  );

/** The exports of an entry file of `triad`. */
export function listExports(file: string): readonly (readonly [string, Declared])[] {
  return [...SourceFile.at(resolve(ENTRIES, file)).exports()];
}

/** What `triad` and `triad/testing` export. */
export const EXPORTS: ReadonlyMap<string, Declared> = new Map(
  ["testing.ts", "index.ts"].flatMap(listExports),
);

export function findExport(name: string): Declared {
  const declared = EXPORTS.get(name);
  if (declared === undefined) throw new Error(`triad does not export ${name}`);
  return declared;
}

/** The exports of an entry file, and all types that they name, at any depth. */
export function findPublicDeclarations(file: string): ReadonlySet<Declared> {
  const found = new Set(listExports(file).map(([, declared]) => declared));
  for (const declared of found) {
    const { source } = declared;
    if (isOpaque(declared)) continue;
    const codes = listSignatures(declared).flatMap(({ node }) => {
      const { head, members } = shownOf(node, source);
      return [head, ...members.map((member) => source.code(member))];
    });
    for (const word of codes.join(" ").match(/\b[A-Z]\w+/g) ?? []) {
      const named = source.find(word);
      if (named !== undefined && isType(named)) found.add(named);
    }
  }
  return found;
}
