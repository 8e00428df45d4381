/** The API reference: what `triad` and `triad/testing` export. */
import type { Declared } from "./declarations.ts";
import { code, table } from "./markdown.ts";
import { isDeprecated, isType, listExports, listSignatures } from "./public-types.ts";
import { shownOf } from "./signatures.ts";

/** The HTTP API's page has the answers of a cluster. */
const OF_HTTP = /protocol\/src\/api\/api-types/;

const EXAMPLE = /@example\s+([\s\S]*?)(?=\n@|$)/;

function prose(comment: string): string {
  const words = comment.replaceAll(/```[\s\S]*?```/g, "").replaceAll(/\{@link ([^}]+)\}/g, "`$1`");
  return words
    .replace(EXAMPLE, (_all, example: string) => `Example: ${inline(example)}`)
    .replaceAll("@deprecated", "Deprecated.")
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

function writeSection(name: string, declared: Declared): string {
  const { source } = declared;
  const blocks = listSignatures(declared).flatMap(({ node, comment }) => {
    if (isDeprecated(declared)) return [prose(comment)];
    const { head, members } = shownOf(node, source);
    const rows = members.map((member) => [
      inline(source.code(member)),
      prose(source.commentOf(member)),
    ]);
    const example = EXAMPLE.exec(comment)?.[1];
    return [
      inline(head),
      prose(comment.replace(EXAMPLE, "")),
      example === undefined ? "" : ["```typescript", example, "```"].join("\n"),
      rows.length === 0 ? "" : table(["member", "meaning"], rows),
    ];
  });
  return `### ${name}\n${blocks.filter((block) => block !== "").join("\n\n")}`;
}

/** Functions and classes come first, and deprecated types last. */
const getSortKey = ([name, declared]: readonly [string, Declared]): string =>
  `${Number(isType(declared)) + Number(isDeprecated(declared))} ${name.toLowerCase()}`;

export function libraryReference(): string {
  const seen = new Set<Declared>();
  const entries = { triad: "index.ts", "triad/testing": "testing.ts" };
  const chapters = Object.entries(entries).map(([title, file]) => {
    const own = listExports(file)
      .filter(([, declared]) => !seen.has(declared) && !OF_HTTP.test(declared.source.path))
      .sort((a, b) => (getSortKey(a) < getSortKey(b) ? -1 : 1));
    for (const [, declared] of own) seen.add(declared);
    const sections = own.map(([name, declared]) => writeSection(name, declared));
    return [`## ${code(title)}`, ...sections].join("\n\n");
  });
  return chapters.join("\n\n");
}
