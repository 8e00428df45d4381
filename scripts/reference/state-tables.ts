/** The tables of the replicated state, from their declarations in records/tables.ts. */
import { readFileSync } from "node:fs";
import { code, table } from "./markdown.ts";

const SCHEMA = new URL(
  "../../packages/coordinator/src/rules/state/records/tables.ts",
  import.meta.url,
);
const GROUP = /^\/\*\* (.+) \*\/\ninterface \w+Tables \{\n([\s\S]*?)^\}/gm;
const TABLE = /^ {2}\/\*\* (.+) \*\/\n {2}(\w+): (.+);\n/gm;

export function listStateTables(): string {
  const groups = readFileSync(SCHEMA, "utf8").matchAll(GROUP);
  return Array.from(
    groups,
    ([, lifetime, body = ""]) => `${lifetime}\n\n${formatGroup(body)}`,
  ).join("\n\n");
}

function formatGroup(body: string): string {
  const unread = body.replace(TABLE, "").trim();
  if (unread !== "") throw new Error(`Give each table a comment of one line:\n${unread}`);

  const rows = Array.from(body.matchAll(TABLE), ([, meaning = "", name = "", record = ""]) => [
    code(name),
    code(record),
    meaning,
  ]);
  return table(["table", "record", "meaning"], rows);
}
