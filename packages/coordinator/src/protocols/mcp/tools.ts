/**
 * Defines the four tools of the MCP server (`ask`, `get`, `answer` and `cancel`) and their results.
 * A model reads these texts, so each one says what to do next.
 */
import { z } from "zod";
import { endingOf } from "../../api/views/tasks/task-summary.ts";
import { formatQuestion, isApproval, type Question, waitsForReviewer } from "../parts/questions.ts";
import { WAITS_FOR_REVIEWER } from "../parts/reviewer-questions.ts";
import type { Session, ShownAgent, TaskProgress } from "../session/session.ts";

const task = z.string().describe("`task` of an earlier result.");

export const askInput: z.ZodType<{
  message: string;
  agent?: string | undefined;
  conversation?: string | undefined;
}> = z.object({
  message: z.string().min(1).describe("The request, with all that the agents need to know."),
  agent: z
    .string()
    .optional()
    .describe("The agent that answers. Leave it out, and the best one is chosen."),
  conversation: z
    .string()
    .optional()
    .describe("`conversation` of an earlier result, so that the agents remember what was said."),
});
export const taskInput: z.ZodType<{ task: string }> = z.object({ task });
export const answerInput: z.ZodType<{ task: string; questionId: string; answer: string }> =
  z.object({
    task,
    questionId: z.string().describe("`questionId` of the result that had the question."),
    answer: z.string().describe("What the user said. JSON, if the question has a schema."),
  });

/**
 * Whether the question is an approval that the client's model may not give. The model writes the
 * input of `answer`, so nobody knows whether a person agreed. A form bypasses the model.
 */
export const needsPerson = ({ ports }: Session, question: Question): boolean =>
  !ports.mcpModelApproves && isApproval(ports.state, question);

export const FOR_A_PERSON =
  "Only a person can approve this, in a form of this client or in the Inbox of Triad's dashboard. Tell the user so, and call the tool `get` afterwards. " +
  'To refuse it, call the tool `answer` with "no".';

export function listTools(session: Session): readonly object[] {
  const tool = (
    name: string,
    input: z.ZodType,
    description: string,
    readOnlyHint = false,
  ): object => {
    const { $schema: _dialect, ...inputSchema } = z.toJSONSchema(input, { io: "input" });
    return { name, description, inputSchema, annotations: { readOnlyHint } };
  };
  const { description } = session.team();
  const askDescription = `Gives a request to the agents of the team "${session.ports.state.team()?.name ?? "triad"}" and returns their answer. Each call starts a new task.`;
  return [
    tool(
      "ask",
      askInput,
      [
        askDescription,
        ...(description === undefined ? [] : [description]),
        ...session.agents().map(agentLine),
      ].join("\n"),
    ),
    tool(
      "get",
      taskInput,
      "Waits for a task that is still running, and returns its answer or its question.",
      true,
    ),
    tool(
      "answer",
      answerInput,
      "Passes on the user's answer to a task's question. Ask the user first; never decide for them.",
    ),
    tool("cancel", taskInput, "Cancels a task."),
  ];
}

const agentLine = ({ name, description, skills, examples }: ShownAgent): string =>
  `- Agent ${[name, ...skills, ...examples.map((example) => JSON.stringify(example))].join(", ")}${description === undefined ? "" : `: ${description}`}`;

const content = (...texts: readonly string[]): readonly object[] =>
  texts.map((text) => ({ type: "text", text }));

export const refusal = (text: string): object => ({ content: content(text), isError: true });

/**
 * Some clients show the model only the texts, others only the structured content. So both have
 * everything.
 */
export function toolResult(
  session: Session,
  snapshot: TaskProgress,
  isError: boolean,
  { complaint, notice }: Readonly<Record<"complaint" | "notice", string | undefined>>,
): object {
  const { task: record, question } = snapshot;
  const { id, conversation, status } = record;
  const fields = {
    task: id,
    conversation,
    status: record.phase === "ended" ? status : question === undefined ? "running" : "waiting",
    ...endingOf(record),
    questionId: question?.id,
    schema: question?.schema,
    notice,
  };
  const text = formatResultText(session, snapshot, complaint);
  return {
    content: content(text, JSON.stringify(fields)),
    structuredContent: { ...fields, text },
    isError,
  };
}

function formatResultText(
  session: Session,
  { task, question, output }: TaskProgress,
  validationError: string | undefined,
): string {
  if (output !== undefined) return output;
  if (question !== undefined && needsPerson(session, question))
    return `${question.text}\n\n${FOR_A_PERSON}`;
  if (question !== undefined)
    return `${formatQuestion(question, validationError)}\n\nAsk the user this, and then call the tool \`answer\`.`;
  if (waitsForReviewer(session.ports.state, task))
    return `${WAITS_FOR_REVIEWER} Tell the user so, and call the tool \`get\` when they ask again.`;
  const { error } = task;
  if (endingOf(task).steeredBy !== undefined)
    return "A newer message has taken over. Call the tool `get` with the task in `steeredBy` for the answer.";
  return error === null
    ? "The task goes on. Call the tool `get` for its result."
    : `${error.code}: ${error.message}`;
}
