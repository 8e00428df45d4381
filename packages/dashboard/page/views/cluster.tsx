/** The cluster itself: its faults, its load, the versions of the team, coordinators and workers. */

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
function latest(known: readonly Sample[], of: (sample: Sample) => number | null): number | null {
  for (let i = known.length - 1; i >= 0; i--) {
    const sample = known[i];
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

function Figures({ view, known }: { readonly view: Overview; readonly known: readonly Sample[] }) {
  const recent = known.slice(-RATE_SECONDS);
  const p50 = latest(known, ({ p50Ms }) => p50Ms);
  const p99 = latest(known, ({ p99Ms }) => p99Ms);
  const isRestored = known.some(({ restored }) => restored === true);
  const { sample } = view;
  const overSeconds = `mean of ${RATE_SECONDS} s`;
  const pairs = {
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
          value={pairs.steps}
          note={`${overSeconds}; hand-offs ${pairs.handoffs}`}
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

function Fact({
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
  one,
}: {
  readonly view: Overview;
  readonly one: ClusterView["coordinators"][number];
}) {
  const newest = Math.max(...view.cluster.coordinators.map(({ commitIndex }) => commitIndex));
  const isDown = one.role === "down";
  const behind = Math.max(0, newest - one.appliedIndex);
  const differs = differing(view).has(one.id);
  return (
    <article class={`card node ${isDown ? "is-down" : ""}`}>
      <header>
        <h3>{one.id}</h3>
        <Badge
          tone={
            isDown
              ? "bad"
              : one.role === "leader"
                ? "ok"
                : one.role === "candidate"
                  ? "warn"
                  : "run"
          }
        >
          {one.learner === true && !isDown ? "learner" : one.role}
        </Badge>
      </header>
      <dl class="facts">
        <Fact name="busy">{describeBusyRatio(one.busyRatio)}</Fact>
        <Fact name="Raft term">{whole(one.term)}</Fact>
        <Fact name="log entries applied">{whole(one.appliedIndex)}</Fact>
        <Fact name="behind by">{isDown ? "unknown" : plural(behind, "entry", "entries")}</Fact>
        {one.diskFullInDays === undefined ? null : (
          <Fact name="disk full in">{plural(one.diskFullInDays, "day")}</Fact>
        )}
        <Fact name="data">
          {isDown ? (
            "unknown"
          ) : differs ? (
            <span class="tone-bad">differs</span>
          ) : isCompared(view, one.id) ? (
            "equal to the others"
          ) : (
            "not compared yet"
          )}
        </Fact>
        <Fact name="pid">{one.pid === null ? "not known yet" : one.pid}</Fact>
        {one.startedAt === undefined || isDown ? null : (
          <Fact name="started">
            <Ago at={one.startedAt} />
          </Fact>
        )}
        <Fact name="address">
          <a href={one.http}>{one.http.replace(/^https?:\/\//, "")}</a>
        </Fact>
        <Fact name="data checksum">
          {one.stateHash === "" ? (
            "none yet"
          ) : (
            <span class="id">
              <code title={one.stateHash}>{one.stateHash.slice(0, 8)}</code>
              <CopyButton text={one.stateHash} what="data checksum" />
            </span>
          )}
        </Fact>
      </dl>
      <p class="field-line">
        <LogLinks of={[one.id]} />
      </p>
    </article>
  );
}

function WorkerCard({
  one,
  lagMs,
}: {
  readonly one: ClusterView["workers"][number];
  readonly lagMs: number | undefined;
}) {
  const tone = one.state === "up" ? "ok" : one.state === "draining" ? "warn" : "bad";
  return (
    <article class={`card node ${one.state === "down" ? "is-down" : ""}`}>
      <header>
        <h3>{one.id}</h3>
        <Badge tone={tone}>{one.state}</Badge>
      </header>
      <dl class="facts">
        <Fact name="running">{plural(one.inFlight, "step")}</Fact>
        <Fact name="busy">{describeBusyRatio(one.busyRatio)}</Fact>
        <Fact name="threads">{whole(one.threads)}</Fact>
        <Fact name="agents">{whole(one.agents)}</Fact>
        <Fact name="event loop delay">{lagMs === undefined ? "unknown" : duration(lagMs)}</Fact>
        <Fact name="pid">{one.pid}</Fact>
        {one.version === undefined ? null : <Fact name="version">{one.version.slice(0, 12)}</Fact>}
        {one.downSince === undefined ? null : (
          <Fact name={one.lost === true ? "lost" : "stopped"}>
            <Ago at={one.downSince} />
          </Fact>
        )}
      </dl>
      <div class="field-line">
        <LogLinks of={[one.id]} />
        <Operation
          name="Drain"
          title={`Drain worker ${one.id}`}
          means="It gets no new steps, and stops when its running steps have ended."
          path={`/v1/workers/${encodeURIComponent(one.id)}/drain`}
          body={{}}
          isOffered={one.state === "up"}
        />
      </div>
    </article>
  );
}

export function ClusterPage() {
  return (
    <HealthPage>
      {(view, known) => (
        <>
          <section class="needs" aria-labelledby="needs">
            <h2 id="needs">Needs attention</h2>
            <Needs of={faultsOf(view)} />
          </section>
          <Figures view={view} known={known} />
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
                {view.cluster.workers.map((one) => (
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
