/**
 * Shows whether the cluster is healthy: a summary, what needs a person, figures with their last ten
 * minutes, coordinators and workers.
 */
import type { ClusterView, OverviewView as Overview, Sample } from "@triad/protocol/words";
import { duration, number, plural, whole } from "../format.ts";
import { differing, faultsOf, type Health, isCompared, type Need, tasksInNeed } from "../health.ts";
import { freshness, link, overview, ownSpace, samples } from "../live.ts";
import { Ago } from "../parts/ago.tsx";
import { CopyButton } from "../parts/copy-id.tsx";
import { LogLinks } from "../parts/log-links.tsx";
import { Operation } from "../parts/operation.tsx";
import { UrgentQuestions } from "../parts/questions.tsx";
import { type Series, Spark } from "../parts/spark.tsx";
import { Empty, Failed, Loading } from "../parts/states.tsx";
import { Badge, Shape } from "../parts/status.tsx";
import { useHealth } from "../parts/use-health.ts";
import { Versions } from "../parts/versions.tsx";
import { WithCode } from "../parts/with-code.tsx";
import { hrefs } from "../route.ts";
import { useStore } from "../store.ts";
import { SpaceSheet } from "./space.tsx";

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

function Sentence({ health }: { readonly health: Health }) {
  return (
    <div class={`health is-${health.state}`}>
      <Shape tone={health.state} size={28} />
      <div>
        <h1>{health.word}</h1>
        <p>{health.sentence}</p>
      </div>
    </div>
  );
}

function Needs({ of: needs }: { readonly of: readonly Need[] }) {
  if (needs.length === 0) return null;
  return (
    <ul>
      {needs.map(({ key, state, title, what, next, href, logs = [] }) => (
        <li key={key} class={`need is-${state}`}>
          <Shape tone={state} size={16} />
          <div>
            <strong>{href === undefined ? title : <a href={href}>{title}</a>}</strong>
            {what === "" ? null : <p>{what}</p>}
            {next === undefined ? null : (
              <p>
                <WithCode text={next} />
              </p>
            )}
            <LogLinks of={logs} />
          </div>
        </li>
      ))}
    </ul>
  );
}

/**
 * The questions come after faults of the cluster, which are rare, and before what changes often:
 * nothing should move them.
 */
function Attention({
  view,
  known,
}: {
  readonly view: Overview;
  readonly known: readonly Sample[];
}) {
  return (
    <section class="needs" aria-labelledby="needs">
      <h2 id="needs">Needs attention</h2>
      <Needs of={faultsOf(view)} />
      <UrgentQuestions />
      <Needs of={tasksInNeed(view, known)} />
    </section>
  );
}

interface FigureProps {
  readonly name: string;
  readonly value: string;
  readonly note: string;
  readonly href?: string;
  readonly series: readonly Series[];
  readonly unit: (value: number) => string;
}

function Figure({ name, value, note, href, series, unit }: FigureProps) {
  const known = useStore(samples);
  return (
    <article class="card figure">
      <h3>{href === undefined ? name : <a href={href}>{name}</a>}</h3>
      <p class="value">{value}</p>
      <p class="note">{note}</p>
      <Spark label={name} samples={known} series={series} unit={unit} />
    </article>
  );
}

const perSecond = (value: number): string => `${number(value)}/s`;
const ms = (value: number): string => duration(value);

/** A value that is unknown for the time before the coordinator's start. */
const counted =
  (of: (sample: Sample) => number) =>
  (sample: Sample): number | null =>
    sample.restored === true ? null : of(sample);

