/** Which requests open a task whose output goes to a program, and not to a user in a chat. */
import { randomBytes } from "node:crypto";
import { afterEach, expect, it, vi } from "vitest";
import {
  type CommandParts,
  Commands,
  type SubmitOptions,
} from "../../src/api/requests/commands.ts";
import { ValueProposer } from "../../src/api/requests/value-proposer.ts";
import { ready, sha256 } from "../state/memory-state.ts";

afterEach(() => vi.restoreAllMocks());

it.each<[string, object, SubmitOptions, true | undefined]>([
  ["a plain request", {}, {}, true],
  ["a message of a conversation", { conversation: "c" }, {}, undefined],
  ["the first message of a chat protocol", {}, { isChat: true }, undefined],
])("notes whether %s stands alone", async (_what, request, options, isStandalone) => {
  const state = ready();
  vi.spyOn(Commands.prototype, "checkAdmission").mockReturnValue();
  vi.spyOn(ValueProposer.prototype, "propose").mockImplementation(async (command) =>
    state.one(command as never, 2_000),
  );
  const replica = { index: { texts: { embedTask: () => undefined } } };
  const parts = { state: state.tx, replica, randomBytes, sha256 } as unknown as CommandParts;
  const { task } = await new Commands(parts).submit({ input: "Hello", ...request }, options);
  expect(state.tx.task(task)?.id).toBe(task);
  expect(state.tx.task(task)?.isStandalone).toBe(isStandalone);
});
