/**
 * Calls a tool that the user's browser runs. The call is recorded as a question, so it waits
 * without a worker, and survives a restart.
 */
import { TOOL_PREFIX } from "@triad/protocol";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import type { QuestionPorts, RequestedCall } from "./approval.ts";
import { parseBySchema } from "./input-schema.ts";
import { notCalled } from "./tool-question.ts";

/**
 * @throws Error that the model should read: if the browser reports an error, if its result does not
 * fit the schema, or if the user writes a message instead
 */
export async function callInBrowser(
  { name, tool, known: recordedInput, toolCallId, id }: RequestedCall,
  { effects, stepTurn }: QuestionPorts,
): Promise<unknown> {
  const question = `The page must run the tool "${name}".`;
  const call = {
    kind: "browser",
    name: TOOL_PREFIX + name,
    input: recordedInput,
    onDoubt: "ask",
    question,
    toolCall: toolCallId,
  } as const;
  const response = await effects.run(
    { ...call, answer: { inChat: true }, ...(id === undefined ? {} : { id }) },
    notCalled,
  );
  const answer = typeof response === "object" && response !== null ? response : {};
  if ("error" in answer) throw new Error(String(answer.error));
  if (!("output" in answer)) {
    const userText = typeof response === "string" ? response : JSON.stringify(response);
    // The model will read the user's text, so it must pass the input guardrails.
    const guardedText = await (stepTurn as LoopTurn).checkTyped(userText);
    throw new Error(
      `The page has not answered this call. The user wrote instead: ${JSON.stringify(guardedText)}`,
    );
  }
  const parsed =
    tool.outputSchema === undefined
      ? { value: answer.output }
      : await parseBySchema(tool.outputSchema, answer.output as never);
  if ("problem" in parsed)
    throw new Error(
      `The page's result does not fit the tool's \`outputSchema\`: ${parsed.problem}`,
    );
  return parsed.value;
}
