/** The cluster itself: its faults, its load, the versions of the team, coordinators and workers. */

import { describeWorkerState } from "@triad/protocol/internal";
import {
  type ClusterView,
  describeBottleneck,
  describeBusyRatio,
  type OverviewView as Overview,
  type Sample,
} from "@triad/protocol/words";
import { duration, plural, whole } from "../format.ts";
import { differing, faultsOf, isCompared } from "../health.ts";
import { counted, Figure, perSecond } from "../parts/charts/figure.tsx";
import type { Series } from "../parts/charts/spark.tsx";
import { Operation } from "../parts/controls/operation.tsx";
import { Empty } from "../parts/controls/states.tsx";
import { HealthPage, Needs } from "../parts/frame/health-page.tsx";
import { LogLinks } from "../parts/frame/log-links.tsx";
import { Versions } from "../parts/scores/versions.tsx";
import { Ago } from "../parts/values/ago.tsx";
import { CopyButton } from "../parts/values/copy-id.tsx";
import { Badge } from "../parts/values/status.tsx";
import { hrefs } from "../route.ts";

/** Rates are averaged over this many seconds, because those of single seconds jump. */
const RATE_SECONDS = 10;

const mean = (recent: readonly Sample[], of: (sample: Sample) => number): number =>
  recent.length === 0 ? 0 : recent.reduce((sum, sample) => sum + of(sample), 0) / recent.length;

/** The newest known value. A second without steps has none. */
function latest(samples: readonly Sample[], of: (sample: Sample) => number | null): number | null {
  for (let i = samples.length - 1; i >= 0; i--) {
    const sample = samples[i];
    const value = sample === undefined ? null : of(sample);
    if (value !== null) return value;
  }
  return null;
}

const STEPS: readonly Series[] = [
  { name: "steps", of: counted(({ steps }) => steps) },
  { name: "hand-offs", of: counted(({ handoffs }) => handoffs), isFaint: true },
];
const TIMES: readonly Series[] = [
  { name: "p50", of: (sample) => sample.p50Ms },
  { name: "p99", of: (sample) => sample.p99Ms, isFaint: true },
];
const OPEN: readonly Series[] = [{ name: "open", of: counted(({ open }) => open) }];

function Figures({
  view,
  known: samples,
}: {
  readonly view: Overview;
  readonly known: readonly Sample[];
}) {
  const recent = samples.slice(-RATE_SECONDS);
  const p50 = latest(samples, ({ p50Ms }) => p50Ms);
  const p99 = latest(samples, ({ p99Ms }) => p99Ms);
  const isRestored = samples.some(({ restored }) => restored === true);
  const { sample } = view;
  const overSeconds = `mean of ${RATE_SECONDS} s`;
  const rates = {
    steps: perSecond(mean(recent, ({ steps }) => steps)),
    handoffs: perSecond(mean(recent, ({ handoffs }) => handoffs)),
  };
  return (
    <section aria-labelledby="figures">
      <h2 id="figures">Activity</h2>
      <p>Limited by: {describeBottleneck(view.cluster)}</p>
      <div class="figures">
        <Figure
          name="Steps per second"
          value={rates.steps}
          note={`${overSeconds}; hand-offs ${rates.handoffs}`}
          series={STEPS}
          unit={perSecond}
        />
        <Figure
          name="Step duration"
          value={p50 === null ? "–" : duration(p50)}
          note={
            p99 === null
              ? isRestored
                ? "no step since this coordinator started"
                : "no step in the last ten minutes"
              : `median, until the result is stored; p99 ${duration(p99)}`
          }
          series={TIMES}
          unit={duration}
        />
        <Figure
          name="Open"
          value={whole(sample.open)}
          note="tasks that run, wait or are queued"
          href={hrefs.tasks({ status: ["queued", "running", "waiting"] })}
          series={OPEN}
          unit={whole}
        />
      </div>
    </section>
  );
}

function Detail({
  name,
  children,
}: {
  readonly name: string;
  readonly children: preact.ComponentChildren;
}) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

