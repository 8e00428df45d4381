/**
 * The details of a step, also of a running or failed one: what it waits for, its actions, results
 * and changed facts, why this agent got it, and its prompt.
 */
import { isCostUnknown } from "@triad/protocol/internal";
import { type StepDetailView, sumUsage, type Usage, verdictWords } from "@triad/protocol/words";
import { useState } from "preact/hooks";
import { bytes, costWords, duration, number, percent, plural, whole } from "../../format.ts";
import {
  isCancelled,
  isCommitted,
  type ShownStep,
  type StepTimes,
  timesOf,
} from "../../step-times.ts";
import { AgentLink } from "../agents/agent-link.tsx";
import { Columns } from "../charts/columns.tsx";
import { ScrollBox } from "../controls/scroll-box.tsx";
import { SidePanel } from "../controls/side-panel.tsx";
import { useAnswer } from "../hooks/use-answer.ts";
import { Answered } from "../questions/answered.tsx";
import { Questions } from "../questions/questions.tsx";
import { Scores } from "../scores/score.tsx";
import { Ago } from "../values/ago.tsx";
import { JsonValue } from "../values/json-value.tsx";
import { LongText } from "../values/long-text.tsx";
import { Badge } from "../values/status.tsx";
import { GoesOn } from "./goes-on.tsx";
import { Prompt } from "./prompt.tsx";
import { StepActions } from "./step-actions.tsx";
import { TryAgain } from "./try-again.tsx";

export type Figure = readonly [name: string, value: preact.ComponentChildren];

