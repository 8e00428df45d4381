/**
 * Formats what a step did for `tasks show`: its calls, questions and failed attempts in order.
 * Pure.
 */
import type {
  AttemptView,
  EffectView,
  OpenStepView,
  StepDetailView,
  StepView,
  TaskView,
} from "@triad/client";
import {
  answererOf,
  costWords,
  decodeModelCall,
  describeStopQuestion,
  duration,
  END_STATUSES,
  effectKind,
  effectWords,
  formatMessage,
  isCostUnknown,
  isSignalWait,
  PARSED_INPUT_NOTE,
  usd,
  verdictWords,
  whole,
} from "@triad/protocol/words";
import { clip, styled, table } from "../terminal/output.ts";

export type ShownStep = StepDetailView | OpenStepView;

const INDENT = "    ";
/** Width of a text if there is no window. */
const TEXT_COLUMNS = 160;
/** Lines of a stack trace to show; enough to find the place. */
const STACK_LINES = 6;
/** The last messages of a model call. */
const MESSAGES_SHOWN = 4;

/** Smallest width of a title beside its time and figures. */
const TITLE_COLUMNS_MIN = 12;
const TIME_COLUMNS = 14;

interface TimelineEntry {
  readonly at: string;
  readonly lines: readonly string[];
}

/** Empty if the step has ended, made no outside call and never failed. */
export function stepLines(
  step: ShownStep,
  status: TaskView["status"],
  columns: number,
): readonly string[] {
  const width = (Number.isFinite(columns) ? columns : TEXT_COLUMNS) - INDENT.length;
  const { failedAttempts = [] } = step;
  // The task's input is shown already, and only workers can read this record of it.
  const calls = (step.effects ?? []).filter(({ name }) => name !== PARSED_INPUT_NOTE);
  const isEnsemble = [...calls, ...failedAttempts].some(({ member }) => member > 0);
  const prefixMember = (
    member: number,
    [first = "", ...more]: readonly string[],
  ): readonly string[] => [isEnsemble ? `member ${member + 1}: ${first}` : first, ...more];
  const effects = calls.map(
    (effect): TimelineEntry => ({
      at: effect.startedAt ?? "",
      lines: prefixMember(effect.member, effectLines(effect, width)),
    }),
  );
  const failed = failedAttempts.map(
    (attempt): TimelineEntry => ({
      at: attempt.endedAt,
      lines: prefixMember(attempt.member, attemptLines(attempt, width)),
    }),
  );
  const entries = [...effects, ...failed].sort((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0));
  // A running step without calls still gets its title, which says where it runs.
  if (entries.length === 0)
    return step.outcome === "open" && step.agent !== null
      ? [styled("bold", formatTitle(step, status))]
      : [];
  return [
    styled("bold", formatTitle(step, status)),
    ...entries.flatMap(({ at, lines }) =>
      lines.map((line, i) => (i === 0 ? `  ${formatTime(at)}${line}` : line)),
    ),
  ];
}

/** For an ensemble: each member's answer, and how the answers were combined. */
export function memberLines({ n, members = [], verdict }: StepView): readonly string[] {
  const words = verdict === undefined ? [] : verdictWords(verdict);
  if (members.length === 0) return words;
  const rows = members.map(({ agent, outcome, output, facts }) => [
    agent,
    outcome,
    output ?? "",
    facts === undefined ? "" : JSON.stringify(facts),
  ]);
  const answers = table(["AGENT", "OUTCOME", "ANSWER", "FACTS"], rows, {
    texts: ["ANSWER", "FACTS"],
  });
  return [`\n${styled("bold", `Answers of step ${n}`)}`, answers, ...words];
}

function formatTitle(step: ShownStep, status: TaskView["status"]): string {
  // A cancelled or expired task has no record of who had its step.
  if (step.agent === null && step.outcome === "failed") return `What step ${step.n} did`;
  const who =
    step.agent === null
      ? "no agent yet"
      : `${step.agent}${step.worker ? ` on ${step.worker}` : ""}`;
  // The API calls every step "failed" that the end of its task has interrupted.
  const ending = status === "cancelled" ? ", cancelled" : ", failed";
  const state =
    step.outcome === "failed" ? ending : step.outcome === "open" ? ", not finished" : "";
  return `What step ${step.n} did (${who}${state})`;
}

/** The time of day, as in the log. */
const formatTime = (at: string): string => (at === "" ? "" : `${at.slice(11, 23)}  `);

