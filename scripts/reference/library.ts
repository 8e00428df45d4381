/** The API reference: what `triad` and `triad/testing` export, and the types that these use. */
import { join, resolve } from "node:path";
import type { Declaration, Span } from "oxc-parser";
import { type Declared, SourceFile } from "./declarations.ts";
import { code, table } from "./markdown.ts";

const ENTRIES = resolve(import.meta.dirname, "../../packages/triad/src");
/**
 * A type in these places is described even if nothing exports it. The HTTP API's page has the
 * answers of a cluster.
 */
const PUBLIC =
  /agent-worker\/src\/(?:authoring\/|testing\/(?:step-run|conversation-types)|model\.ts)|client\/src\/types|protocol\/src\/(?:api\/parts|conversation\/shown)\.ts/;
const OF_HTTP = /protocol\/src\/api\/api-types/;

/** What a reader gets of one node. */
interface Shown {
  readonly head: string;
  readonly members: readonly Span[];
}

const upToBody = (node: Span & { readonly body?: Span | null }): Span => ({
  start: node.start,
  end: node.body?.start ?? node.end,
});

function shownOf(node: Declaration, source: SourceFile): Shown {
  switch (node.type) {
    case "TSInterfaceDeclaration":
      return { head: source.code(upToBody(node)), members: node.body.body };
    case "ClassDeclaration": {
      const members = node.body.body.flatMap((member) => {
        if (
          !("key" in member) ||
          member.key.type === "PrivateIdentifier" ||
          member.accessibility != null
        )
          return [];
        const value =
          member.type === "MethodDefinition"
            ? member.value.body
            : member.type === "PropertyDefinition"
              ? member.value
              : null;
        return [{ start: member.start, end: value?.start ?? member.end }];
      });
      return { head: source.code(upToBody(node)), members };
    }
    case "FunctionDeclaration":
      return { head: source.code(upToBody(node)), members: [] };
    case "VariableDeclaration":
      return {
        head: source.code({ start: node.start, end: node.declarations[0]?.id.end ?? node.end }),
        members: [],
      };
    default:
      return { head: source.code(node), members: [] };
  }
}

function prose(comment: string): string {
  const words = comment.replaceAll(/```[\s\S]*?```/g, "").replaceAll(/\{@link ([^}]+)\}/g, "`$1`");
  return words
    .replaceAll(/@param (\w+)/g, "`$1`:")
    .replaceAll("@throws", "Throws")
    .replaceAll("@returns", "Returns")
    .replaceAll(/\s+/g, " ")
    .trim();
}

const inline = (text: string): string => {
  const plain = text.replace(/\s*[;=]$/, "");
  return plain.includes("`") ? `\`\` ${plain} \`\`` : code(plain);
};

/** @returns the section, and the code in it */
function sectionOf(
  name: string,
  { source, nodes }: Declared,
): { readonly text: string; readonly codes: readonly string[] } {
  // The function that has the body of overloads is no signature.
  const signatures = nodes.filter(
    ({ node }) => nodes.length === 1 || node.type !== "FunctionDeclaration",
  );
  const codes: string[] = [];
  const blocks = signatures.flatMap(({ node, comment }) => {
    const { head, members } = shownOf(node, source);
    codes.push(head, ...members.map((member) => source.code(member)));
    const rows = members.map((member) => [
      inline(source.code(member)),
      prose(source.commentOf(member)),
    ]);
    return [
      inline(head),
      prose(comment),
      rows.length === 0 ? "" : table(["member", "meaning"], rows),
    ];
  });
  return { text: `### ${name}\n${blocks.filter((block) => block !== "").join("\n\n")}`, codes };
}

const isType = ({ nodes }: Declared): boolean =>
  nodes.every(({ node }) => /^TS(?:Interface|TypeAlias)/.test(node.type));

/** `export type *` names functions too, which nobody can call. */
async function exportsOf(file: string): Promise<[string, Declared][]> {
  const values: object = await import(join(ENTRIES, file));
  const isUsable = ([name, one]: [string, Declared]): boolean =>
    name in values || isType(one) || one.nodes[0]?.node.type === "ClassDeclaration";
  return [...SourceFile.at(join(ENTRIES, file)).exports()].filter(isUsable);
}

export async function libraryReference(): Promise<string> {
  const seen = new Set<Declared>();
  const entries = {
    triad: await exportsOf("index.ts"),
    "triad/testing": await exportsOf("testing.ts"),
  };
  const chapters = Object.entries(entries).map(([title, left]) => {
    const sections: { readonly order: string; readonly text: string }[] = [];
    // The list grows by the types that its entries use.
    for (const [name, declared] of left) {
      if (seen.has(declared) || OF_HTTP.test(declared.source.path)) continue;
      seen.add(declared);
      const { text, codes } = sectionOf(name, declared);
      sections.push({ order: `${isType(declared) ? 1 : 0} ${name.toLowerCase()}`, text });
      for (const word of new Set(codes.join(" ").match(/\b[A-Z]\w+/g))) {
        const used = declared.source.find(word);
        if (used !== undefined && isType(used) && PUBLIC.test(used.source.path))
          left.push([word, used]);
      }
    }
    sections.sort((a, b) => (a.order < b.order ? -1 : 1));
    return [`## ${code(title)}`, ...sections.map(({ text }) => text)].join("\n\n");
  });
  return chapters.join("\n\n");
}