export function FigureList({ of: figures }: { readonly of: readonly Figure[] }) {
  return (
    <dl class="facts wide">
      {figures.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

/** The tokens and cost of a step. For an open or failed step, the sum of its model calls so far. */
function getUsage(step: ShownStep): Usage {
  if (isCommitted(step)) return step.usage;
  const calls = step.effects.flatMap(({ usage }) => usage ?? []);
  return calls.reduce(sumUsage, { tokensIn: 0, tokensOut: 0, costUsd: 0 });
}

function Figures({ step, times }: { readonly step: ShownStep; readonly times: StepTimes }) {
  const usage = getUsage(step);
  const { tokensIn, tokensOut } = usage;
  const { from, to, waitedMs } = times;
  const waited = waitedMs < 1 ? "" : `, including ${duration(waitedMs)} of waiting for a person`;
  const figures: readonly Figure[] = [
    ["agent", step.agent === null ? "none yet" : <AgentLink name={step.agent} />],
    ["worker", step.worker ?? "none yet"],
    ["attempt", String(step.attempt ?? 1)],
    ["took", to === undefined ? "not finished" : `${duration(to - from)}${waited}`],
    ["began", Number.isNaN(from) ? "not yet" : <Ago at={new Date(from).toISOString()} />],
    [
      "tokens",
      tokensIn + tokensOut === 0 ? "none" : `${whole(tokensIn)} in, ${whole(tokensOut)} out`,
    ],
    ["cost", isCostUnknown(usage) ? "unknown" : costWords(usage)],
  ];
  return <FigureList of={figures} />;
}

function FactChanges({
  step: { facts, before, beforeUnknown = [] },
}: {
  readonly step: StepDetailView;
}) {
  const names = Object.keys(facts);
  if (names.length === 0) return <p class="quiet">It changed no facts.</p>;
  return (
    <ScrollBox label="Facts changed by this step">
      <table>
        <caption class="only-read">Facts that this step changed</caption>
        <Columns of={["Fact", "Before", "After"]} />
        <tbody>
          {names.map((name) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>
                {beforeUnknown.includes(name) ? (
                  <span class="quiet">unknown, too far back</span>
                ) : (
                  <JsonValue value={before[name]} />
                )}
              </td>
              <td>
                <JsonValue value={facts[name]} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </ScrollBox>
  );
}

/** How the answers of an ensemble were combined. */
function EnsembleVerdict({ step: { verdict } }: { readonly step: StepDetailView }) {
  if (verdict === undefined) return null;
  return verdictWords(verdict).map((words) => (
    <p key={words} dir="auto">
      {words}
    </p>
  ));
}

function Members({ step }: { readonly step: StepDetailView }) {
  if (step.members === undefined) return null;
  return (
    <section>
      <h3>Answers of the ensemble</h3>
      <ul class="members">
        {step.members.map((member) => (
          <li key={`${member.agent} ${member.worker}`}>
            <p>
              <strong>{member.agent}</strong>{" "}
              <Badge
                tone={
                  member.outcome === "won" || member.outcome === "agreed"
                    ? "ok"
                    : member.outcome === "failed"
                      ? "bad"
                      : "off"
                }
              >
                {member.outcome}
              </Badge>{" "}
              <span class="quiet">weight {number(member.weight)}</span>
            </p>
            {member.output === null ? null : (
              <LongText text={member.output} label={`Answer of ${member.agent}`} />
            )}
            {member.facts === undefined ? null : <JsonValue value={member.facts} />}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Details({ step }: { readonly step: StepDetailView }) {
  return (
    <details>
      <summary>Details</summary>
      <FigureList
        of={[
          ["started", plural(step.starts, "time")],
          ["agreement of the answers", percent(step.agreement)],
          ["assignment (fence in the logs)", step.fences.map((fence) => String(fence)).join(", ")],
        ]}
      />
    </details>
  );
}

/** The details that only a committed step has. */
function CommittedDetails({ step }: { readonly step: StepDetailView }) {
  const isCut = step.body !== undefined && step.output.length < step.body.bytes;
  return (
    <>
      <section hidden={step.outcome === "continue"}>
        <h3>Output</h3>
        {step.output === "" ? (
          <p class="quiet">
            {step.members === undefined ? "No output." : "The answers of the ensemble are below."}
          </p>
        ) : (
          <LongText text={step.output} label="Output" />
        )}
        {isCut ? (
          <p class="quiet">Only the first part of {bytes(step.body?.bytes ?? 0)} is shown.</p>
        ) : null}
        <EnsembleVerdict step={step} />
      </section>
      <section>
        <h3>Facts, before and after</h3>
        <FactChanges step={step} />
      </section>
      <Members step={step} />
      <section>
        <h3>Why this agent</h3>
        <Scores chosen={step.agent} decision={step.routing} />
        {Object.keys(step.requires).length === 0 ? null : (
          <p class="quiet">
            Required:{" "}
            {Object.entries(step.requires)
              .map(([skill, weight]) => `${skill} ${number(weight)}`)
              .join(", ")}
          </p>
        )}
      </section>
      <section>
        <h3>Prompt</h3>
        <Prompt view={step.view} />
      </section>
      <Details step={step} />
    </>
  );
}

function StateBadge({ step }: { readonly step: ShownStep }) {
  if (step.outcome === "finish") return <Badge tone="ok">finished</Badge>;
  if (step.outcome === "continue") return <Badge tone="run">went on</Badge>;
  if (isCancelled(step)) return <Badge tone="off">cancelled</Badge>;
  if (step.outcome === "failed") return <Badge tone="bad">failed</Badge>;
  if (step.outcome !== "open") return <Badge tone="run">handed off</Badge>;
  if (isWaiting(step)) return <Badge tone="warn">waits for a person</Badge>;
  if (!isCommitted(step) && step.awaitedSignals !== undefined)
    return <Badge tone="off">waits for a signal</Badge>;
  return isCommitted(step) || step.sleepsUntil === undefined ? (
    <Badge tone="run">running</Badge>
  ) : (
    <Badge tone="off">sleeps</Badge>
  );
}

const isWaiting = (step: ShownStep): boolean =>
  !isCommitted(step) && (step.waitsForPerson ?? (step.waitingFor ?? []).length > 0);

/** An agent's steps share a row of the tree, so their panel leads from one to the next. */
function StepNavigation({
  step: { n, outcome },
  linkStep,
}: { readonly step: ShownStep } & Pick<StepPanelProps, "linkStep">) {
  return (
    <span>
      {n > 1 ? <a href={linkStep(n - 1)}>Previous</a> : null}{" "}
      {outcome === "continue" || outcome === "handoff" ? <a href={linkStep(n + 1)}>Next</a> : null}
    </span>
  );
}

const PAGE_EFFECTS = 500;

interface PagesProps {
  readonly after: number;
  readonly next: number | undefined;
  readonly onTurn: (after: number) => void;
}

function Pages({ after, next, onTurn }: PagesProps) {
  if (after === 0 && next === undefined) return null;
  return (
    <nav aria-label="Pages of calls">
      <p class="quiet">
        The list and its times cover the calls from {after + 1} to {next ?? "the last"}.
      </p>
      <button type="button" disabled={after === 0} onClick={() => onTurn(after - PAGE_EFFECTS)}>
        Earlier calls
      </button>{" "}
      <button type="button" disabled={next === undefined} onClick={() => onTurn(next ?? after)}>
        Later calls
      </button>
    </nav>
  );
}

export interface StepPanelProps {
  readonly task: string;
  readonly step: number;
  /** Any value that changes with the task; the step is then read again. */
  readonly version: unknown;
  /** The address to go to when the panel is closed. */
  readonly onClose: string;
  /** The address of another step of the task. */
  readonly linkStep: (n: number) => string;
}

export function StepPanel({ task, step, version, onClose, linkStep }: StepPanelProps) {
  const path = `/v1/tasks/${encodeURIComponent(task)}/steps/${step}`;
  const [page, setPage] = useState({ path, after: 0 });
  const after = page.path === path ? page.after : 0;
  const detail = useAnswer<ShownStep>(`${path}?after=${after}&limit=${PAGE_EFFECTS}`, version);
  const { value } = detail;
  return (
    <SidePanel
      title={
        <>
          Step {step} {value && <StateBadge step={value} />}
        </>
      }
      links={value && <StepNavigation step={value} linkStep={linkStep} />}
      onClose={onClose}
    >
      <Pages after={after} next={value?.next} onTurn={(to) => setPage({ path, after: to })} />
      <Answered answer={detail} what={`step ${step}`}>
        {(shown) => <StepDetails step={shown} />}
      </Answered>
    </SidePanel>
  );
}

function StepDetails({ step }: { readonly step: ShownStep }) {
  const times = timesOf(step);
  const openQuestions = isCommitted(step) ? [] : (step.waitingFor ?? []);
  return (
    <>
      <Questions of={openQuestions.map((waiting) => ({ task: step.task, waiting }))} />
      {isCommitted(step) ? null : <GoesOn of={step} />}
      <Figures step={step} times={times} />
      {isCommitted(step) || step.error === undefined ? null : (
        <p class="tone-bad" dir="auto">
          <code>{step.error.code}</code> {step.error.message}
        </p>
      )}
      <TryAgain step={step} />
      <section>
        <h3>What it did</h3>
        <StepActions times={times} />
      </section>
      {isCommitted(step) ? (
        <CommittedDetails step={step} />
      ) : step.agent === null || step.decision === undefined ? null : (
        <section>
          <h3>Why this agent</h3>
          <Scores chosen={step.agent} decision={step.decision} />
        </section>
      )}
    </>
  );
}
