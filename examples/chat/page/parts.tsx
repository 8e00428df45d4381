/** The parts of an answer: text, thoughts, sources, files, tools, questions and approvals. */
import {
  type DataMessagePartProps,
  type EmptyMessagePartProps,
  type ReasoningMessagePartProps,
  type SourceMessagePartProps,
  type ToolCallMessagePartProps,
  useAuiState,
} from "@assistant-ui/react";
import { MarkdownTextPrimitive } from "@assistant-ui/react-markdown";
import { Check, CircleX, FileText, Lightbulb, Link, ShieldQuestion, Wrench } from "lucide-react";
import type { ReactNode } from "react";
import { fileAddress } from "./api.ts";

/**
 * A model can be made to write a picture whose address carries what the user has said. So text
 * loads none.
 */
const Text = (): ReactNode => (
  <MarkdownTextPrimitive className="text" disallowedElements={["img"]} smooth={false} />
);

const Empty = ({ status }: EmptyMessagePartProps): ReactNode =>
  status.type === "running" && <span className="working" />;

function Reasoning({ text, status }: ReasoningMessagePartProps): ReactNode {
  const isRunning = status.type === "running";
  return (
    <details className="thought" open={isRunning}>
      <summary>
        <Lightbulb /> {isRunning ? "Thinking" : "Thoughts"}
      </summary>
      <p>{text}</p>
    </details>
  );
}

function Source({ url, title }: SourceMessagePartProps): ReactNode {
  return (
    <a
      className="chip"
      href={/^https?:/.test(url ?? "") ? url : undefined}
      target="_blank"
      rel="noreferrer"
    >
      <Link /> {title ?? url}
    </a>
  );
}

interface Named {
  readonly name: string;
  readonly type: string;
}

export function FileLink({ name, type, url }: Named & { readonly url: string }): ReactNode {
  if (type.startsWith("image/")) return <img className="picture" src={url} alt={name} />;
  return (
    <a className="chip" href={url} download={name}>
      <FileText /> {name}
    </a>
  );
}

function AnswerFile({ data }: DataMessagePartProps<Named & { readonly id: string }>): ReactNode {
  const chat = useAuiState((state) => state.threadListItem.remoteId) ?? "";
  return <FileLink name={data.name} type={data.type} url={fileAddress(chat, data.id)} />;
}

/** After a typed answer, the next message has the question again if it is still open. */
const useCanAnswer = (): boolean =>
  useAuiState((state) => state.message.isLast && !state.thread.isRunning);

function Question({
  args,
  result,
  addResult,
}: ToolCallMessagePartProps<{ question: string; choices?: string[] }>): ReactNode {
  const canAnswer = useCanAnswer();
  return (
    <div className="card">
      <p>{args.question}</p>
      {result != null && <b>{typeof result === "string" ? result : JSON.stringify(result)}</b>}
      {result === undefined && canAnswer && (
        <div className="choices">
          {args.choices?.map((choice) => (
            <button key={choice} type="button" onClick={() => addResult(choice)}>
              {choice}
            </button>
          )) ?? <span className="quiet">Write your answer below.</span>}
        </div>
      )}
    </div>
  );
}

/** `findOrder` becomes "Find order". */
const wordsOf = (name: string): string =>
  name.charAt(0).toUpperCase() +
  name
    .slice(1)
    .replaceAll(/(?=[A-Z])|_/g, " ")
    .toLowerCase();

function Fields({ of }: { readonly of: unknown }): ReactNode {
  return (
    <dl>
      {Object.entries(typeof of === "object" && of !== null ? of : { result: of }).map(
        ([name, value]) => (
          <div key={name}>
            <dt>{wordsOf(name)}</dt>
            <dd>{typeof value === "string" ? value : JSON.stringify(value)}</dd>
          </div>
        ),
      )}
    </dl>
  );
}

function Tool({
  toolName,
  args,
  result,
  isError,
  approval,
  respondToApproval,
}: ToolCallMessagePartProps): ReactNode {
  const canAnswer = useCanAnswer();
  if (
    approval !== undefined &&
    approval.approved === undefined &&
    result === undefined &&
    canAnswer
  )
    return (
      <div className="card">
        <p className="heading">
          <ShieldQuestion /> {wordsOf(toolName)} needs your approval
        </p>
        <Fields of={args} />
        {approval.prompt && <p role="alert">{approval.prompt}</p>}
        <div className="choices">
          <button
            type="button"
            className="primary"
            onClick={() => respondToApproval({ approved: true })}
          >
            Approve
          </button>
          <button type="button" onClick={() => respondToApproval({ approved: false })}>
            Refuse
          </button>
        </div>
      </div>
    );
  return (
    <details className="thought">
      <summary>
        {result === undefined ? <Wrench /> : isError ? <CircleX /> : <Check />} {wordsOf(toolName)}
      </summary>
      <Fields of={args} />
      {result !== undefined && <Fields of={result} />}
    </details>
  );
}

export const PARTS = {
  Text,
  Empty,
  Reasoning,
  Source,
  tools: { by_name: { ask: Question }, Fallback: Tool },
  data: { by_name: { file: AnswerFile } },
};
