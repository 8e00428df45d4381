/** Tests that users can import each public type, and that the editor explains it. */
import { describe, expect, it } from "vitest";
import { LIBRARY_PAGES } from "../scripts/reference/library-pages.ts";
import { listMembers } from "../scripts/reference/members.ts";
import {
  findExport,
  findPublicDeclarations,
  listExports,
  listSignatures,
} from "../scripts/reference/public-types.ts";

/** They only compute or assemble other types, so no program has a value of them. */
const HELPERS: readonly string[] = [
  "SdkField",
  "ExecuteOf",
  "SchemaValue",
  "Decided",
  "Optional",
  "ToolEntries",
  "Shape",
  "Deep",
  "InStep",
  "OrLive",
  "EarlierRounds",
  "ToolRound",
  "TypedTool",
  "Signatures",
  "Arguments",
  "TypedSchema",
];
const OPTIONS = /(?:Options|Config|Limits|Settings|Given|Changes|Price|Choice|Additions)$/;
const NAMES_DEFAULT = /default|without|another name|no effect/i;

describe.each(["index.ts", "testing.ts"])("the entry file %s", (file) => {
  const declarations = [...findPublicDeclarations(file)].filter(
    (declared) => !HELPERS.includes(declared.name),
  );

  it("exports each type that its signatures name", () => {
    const exported = ["index.ts", file].flatMap(listExports).map(([, { name }]) => name);
    expect(declarations.length).toBeGreaterThan(20);
    expect(declarations.map(({ name }) => name).filter((name) => !exported.includes(name))).toEqual(
      [],
    );
  });

  it("says what each option does, and gives its default", () => {
    const unexplained = declarations.flatMap(({ name, source, nodes: [first] }) => {
      if (first?.node.type !== "TSInterfaceDeclaration" || !OPTIONS.test(name)) return [];
      return first.node.body.body.flatMap((member) => {
        const comment = source.commentOf(member);
        const isOptional = /^\w+\?: (?!never)/.test(source.code(member));
        const isExplained = isOptional ? NAMES_DEFAULT.test(comment) : comment !== "";
        return isExplained ? [] : `${name}.${source.code(member)}`;
      });
    });
    expect(unexplained).toEqual([]);
  });

  it("has an example for each function", () => {
    const bare = declarations.filter((declared) => {
      const [first] = listSignatures(declared);
      return first?.node.type.includes("Function") && !first.comment.includes("@example");
    });
    expect(bare.map(({ name }) => name)).toEqual([]);
  });
});

it("each method that programs call has a purpose and an example", () => {
  const objects = Object.values(LIBRARY_PAGES)
    .flat()
    .filter(({ receiver }) => receiver);
  const methods = objects
    .flatMap(({ name }) => listMembers(findExport(name)))
    .filter(({ isMethod }) => isMethod);
  expect(methods.length).toBeGreaterThan(100);
  const bare = methods.filter(({ prose, examples }) => prose === "" || examples.length === 0);
  expect(bare.map(({ signatures }) => signatures[0])).toEqual([]);
});