const STEPS: readonly Series[] = [
  { name: "steps", of: counted(({ steps }) => steps) },
  { name: "hand-offs", of: counted(({ handoffs }) => handoffs), isFaint: true },
];
const TIMES: readonly Series[] = [
  { name: "p50", of: (sample) => sample.p50Ms },
  { name: "p99", of: (sample) => sample.p99Ms, isFaint: true },
];
const OPEN: readonly Series[] = [{ name: "open", of: counted(({ open }) => open) }];
const DONE: readonly Series[] = [{ name: "completed", of: (sample) => sample.completed }];
const WAITING: readonly Series[] = [
  { name: "for a person", of: counted(({ waiting }) => waiting) },
  { name: "for a worker", of: counted(({ unplaced }) => unplaced), isFaint: true },
];
const FAILED: readonly Series[] = [
  { name: "failed", of: (sample) => sample.failed },
  { name: "expired", of: (sample) => sample.expired ?? 0, isFaint: true },
];

function Figures({ view, known }: { readonly view: Overview; readonly known: readonly Sample[] }) {
  const recent = known.slice(-RATE_SECONDS);
  const p50 = latest(known, ({ p50Ms }) => p50Ms);
  const p99 = latest(known, ({ p99Ms }) => p99Ms);
  const isRestored = known.some(({ restored }) => restored === true);
  const failedLately = known.reduce((sum, sample) => sum + sample.failed, 0);
  const { sample, cluster } = view;
  const forModels = (cluster.models ?? []).reduce((sum, { waiting }) => sum + waiting, 0);
  const overSeconds = `mean of ${RATE_SECONDS} s`;
  const pairs = {
    steps: perSecond(mean(recent, ({ steps }) => steps)),
    handoffs: perSecond(mean(recent, ({ handoffs }) => handoffs)),
  };
  return (
    <section aria-labelledby="figures">
      <h2 id="figures">Activity</h2>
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
          value={p50 === null ? "–" : ms(p50)}
          note={
            p99 === null
              ? isRestored
                ? "no step since this coordinator started"
                : "no step in the last ten minutes"
              : `median, until the result is stored; p99 ${ms(p99)}`
          }
          series={TIMES}
          unit={ms}
        />
        <Figure
          name="Open"
          value={whole(sample.open)}
          note="tasks that run, wait or are queued"
          href={hrefs.tasks({ status: ["queued", "running", "waiting"] })}
          series={OPEN}
          unit={whole}
        />
        <Figure
          name="Waiting"
          value={whole(sample.waiting + sample.unplaced)}
          note={`${whole(sample.waiting)} for a person, ${whole(sample.unplaced)} for a worker${forModels === 0 ? "" : `; ${plural(forModels, "model call")} for a free slot`}`}
          href={hrefs.tasks({ status: ["waiting"] })}
          series={WAITING}
          unit={whole}
        />
        <Figure
          name="Completed"
          value={perSecond(mean(recent, ({ completed }) => completed))}
          note={`${whole(cluster.tasks.completed)} in all, ${overSeconds}`}
          href={hrefs.tasks({ status: ["completed"] })}
          series={DONE}
          unit={perSecond}
        />
        <Figure
          name="Failed"
          value={whole(failedLately)}
          note={`in the last ten minutes; ${whole(cluster.tasks.failed)} in all, ${whole(cluster.tasks.expired ?? 0)} expired`}
          href={hrefs.tasks({ status: ["failed", "expired"] })}
          series={FAILED}
          unit={perSecond}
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
        <Fact name="Raft term">{whole(one.term)}</Fact>
        <Fact name="log entries applied">{whole(one.appliedIndex)}</Fact>
        <Fact name="behind by">{isDown ? "unknown" : plural(behind, "entry", "entries")}</Fact>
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

export function OverviewView() {
  const view = useStore(overview);
  const own = useStore(ownSpace);
  const known = useStore(samples);
  const state = useStore(link);
  const isCurrent = useStore(freshness, (fresh) => fresh !== "old");
  const health = useHealth();
  if (own !== undefined) return <SpaceSheet view={own} />;
  if (view === undefined || health === undefined) {
    if (state.state !== "lost" || state.error === undefined) return <Loading what="the cluster" />;
    return <Failed error={state.error} note="The page keeps trying." />;
  }
  return (
    <div class={`stack ${isCurrent ? "" : "is-old"}`}>
      <Sentence health={health} />
      <Attention view={view} known={known} />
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
    </div>
  );
}
