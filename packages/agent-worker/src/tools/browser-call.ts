/**
 * Calls a tool that the user's browser runs. The call is recorded as a question, so it waits
 * without a worker, and survives a restart.
 */
import { TOOL_PREFIX } from "@triad/protocol";
import type { LoopTurn } from "../authoring/loop-turn.ts";
import type { QuestionPorts, WantedCall } from "./approval.ts";
import { parseBySchema } from "./input-schema.ts";
import { notCalled } from "./tool-question.ts";

/**
 * @throws Error that the model should read: if the browser reports an error, if its result does not
 * fit the schema, or if the user writes a message instead
 */
export async function callInBrowser(
  { name, tool, known, toolCallId, id }: WantedCall,
  { effects, stepTurn }: QuestionPorts,
): Promise<unknown> {
  const question = `The page must run the tool "${name}".`;
  const call = {
    kind: "browser",
    name: TOOL_PREFIX + name,
    input: known,
    onDoubt: "ask",
    question,
    toolCall: toolCallId,
  } as const;
  const given = await effects.run(
    { ...call, answer: { inChat: true }, ...(id === undefined ? {} : { id }) },
    notCalled,
  );
  const answer = typeof given === "object" && given !== null ? given : {};
  if ("error" in answer) throw new Error(String(answer.error));
  if (!("output" in answer)) {
    const typed = typeof given === "string" ? given : JSON.stringify(given);
    const checked = await (stepTurn as LoopTurn).checkTyped(typed);
    throw new Error(
      `The page has not answered this call. The user wrote instead: ${JSON.stringify(checked)}`,
    );
  }
  const read =
    tool.outputSchema === undefined
      ? { value: answer.output }
      : await parseBySchema(tool.outputSchema, answer.output as never);
  if ("problem" in read)
    throw new Error(`The page's result does not fit the tool's \`outputSchema\`: ${read.problem}`);
  return read.value;
}
