/**
 * Every documented metric of a coordinator exists from the first scrape on, and its labels stay
 * bounded.
 */
import { limits } from "@triad/protocol";
import { afterEach, beforeEach, expect, test } from "vitest";
import { createMetrics, type Metrics } from "../../src/api/metrics/metrics.ts";
import { serviceMetrics } from "../../src/api/metrics/service-metrics.ts";

let metrics: Metrics;
beforeEach(() => {
  metrics = createMetrics();
});
afterEach(() => metrics.close());

const scrape = () => metrics.registry.metrics();

test("every metric has a TYPE line before its first value", async () => {
  const text = await scrape();
  const gauges = [
    "raft_term",
    "raft_commit_index",
    "raft_applied_index",
    "raft_is_leader",
    "tasks_running",
    "tasks_waiting",
    "event_loop_lag_seconds",
  ];
  const more = [
    "negotiation_alpha",
    "negotiation_lipschitz_bound",
    "negotiation_lipschitz_secant_max",
    "negotiation_disagreement",
    "agent_state_bytes",
  ];
  const counters = [
    "raft_elections",
    "route_decisions",
    "steps",
    "handoffs",
    "tasks",
    "fenced_writes",
    "state_differences",
    "step_rejected",
    "frames_dropped",
  ];
  const histograms = [
    "commit_seconds",
    "fsync_seconds",
    "route_seconds",
    "step_seconds",
    "slot_recall",
  ];
  for (const name of [...gauges, ...more])
    expect(text).toMatch(new RegExp(`^# TYPE triad_${name} gauge$`, "m"));
  for (const name of counters)
    expect(text).toMatch(new RegExp(`^# TYPE triad_${name}_total counter$`, "m"));
  for (const name of histograms)
    expect(text).toMatch(new RegExp(`^# TYPE triad_${name} histogram$`, "m"));
  for (const name of [
    "process_cpu_seconds_total",
    "process_resident_memory_bytes",
    "nodejs_heap_size_used_bytes",
  ]) {
    expect(text).toMatch(new RegExp(`^# TYPE ${name} `, "m"));
  }
});

test("anonymous memory is a part of the resident memory, and has a value only on Linux", async () => {
  const text = await scrape();
  const read = (name: string): number =>
    Number(new RegExp(`^${name} (\\S+)$`, "m").exec(text)?.[1]);
  const share = read("triad_anonymous_memory_bytes") / read("process_resident_memory_bytes");
  expect(share > 0.1 && share < 1).toBe(process.platform === "linux");
});

test("in a large team, the agents above the label limit share one series", async () => {
  const services = serviceMetrics(metrics);
  const names = Array.from({ length: 5_000 }, (_, n) => `a${n}`);
  services.team(names, 0.2, 2.2);
  for (const name of names) metrics.routeDecisions.inc(name, "best");
  const series = (await scrape())
    .split("\n")
    .filter((line) => line.startsWith("triad_route_decisions_total{"));
  expect(series).toHaveLength(limits.AGENT_LABELS_MAX + 1);
  expect(series.find((line) => line.includes('agent="other"'))).toMatch(
    new RegExp(` ${names.length - limits.AGENT_LABELS_MAX}$`),
  );
});

test("the events of the log are counted by their kind", async () => {
  const { team, countEvent } = serviceMetrics(metrics);
  team(["clerk"], 0.2, 2.2);
  countEvent({ kind: "attempt", agent: "clerk", outcome: "committed", serviceMs: 1_500 });
  countEvent({ kind: "attempt", agent: "clerk", outcome: "fenced", serviceMs: 700 });
  countEvent({ kind: "handoff" });
  countEvent({ kind: "refused", agent: "clerk", refusal: "input" });
  countEvent({ kind: "callRetried", agent: "clerk" });
  countEvent({ kind: "journal", outcome: "done" });
  countEvent({ kind: "journal", outcome: "toolEnded" });
  countEvent({ kind: "taskEnded", task: "t-1", status: "completed" });

  const lines = (await scrape()).split("\n");
  expect(lines).toEqual(
    expect.arrayContaining([
      'triad_steps_total{agent="clerk",outcome="committed"} 1',
      'triad_steps_total{agent="clerk",outcome="fenced"} 1',
      'triad_step_seconds_sum{agent="clerk"} 1.5',
      "triad_fenced_writes_total 1",
      "triad_handoffs_total 1",
      'triad_guardrail_refusals_total{refusal="input"} 1',
      'triad_call_retries_total{agent="clerk"} 1',
      'triad_tasks_total{status="completed"} 1',
    ]),
  );
  expect(lines.filter((line) => /^triad_effects_total.* [1-9]/.test(line))).toEqual([
    'triad_effects_total{outcome="done"} 1',
  ]);
});

