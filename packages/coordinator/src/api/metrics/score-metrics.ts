/**
 * The metrics of scores and variants, and three measures of the team's quality (`PaperMeasures`):
 * context score, hand-off success and task success. metrics.ts has the rules for all metrics.
 */
import { type AgentVariantsView, limits, SCORES_MAX } from "@triad/protocol";
import { Counter, Gauge, Histogram, type Registry } from "prom-client";
import type { PaperMeasures } from "../reads/paper-measures.ts";

/**
 * Bounds the label `score`, because each version may bring new names. Further ones become `other`.
 */
const NAMES_MAX = 4 * SCORES_MAX;
const WINDOW_HELP = "over the last 100 conversations. NaN if they have none.";

type VariantGauge = Gauge<"agent" | "variant">;

export class ScoreMetrics {
  readonly #names = new Set<string>();
  readonly #scores: Histogram<"score">;
  readonly #failures: Counter<"score">;
  readonly #variants: Readonly<Record<"share" | "score" | "stopped", VariantGauge>>;
  readonly #measures: Readonly<Record<keyof PaperMeasures, Gauge>>;

  /** @param fromLog the help text for what every coordinator counts */
  constructor(registry: Registry, fromLog: string) {
    const registers = [registry];
    const gauge = (name: string, help: string): Gauge =>
      new Gauge({ name, help: `${help} ${fromLog}`, registers });
    const variantGauge = (name: string, help: string): VariantGauge =>
      new Gauge({ name, help: `${help} ${fromLog}`, labelNames: ["agent", "variant"], registers });
    this.#scores = new Histogram({
      name: "triad_score",
      help: `Scores of tasks, by name. Each rating counts as \`quality\`. ${fromLog}`,
      labelNames: ["score"],
      buckets: [0, 0.25, 0.5, 0.75, 0.9, 1],
      registers,
    });
    this.#failures = new Counter({
      name: "triad_score_failures_total",
      help: `Scores that failed in every attempt, or were skipped because too many waited. ${fromLog}`,
      labelNames: ["score"],
      registers,
    });
    this.#variants = {
      share: variantGauge(
        "triad_variant_share",
        "A variant's share of its agent's new conversations.",
      ),
      score: variantGauge("triad_variant_score", "Mean score of a variant's conversations."),
      stopped: variantGauge("triad_variant_stopped", "1 if the variant is stopped, else 0."),
    };
    this.#measures = {
      contextScore: gauge(
        "triad_context_score",
        `ROUGE-L of the texts before and after a hand-off, ${WINDOW_HELP}`,
      ),
      handoffSuccess: gauge(
        "triad_handoff_success_ratio",
        `Share of the hand-offs whose task completed, without coming back and without a question of the receiver, ${WINDOW_HELP}`,
      ),
      taskSuccess: gauge(
        "triad_task_success_ratio",
        `Share of the tasks that completed, without cancelled ones, ${WINDOW_HELP}`,
      ),
    };
  }

  scored(name: string, value: number | null, hasFailed: boolean): void {
    if (this.#names.size < NAMES_MAX) this.#names.add(name);
    const labels = { score: this.#names.has(name) ? name : "other" };
    this.#failures.inc(labels, Number(hasFailed));
    if (value !== null) this.#scores.observe(labels, value);
  }

  /** Sets what is computed for each scrape. */
  measured(measures: PaperMeasures, agents: readonly AgentVariantsView[]): void {
    for (const [name, gauge] of Object.entries(this.#measures))
      gauge.set(measures[name as keyof PaperMeasures]);
    for (const gauge of Object.values(this.#variants)) gauge.reset();
    for (const { agent, variants } of agents.slice(0, limits.AGENT_LABELS_MAX)) {
      for (const { name: variant, share, score, state } of variants) {
        this.#variants.share.set({ agent, variant }, share);
        this.#variants.stopped.set({ agent, variant }, Number(state === "stopped"));
        if (score !== undefined) this.#variants.score.set({ agent, variant }, score.mean);
      }
    }
  }
}
