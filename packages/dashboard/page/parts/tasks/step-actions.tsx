/** Lists what a step did on a time line: model calls, tools, questions and failed attempts. */

import { answererWords } from "@triad/protocol/internal";
import {
  type AttemptView,
  type CalledView,
  decodeModelCall,
  type EffectView,
  effectKind,
  effectWords,
  isSignalWait,
} from "@triad/protocol/words";
import { bytes, costWords, duration, shortId, usd, whole } from "../../format.ts";
import { indentJson } from "../../indent-json.ts";
import { hrefs } from "../../route.ts";
import type { StepAction, StepTimes } from "../../step-times.ts";
import { LongText } from "../values/long-text.tsx";
import { Badge } from "../values/status.tsx";
import { FactChips } from "./fact-chips.tsx";
import { ModelCall } from "./model-call.tsx";

const STATES = {
  running: ["run", "no result yet"],
  done: ["ok", "done"],
  failed: ["bad", "failed"],
  waiting: ["warn", "waits for a person"],
  again: ["warn", "will be called again"],
} as const;

type StateBadge = readonly [tone: "run" | "ok" | "bad" | "warn" | "off", words: string];

/** The states of a whole call that its last record does not show. */
const CALL_STATES: Readonly<Record<string, StateBadge>> = {
  refused: ["off", "not called"],
  unknown: ["warn", "outcome unknown"],
  undoing: ["warn", "being undone"],
  undone: ["off", "undone"],
};

export function describeState(effect: EffectView): StateBadge {
  const callBadge = CALL_STATES[effect.callState ?? ""];
  if (callBadge !== undefined && effect.state !== "waiting") return callBadge;
  return effect.state === "waiting" && effectKind(effect).endedBy === "time"
    ? ["off", isSignalWait(effect) ? "waits" : "sleeps"]
    : STATES[effect.state];
}

/** The action's position within the step's time. */
function TimeBar({ action, times }: { readonly action: StepAction; readonly times: StepTimes }) {
  const end = times.to ?? Math.max(...times.actions.map(({ from, to = from }) => to));
  const span = Math.max(1, end - times.from);
  const left = Math.min(99, (100 * (action.from - times.from)) / span);
  const width = Math.max(
    1,
    Math.min(100 - left, (100 * ((action.to ?? end) - action.from)) / span),
  );
  return (
    <div class="action-time" aria-hidden="true">
      <span style={{ left: `${left}%`, width: `${width}%` }} />
    </div>
  );
}

/** Links to a called task. */
function SubagentLink({
  call: { task, conversation, status, costUsd },
}: {
  readonly call: CalledView;
}) {
  return (
    <p class="quiet">
      <a href={hrefs.conversation(conversation, task)}>{shortId(task)}</a> · {status}
      {costUsd === 0 ? "" : ` · ${usd(costUsd)}`}
    </p>
  );
}

const isModelCall = (effect: EffectView): boolean => effectKind(effect).operation === "chat";

export function EffectText({
  effect,
  times,
}: {
  readonly effect: EffectView;
  readonly times: StepTimes;
}) {
  const chat = isModelCall(effect) ? decodeModelCall(effect) : undefined;
  const effects =
    chat === undefined ? [] : times.actions.flatMap((one) => ("effect" in one ? [one.effect] : []));
  const previousModelCall = effects.findLast(
    (one) => one.member === effect.member && one.n < effect.n && isModelCall(one),
  );
  const { input, output } = chat === undefined ? effectWords(effect) : { input: "", output: "" };
  const { error, outputBytes, call } = effect;
  const { labels } = effectKind(effect);
  const answerer = answererWords(effect);
  return (
    <>
      {call === undefined ? null : <SubagentLink call={call} />}
      {chat === undefined ? null : (
        <ModelCall call={chat} before={previousModelCall && decodeModelCall(previousModelCall)} />
      )}
      {input === "" ? null : <LongText text={indentJson(input)} label={labels.input} isSmall />}
      {output === "" ? null : (
        <>
          <p class="quiet action-given">
            {labels.ended}
            {answerer === undefined ? "" : ` by ${answerer}`}
            {outputBytes === undefined ? "" : `, first part of ${bytes(outputBytes)}`}
          </p>
          <LongText text={indentJson(output)} label={labels.output} isSmall />
        </>
      )}
      {effect.facts === undefined ? null : (
        <FactChips of={effect.facts} label="Facts changed by this call" />
      )}
      {error === undefined ? null : (
        <p class="tone-bad" dir="auto">
          <code>{error.code}</code> {error.message}
        </p>
      )}
      {effect.stack === undefined ? null : <LongText text={effect.stack} label="Stack" isSmall />}
    </>
  );
}

function AttemptText({ attempt: { error, stack } }: { readonly attempt: AttemptView }) {
  return (
    <>
      <p class="tone-bad" dir="auto">
        <code>{error.code}</code> {error.message}
      </p>
      {stack === undefined ? null : <LongText text={stack} label="Stack" isSmall />}
    </>
  );
}

/** The member's number in an ensemble, whose members work in parallel. */
function formatMemberPrefix(action: StepAction, { actions }: StepTimes): string {
  const number = (one: StepAction): number =>
    "effect" in one ? one.effect.member : one.attempt.member;
  return actions.some((one) => number(one) > 0) ? `member ${number(action) + 1}: ` : "";
}

function formatTitle(action: StepAction): string {
  if ("effect" in action) return effectWords(action.effect).title;
  const { attempt, agent, worker } = action.attempt;
  return `attempt ${attempt} failed: ${agent} on ${worker}`;
}

function Figures({ action }: { readonly action: StepAction }) {
  const took =
    "attempt" in action
      ? Date.parse(action.attempt.endedAt) - Date.parse(action.attempt.startedAt)
      : (action.to ?? Number.NaN) - action.from;
  const usage = "effect" in action ? action.effect.usage : undefined;
  const figures = [
    ...(Number.isNaN(took) ? [] : [duration(took)]),
    ...(usage === undefined
      ? []
      : [`${whole(usage.tokensIn)} + ${whole(usage.tokensOut)} tokens`, costWords(usage)]),
  ];
  return <span class="quiet">{figures.join(" · ")}</span>;
}

export function StepActions({ times }: { readonly times: StepTimes }) {
  if (times.actions.length === 0)
    return <p class="quiet">It made no calls to models, tools or other services.</p>;
  return (
    <ol class="step-actions">
      {times.actions.map((action) => {
        const [tone, stateLabel] =
          "effect" in action ? describeState(action.effect) : STATES.failed;
        return (
          <li key={action.key}>
            <p class="action-head">
              <span class="action-at">+{duration(Math.max(0, action.from - times.from))}</span>{" "}
              <strong>
                {formatMemberPrefix(action, times)}
                {formatTitle(action)}
              </strong>{" "}
              {stateLabel === "done" ? null : <Badge tone={tone}>{stateLabel}</Badge>}{" "}
              <Figures action={action} />
            </p>
            <TimeBar action={action} times={times} />
            {"effect" in action ? (
              <EffectText effect={action.effect} times={times} />
            ) : (
              <AttemptText attempt={action.attempt} />
            )}
          </li>
        );
      })}
    </ol>
  );
}
