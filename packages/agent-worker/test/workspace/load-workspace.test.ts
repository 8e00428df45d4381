/** A workspace whose map the store lacks for a while. */
import { TriadError } from "@triad/protocol";
import { expect, test } from "vitest";
import { loadWorkspace } from "../../src/workspace/load-workspace.ts";
import { mapText, merged, withChanges } from "../../src/workspace/workspace-map.ts";

test("the files of a missing map return with it, although the workspace has changed since", async () => {
  const store = new Map<string, string>();
  const read = async (id: string): Promise<Buffer> => {
    const text = store.get(id);
    if (text === undefined) throw new TriadError("TRIAD_FILE_NOT_FOUND");
    return Buffer.from(text);
  };
  const folder = { kind: "folder" } as const;
  const without = await loadWorkspace([{ map: "first", version: 1 }], read);
  expect(without.missing).toEqual(["first"]);
  store.set(
    "second",
    mapText(withChanges(without, new Map([["notes", folder]]), 2), without.missing),
  );
  store.set("first", mapText(withChanges(merged([]), new Map([["report", folder]]), 1)));
  const { entries, missing } = await loadWorkspace([{ map: "second", version: 2 }], read);
  expect([[...entries.keys()], missing]).toEqual([["report", "notes"], []]);
});
