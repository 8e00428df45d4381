/** Names with @ reach no process of an earlier release, which could not read them. */
import { expect, it } from "vitest";
import { checkIds } from "../../src/api/requests/command-ids.ts";
import { openTask } from "../state/memory-state.ts";

const open = (conversation: string, level: number, workers: number) => (): void =>
  checkIds(openTask("t@acme", { conversation, key: "a@b@c" }), level, () => workers);

it("a name with @ waits for the upgrade of coordinators and workers, and other names don't", () => {
  expect(open("1001@north@acme", 2, 3)).toThrow("once every coordinator");
  expect(open("1001@north@acme", 3, 2)).toThrow("once every worker");
  expect(open("1001@north@acme", 3, 3)).not.toThrow();
  expect(open("1001@acme", 2, 2)).not.toThrow();
  expect(() => checkIds({ type: "RemoveKey", key: "web@beta@acme" }, 2, () => 3)).toThrow("once every coordinator");
});

it("a name that is too long with its second part is refused", () => {
  expect(open(`${"a".repeat(128)}@north@acme`, 3, 3)).toThrow("at most 128 characters");
});
