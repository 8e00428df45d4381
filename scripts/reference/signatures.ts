/** Cuts a declaration into its head and its public members. */
import type { Declaration, Span } from "oxc-parser";
import type { SourceFile } from "./declarations.ts";

/** What a reader gets of one node. */
interface Shown {
  readonly head: string;
  readonly members: readonly Span[];
}

const upToBody = (node: Span & { readonly body?: Span | null }): Span => ({
  start: node.start,
  end: node.body?.start ?? node.end,
});

export function shownOf(node: Declaration, source: SourceFile): Shown {
  switch (node.type) {
    case "TSInterfaceDeclaration":
      return { head: source.code(upToBody(node)), members: node.body.body };
    case "ClassDeclaration": {
      const members = node.body.body.flatMap((member) => {
        if (
          !("key" in member) ||
          member.key.type === "PrivateIdentifier" ||
          member.accessibility != null ||
          source.commentOf(member).includes("@hidden")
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