function CoordinatorCard({
  view,
  one: coordinator,
}: {
  readonly view: Overview;
  readonly one: ClusterView["coordinators"][number];
}) {
  const newest = Math.max(...view.cluster.coordinators.map(({ commitIndex }) => commitIndex));
  const isDown = coordinator.role === "down";
  const behind = Math.max(0, newest - coordinator.appliedIndex);
  const differs = differing(view).has(coordinator.id);
  return (
    <article class={`card node ${isDown ? "is-down" : ""}`}>
      <header>
        <h3>{coordinator.id}</h3>
        <Badge
          tone={
            isDown
              ? "bad"
              : coordinator.role === "leader"
                ? "ok"
                : coordinator.role === "candidate"
                  ? "warn"
                  : "run"
          }
        >
          {coordinator.learner === true && !isDown ? "learner" : coordinator.role}
        </Badge>
      </header>
      <dl class="facts">
        <Detail name="busy">{describeBusyRatio(coordinator.busyRatio)}</Detail>
        <Detail name="Raft term">{whole(coordinator.term)}</Detail>
        <Detail name="log entries applied">{whole(coordinator.appliedIndex)}</Detail>
        <Detail name="behind by">{isDown ? "unknown" : plural(behind, "entry", "entries")}</Detail>
        {coordinator.diskFullInDays === undefined ? null : (
          <Detail name="disk full in">{plural(coordinator.diskFullInDays, "day")}</Detail>
        )}
        <Detail name="data">
          {isDown ? (
            "unknown"
          ) : differs ? (
            <span class="tone-bad">differs</span>
          ) : isCompared(view, coordinator.id) ? (
            "equal to the others"
          ) : (
            "not compared yet"
          )}
        </Detail>
        <Detail name="pid">{coordinator.pid === null ? "not known yet" : coordinator.pid}</Detail>
        {coordinator.startedAt === undefined || isDown ? null : (
          <Detail name="started">
            <Ago at={coordinator.startedAt} />
          </Detail>
        )}
        <Detail name="address">
          <a href={coordinator.http}>{coordinator.http.replace(/^https?:\/\//, "")}</a>
        </Detail>
        <Detail name="data checksum">
          {coordinator.stateHash === "" ? (
            "none yet"
          ) : (
            <span class="id">
              <code title={coordinator.stateHash}>{coordinator.stateHash.slice(0, 8)}</code>
              <CopyButton text={coordinator.stateHash} what="data checksum" />
            </span>
          )}
        </Detail>
      </dl>
      <p class="field-line">
        <LogLinks of={[coordinator.id]} />
      </p>
    </article>
  );
}

type Worker = ClusterView["workers"][number];

const WORKER_TONES = { up: "ok", draining: "warn", down: "bad", stopped: "off" } as const;

function WorkerCard({
  one: worker,
  lagMs,
}: {
  readonly one: Worker;
  readonly lagMs: number | undefined;
}) {
  const state = describeWorkerState(worker);
  return (
    <article class={`card node is-${state}`}>
      <header>
        <h3>{worker.id}</h3>
        <Badge tone={WORKER_TONES[state]}>{state}</Badge>
      </header>
      <dl class="facts">
        {worker.state === "down" ? null : (
          <>
            <Detail name="running">{plural(worker.inFlight, "step")}</Detail>
            <Detail name="busy">{describeBusyRatio(worker.busyRatio)}</Detail>
            <Detail name="event loop delay">
              {lagMs === undefined ? "unknown" : duration(lagMs)}
            </Detail>
          </>
        )}
        <Detail name="threads">{whole(worker.threads)}</Detail>
        <Detail name="agents">{whole(worker.agents)}</Detail>
        <Detail name="pid">{worker.pid}</Detail>
        {worker.version === undefined ? null : (
          <Detail name="version">{worker.version.slice(0, 12)}</Detail>
        )}
        {worker.crashedAt === undefined || worker.lost === true ? null : (
          <Detail name="last crash">
            <Ago at={worker.crashedAt} />
          </Detail>
        )}
        {worker.downSince === undefined ? null : (
          <Detail name={worker.lost === true ? "lost" : "stopped"}>
            <Ago at={worker.downSince} />
          </Detail>
        )}
      </dl>
      <div class="field-line">
        <LogLinks of={[worker.id]} />
        <Operation
          name="Drain"
          title={`Drain worker ${worker.id}`}
          means="It gets no new steps, and stops when its running steps have ended."
          path={`/v1/workers/${encodeURIComponent(worker.id)}/drain`}
          request={{ method: "POST", body: {} }}
          isOffered={worker.state === "up"}
        />
      </div>
    </article>
  );
}

const byStoppedLast = (a: Worker, b: Worker): number =>
  Number(describeWorkerState(a) === "stopped") - Number(describeWorkerState(b) === "stopped");

export function ClusterPage() {
  return (
    <HealthPage>
      {(view, samples) => (
        <>
          <section class="needs" aria-labelledby="needs">
            <h2 id="needs">Needs attention</h2>
            <Needs of={faultsOf(view)} />
          </section>
          <Figures view={view} known={samples} />
          <Versions />
          <section aria-labelledby="coordinators">
            <h2 id="coordinators">Coordinators</h2>
            <div class="cards">
              {view.cluster.coordinators.map((one) => (
                <CoordinatorCard key={one.id} view={view} one={one} />
              ))}
            </div>
          </section>
          <section aria-labelledby="workers">
            <h2 id="workers">Workers</h2>
            {view.cluster.workers.length === 0 ? (
              <Empty title="No worker has registered yet">
                <p>
                  Start one with <code>triad worker --team FILE --nats URL</code>.
                </p>
              </Empty>
            ) : (
              <div class="cards">
                {view.cluster.workers.toSorted(byStoppedLast).map((one) => (
                  <WorkerCard key={one.id} one={one} lagMs={view.health.lagMs[one.id]} />
                ))}
              </div>
            )}
          </section>
        </>
      )}
    </HealthPage>
  );
}