function effectLines(effect: EffectView, width: number): readonly string[] {
  const { startedAt, endedAt, usage, error, outputBytes, state, call, request } = effect;
  const { title, input, output } = effectWords(effect);
  const { endedBy, operation } = effectKind(effect);
  const { messages: sent = [] } =
    (operation === "chat" ? decodeModelCall(effect) : undefined) ?? {};
  const took =
    startedAt === undefined || endedAt === undefined
      ? ""
      : duration(Date.parse(endedAt) - Date.parse(startedAt));
  const idle = isSignalWait(effect) ? "waits" : "sleeps";
  const figures = [
    took,
    ...(usage === undefined
      ? []
      : [`${whole(usage.tokensIn)} + ${whole(usage.tokensOut)} tokens`, costWords(usage)]),
    ...(call === undefined ? [] : [usd(call.costUsd)]),
    state === "done" ? "" : state === "waiting" && endedBy === "time" ? idle : STATES[state],
  ].filter((fact) => fact !== "");
  const isQuestion = endedBy === "person";
  const answerer = answererOf(effect);
  const by = answerer === undefined ? "" : ` by ${answerer}`;
  const size = outputBytes === undefined ? "" : ` (first part of ${whole(outputBytes)} bytes)`;
  const line = (what: string, text: string): string[] =>
    text === "" ? [] : [`${INDENT}${clip(`${what} ${text}`, width)}`];
  return [
    `${clip(title, Math.max(TITLE_COLUMNS_MIN, width - TIME_COLUMNS - figures.join(", ").length))}${figures.map((fact) => `, ${fact}`).join("")}`,
    ...(call === undefined ? [] : line(`task ${call.task}:`, call.status)),
    ...(request === undefined ? [] : line("system:", request.instructions)),
    ...line(
      "tools:",
      (request?.tools ?? []).map((tool) => (tool as { readonly name: string }).name).join(", "),
    ),
    ...line(
      "settings:",
      Object.keys(request?.settings ?? {}).length === 0 ? "" : JSON.stringify(request?.settings),
    ),
    ...(sent.length > 1
      ? sent
          .slice(request === undefined ? 0 : 1)
          .slice(-MESSAGES_SHOWN)
          .flatMap((one) => line(`${one.role || "note"}:`, formatMessage(one)))
      : isQuestion
        ? line("asked:", omitStopAnswers(input))
        : line("with:", input)),
    ...line(`${isQuestion ? "answered" : "gave"}${by}${size}:`, output),
    ...(effect.facts === undefined ? [] : line("changed facts:", JSON.stringify(effect.facts))),
    ...(error === undefined ? [] : line("error:", `${error.code}: ${error.message}`)),
  ];
}

/** The answers to a stop are listed with the task's open questions. */
function omitStopAnswers(question: string): string {
  const { reason, advice } = describeStopQuestion(question);
  return advice.length === 0 ? question : reason;
}

const STATES: Readonly<Record<EffectView["state"], string>> = {
  running: "no result yet",
  done: "",
  failed: "failed",
  waiting: "waits for a person",
  again: "will be called again",
};

function attemptLines(
  { attempt, agent, worker, startedAt, endedAt, error, stack = "" }: AttemptView,
  width: number,
): readonly string[] {
  const took = duration(Date.parse(endedAt) - Date.parse(startedAt));
  const frames = stack.split("\n").filter((line) => /^\s+at /.test(line));
  return [
    styled("red", `attempt ${attempt} failed after ${took}: ${agent} on ${worker}`),
    `${INDENT}${clip(`${error.code}: ${error.message}`, width)}`,
    ...frames.slice(0, STACK_LINES).map((place) => `${INDENT}${clip(place, width)}`),
  ];
}

/** The task's cost and tokens, including those of the open step so far. */
export function usageLine(
  { usage, steps, status }: TaskView,
  open: ShownStep | undefined,
): string | undefined {
  // The end of a task adds the usage of its unfinished step to the task's.
  const isCounted = usage !== undefined && END_STATUSES.some((ended) => ended === status);
  const uncounted = isCounted ? [] : (open?.effects ?? []);
  const usages = [
    ...(usage === undefined ? steps.map((step) => step.usage) : [usage]),
    ...uncounted.map((effect) => effect.usage),
  ].filter((one) => one !== undefined);
  const sum = (of: (one: (typeof usages)[number]) => number): number =>
    usages.reduce((total, one) => total + of(one), 0);
  const [tokensIn, tokensOut] = [sum((one) => one.tokensIn), sum((one) => one.tokensOut)];
  if (tokensIn + tokensOut === 0) return undefined;
  const total = { tokensIn, tokensOut, costUsd: sum((one) => one.costUsd) };
  return `cost ${isCostUnknown(total) ? "unknown" : costWords(total)} for ${whole(tokensIn)} + ${whole(tokensOut)} tokens`;
}
