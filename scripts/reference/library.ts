/** Writes the reference of `triad` and `triad/testing` from the comments of their exports. */
import { toAnchor } from "../suite/page-links.ts";
import { type Comment, parseComment } from "./comments.ts";
import type { Declared, SourceFile } from "./declarations.ts";
import { type Entry, LIBRARY_PAGES } from "./library-pages.ts";
import { code } from "./markdown.ts";
import { listMembers, listOwnMembers, type Member } from "./members.ts";
import { EXPORTS, findExport, isOpaque, isType, listSignatures } from "./public-types.ts";
import { shownOf } from "./signatures.ts";

/** The HTTP API's page has the answers of a cluster. */
const isHttpAnswer = ({ source, name }: Declared): boolean =>
  source.path.endsWith("api/api-types.ts") && !/(?:Request|Filter|Fields)$/.test(name);

const MAIN_ADDRESSES: ReadonlyMap<Declared, string> = new Map(
  Object.entries(LIBRARY_PAGES).flatMap(([page, entries]) =>
    entries.map(
      ({ name, title = name }) => [findExport(name), `${page}.md#${toAnchor(title)}`] as const,
    ),
  ),
);
const ALPHABETICAL = [...EXPORTS].sort(([a], [b]) => a.localeCompare(b, "en"));
const OTHER_TYPES = ALPHABETICAL.filter(
  ([, declared]) => !MAIN_ADDRESSES.has(declared) && !isHttpAnswer(declared),
);
const ADDRESSES: ReadonlyMap<Declared | undefined, string> = new Map([
  ...MAIN_ADDRESSES,
  ...OTHER_TYPES.map(([name, declared]) => [declared, `types.md#${toAnchor(name)}`] as const),
  [findExport("SubmitRequest"), "client.md#fields-of-a-new-task"],
]);

const joinBlocks = (blocks: readonly string[]): string => blocks.filter(Boolean).join("\n\n");
const inline = (text: string): string => (text.includes("`") ? `\`\` ${text} \`\`` : code(text));
const fence = (example: string): string => ["```typescript", example, "```"].join("\n");
const writeComment = ({ prose, examples }: Comment): string =>
  joinBlocks([prose, ...examples.map(fence)]);
const listTypeNames = (signatures: readonly string[]): readonly string[] => [
  ...new Set(signatures.join(" ").match(/\b[A-Z]\w+/g)),
];

function linkTypes(names: readonly string[], source: SourceFile): string {
  const links = names.flatMap((name) => {
    const address = ADDRESSES.get(source.find(name));
    return address === undefined ? [] : `[${name}](${address})`;
  });
  return links.length === 0 ? "" : `See ${links.join(", ")}.`;
}

function writeField({ signatures, prose, examples, source }: Member): string {
  const meaning = [
    prose,
    ...examples.map((example) => `Example: ${inline(example.replaceAll(/\s+/g, " "))}.`),
    linkTypes(listTypeNames(signatures), source),
  ].filter(Boolean);
  return `- ${signatures.map(inline).join(", ")}${meaning.length === 0 ? "" : `: ${meaning.join(" ")}`}`;
}

/** Nearly all methods share `RequestOptions`, and `IncomingRequest` is Node's. */
const OPTIONS = /^(?!RequestOptions|Incoming)\w+(?:Options|Given|Changes|Filter|Request)$/;
const PARAMETER_TYPE = /(?<=[:|] (?:OrLive<)?)[A-Z]\w+/g;

/** Lists a function's options, unless they have a section, and links to its other types. */
function writeOptions(signatures: readonly string[], source: SourceFile): string {
  const lists = new Map<string, string>();
  for (const [name] of signatures.join(" ").matchAll(PARAMETER_TYPE)) {
    const declared = source.find(name);
    if (declared === undefined || MAIN_ADDRESSES.has(declared) || !OPTIONS.test(name)) continue;
    const fields = listMembers(declared).map(writeField);
    if (fields.length > 0) lists.set(name, [`${code(name)} has:`, ...fields].join("\n"));
  }
  const others = listTypeNames(signatures).filter((name) => !lists.has(name));
  return joinBlocks([...lists.values(), linkTypes(others, source)]);
}

function writeMember(member: Member, entry: Entry): string {
  const { name, signatures, source } = member;
  const receiver = signatures[0]?.startsWith("static ") ? entry.name : entry.receiver;
  return joinBlocks([
    `### ${code(receiver === undefined ? name : `${receiver}.${name}`)}`,
    writeComment(member),
    ...signatures.map(inline),
    writeOptions(signatures, source),
  ]);
}

const isRequired = ({ name, signatures }: Member): boolean =>
  !signatures[0]?.startsWith(`${name}?`);

/** @param written the members that the page has explained so far. None is explained twice */
function writeEntry(entry: Entry, written: Set<string>): string {
  const declared = findExport(entry.name);
  const { source } = declared;
  // Of the overloads, those without an example only combine the others.
  const overloads = listSignatures(declared).filter(
    ({ comment }, index) => index === 0 || comment.includes("@example"),
  );
  const usage = overloads.map(({ node, comment }) => {
    const { head } = shownOf(node, source);
    const text = writeComment(parseComment(comment));
    if (isType(declared)) return `${text} The type is ${code(entry.name)}.`.trim();
    return node.type === "ClassDeclaration"
      ? text
      : joinBlocks([text, inline(head), writeOptions([head], source)]);
  });
  const members = listMembers(declared)
    .filter(({ name }) => /^(?!constructor)\w/.test(name))
    .sort((a, b) => Number(isRequired(b)) - Number(isRequired(a)))
    .map((member) => ({ name: member.name, text: writeMember(member, entry) }));
  const { fresh = [], known = [] } = Object.groupBy(members, ({ text }) =>
    written.has(text) ? "known" : "fresh",
  );
  for (const { text } of fresh) written.add(text);
  return joinBlocks([
    `## ${entry.title ?? entry.name}`,
    ...usage,
    known.length === 0
      ? ""
      : `These are as above: ${known.map(({ name }) => code(name)).join(", ")}.`,
    ...fresh.map(({ text }) => text),
  ]);
}

function writeType([name, declared]: readonly [string, Declared]): string {
  if (!isType(declared)) throw new Error(`give ${name} a place in library-pages.ts`);
  const { source, nodes } = declared;
  const comments = nodes.map(({ comment }) => writeComment(parseComment(comment)));
  const fields = listOwnMembers(declared);
  if (isOpaque(declared) && fields.length > 0)
    return joinBlocks([`## ${name}`, ...comments, "Programs only pass its values on."]);
  const heads = nodes.map(({ node }) => shownOf(node, source).head.replace(declared.name, name));
  return joinBlocks([
    `## ${name}`,
    ...comments,
    ...heads.filter((head) => head !== `interface ${name}`).map(inline),
    linkTypes(
      listTypeNames(heads).filter((named) => named !== name),
      source,
    ),
    fields.map(writeField).join("\n"),
  ]);
}

/** The generated part of each page, by the page's name. */
export function libraryReference(): Readonly<Record<string, string>> {
  const pages = Object.entries(LIBRARY_PAGES).map(([page, entries]) => {
    const written = new Set<string>();
    return [page, joinBlocks(entries.map((entry) => writeEntry(entry, written)))];
  });
  return {
    ...Object.fromEntries(pages),
    types: joinBlocks(OTHER_TYPES.map(writeType)),
  };
}
