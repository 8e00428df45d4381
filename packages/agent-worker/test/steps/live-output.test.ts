import type { Dispatch } from "@triad/protocol";
import { expect, test } from "vitest";
import type { AgentDefinition } from "../../src/authoring/define.ts";
import { LiveOutput } from "../../src/steps/live-output.ts";

test("texts may be joined, and data may not", () => {
  const joinable: string[] = [];
  const output = new LiveOutput({
    dispatch: {} as Dispatch,
    definition: {} as AgentDefinition,
    isOver: () => false,
    effects: () => expect.unreachable(),
    log: () => expect.unreachable(),
    send: (text, _channel, mayJoin) => mayJoin && joinable.push(text),
  });
  output.emit("of a model");
  output.show("status", "of turn.show", { transient: true });
  expect(joinable).toEqual(["of a model"]);
});
