/** The names with @ that a caller may put into a command. */
import { expect, it } from "vitest";
import { checkIds } from "../../src/api/requests/command-ids.ts";
import { openTask } from "../state/memory-state.ts";

const open = (conversation: string) => (): void =>
  checkIds(openTask("t@acme", { conversation, key: "a@b@c" }));

it("a name may have an @, and an idempotency key any number of them", () => {
  expect(open("1001@north@acme")).not.toThrow();
  expect(open("1001@acme")).not.toThrow();
});

it("a name that is too long with its second part is refused", () => {
  expect(open(`${"a".repeat(128)}@north@acme`)).toThrow("at most 128 characters");
});