test("the largest secant rises with the team's moves, and starts from 0 for a new team", async () => {
  const services = serviceMetrics(metrics);
  const shown = async (): Promise<string> =>
    (await scrape()).match(/^triad_negotiation_lipschitz_secant_max (.*)$/m)?.[1] ?? "";
  services.team(["a"], 0.2, 2.2);
  services.negotiated(1, null, 4);
  services.negotiated(1, null, 2.25);
  expect(await shown()).toBe("2");
  services.team(["b"], 0.2, 2.2);
  expect(await shown()).toBe("0");
  services.negotiated(1, null, 2.25);
  expect(await shown()).toBe("1.5");
});

test("two coordinators in one process have separate metrics", async () => {
  const other = createMetrics();
  metrics.handoffs.inc(3);
  metrics.raftIsLeader.set(1);
  expect(await scrape()).toMatch(/^triad_handoffs_total 3$/m);
  expect(await other.registry.metrics()).toMatch(/^triad_handoffs_total 0$/m);
  other.close();
});

test("commit latencies have buckets from 50 µs to 0.5 s", async () => {
  metrics.commitSeconds.observe(0.00004);
  metrics.commitSeconds.observe(0.4);
  const text = await scrape();
  expect(text).toMatch(/^triad_commit_seconds_bucket\{le="0.00005"\} 1$/m);
  expect(text).toMatch(/^triad_commit_seconds_bucket\{le="0.25"\} 1$/m);
  expect(text).toMatch(/^triad_commit_seconds_bucket\{le="0.5"\} 2$/m);
});

test("unknown agents, reasons and outcomes share one series", async () => {
  metrics.setTeam(["hotels", "trains"]);
  metrics.routeDecisions.inc("hotels", "best");
  metrics.steps.inc("hotels", "committed");
  metrics.stepSeconds.observe("hotels", 0.01);
  for (let i = 0; i < 5_000; i++) {
    metrics.routeDecisions.inc(`t-${i}`, `because-${i}`);
    metrics.steps.inc(`c-${i}`, `outcome-${i}`);
    metrics.stepSeconds.observe(`c-${i}`, 1);
    metrics.stepRejected.inc(`reason-${i}`);
    metrics.framesDropped.inc(`reason-${i}`);
  }
  const text = await scrape();
  expect(text).toMatch(/^triad_route_decisions_total\{agent="hotels",reason="best"\} 1$/m);
  expect(text).toMatch(/^triad_route_decisions_total\{agent="other",reason="other"\} 5000$/m);
  expect(text).toMatch(/^triad_frames_dropped_total\{reason="other"\} 5000$/m);
  expect(text.split("\n").filter((line) => line.startsWith("triad_")).length).toBeLessThan(200);
});

test("an agent that left the team disappears from the metrics", async () => {
  metrics.setTeam(["hotels", "trains"]);
  metrics.routeDecisions.inc("hotels", "best");
  metrics.routeDecisions.inc("trains", "best");
  metrics.steps.inc("trains", "committed");
  metrics.stepSeconds.observe("trains", 1);
  metrics.setTeam(["hotels"]);
  const text = await scrape();
  expect(text).toMatch(/agent="hotels"/);
  expect(text).not.toMatch(/agent="trains"/);
});

test("ended tasks are counted by status, and every status starts at 0", async () => {
  metrics.taskEnded("completed");
  const text = await scrape();
  expect(text).toMatch(/^triad_tasks_total\{status="completed"\} 1$/m);
  for (const status of ["failed", "cancelled", "expired"])
    expect(text).toMatch(new RegExp(`^triad_tasks_total\\{status="${status}"\\} 0$`, "m"));
});

test("a blocked event loop is reported as lag at every scrape", async () => {
  const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
  const lag = async () => Number(/^triad_event_loop_lag_seconds (\S+)$/m.exec(await scrape())?.[1]);
  await lag();
  // The first measurement comes one period after a scrape, and the block must lie between two
  // measurements.
  await pause(30);
  const until = performance.now() + 200;
  while (performance.now() < until) Math.sqrt(until);
  await pause(30);
  const text = await scrape();
  const delay = (kind: string): number =>
    Number(new RegExp(`^nodejs_eventloop_lag_${kind}_seconds (\\S+)$`, "m").exec(text)?.[1]);
  expect(delay("max")).toBeGreaterThan(0.15);
  for (const kind of ["min", "mean", "p50", "p90", "p99"])
    expect(delay(kind), kind).toBeGreaterThan(0.009);
  expect(await lag()).toBeGreaterThan(0.15);
  expect(await lag()).toBeGreaterThan(0.15);
});

test("gauges whose names end in _total are left out only on request", async () => {
  const strict = createMetrics(undefined, true);
  const listNames = ({ registry }: Metrics): string[] =>
    registry.getMetricsAsArray().map(({ name }) => name);
  const kept = new Set(listNames(strict));
  strict.close();
  expect(listNames(metrics).filter((name) => !kept.has(name))).toEqual([
    "nodejs_active_resources_total",
    "nodejs_active_handles_total",
    "nodejs_active_requests_total",
  ]);
});
