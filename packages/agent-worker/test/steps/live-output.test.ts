import type { Dispatch } from "@triad/protocol";
import { NEWEST_DEFAULTS } from "@triad/protocol/internal";
import { expect, test } from "vitest";
import type { AgentDefinition } from "../../src/authoring/define.ts";
import { LiveOutput } from "../../src/steps/live-output.ts";

test.each([
  [NEWEST_DEFAULTS, ["of a model", "of turn.emit"]],
  ["0.7", ["of a model"]],
])("with the defaults of %s, only these texts may be joined: %j", (defaults, expected) => {
  const joinable: string[] = [];
  const output = new LiveOutput({
    dispatch: {} as Dispatch,
    definition: { defaults } as AgentDefinition,
    isOver: () => false,
    effects: () => expect.unreachable(),
    log: () => expect.unreachable(),
    send: (text, _channel, mayJoin) => mayJoin && joinable.push(text),
  });
  output.emit("of a model");
  output.emitOwnText("of turn.emit");
  output.show("status", "of turn.show", { transient: true });
  expect(joinable).toEqual(expected);
});
