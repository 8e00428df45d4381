/**
 * Runs agents of the OpenAI Agents SDK in a step. It needs no package of that SDK.
 *
 * ```ts
 * await run(agent.clone({ model: aisdk(turn.model()) }), inputItems(turn.messages()));
 * ```
 */
import type { ModelMessage } from "ai";
import { plainHistory } from "./plain-history.ts";

/** The SDK's `AgentInputItem`, as far as a conversation needs it. */
export type InputItem =
  | { role: "system"; content: string }
  | { role: "user"; content: string }
  | { role: "assistant"; status: "completed"; content: { type: "output_text"; text: string }[] }
  | { type: "function_call"; callId: string; name: string; arguments: string }
  | {
      type: "function_call_result";
      callId: string;
      name: string;
      status: "completed";
      output: string;
    };

/** `turn.messages()` as the input of the SDK's `run`. */
export function inputItems(messages: readonly ModelMessage[]): InputItem[] {
  return plainHistory(messages).flatMap((message): InputItem[] => {
    const { text } = message;
    if (message.role === "tool")
      return [
        {
          type: "function_call_result",
          callId: message.id,
          name: message.name,
          status: "completed",
          output: text,
        },
      ];
    if (message.role !== "assistant") return [{ role: message.role, content: text }];
    const said: InputItem[] =
      text === ""
        ? []
        : [{ role: "assistant", status: "completed", content: [{ type: "output_text", text }] }];
    const calls = message.calls.map(
      ({ id, name, input }): InputItem => ({
        type: "function_call",
        callId: id,
        name,
        arguments: JSON.stringify(input),
      }),
    );
    return [...said, ...calls];
  });
}
