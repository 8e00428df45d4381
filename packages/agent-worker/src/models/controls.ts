/**
 * Finds out whether a model answers other requests than one that has failed.
 *
 * - C1: Another request of this thread serves as the control. It has the same key, which that of
 *   another worker may not have.
 * - C2: Without one, a tiny request is sent. It has no text, tool or setting of the failed one.
 * - C3: The leader limits these for the whole cluster, and the usage lists them apart.
 */
import type { TokenCounts } from "../authoring/price.ts";
import { classifyFailure } from "../core/failures/classify.ts";
import type { ControlResult } from "../core/failures/fault.ts";
import type { CallOptions, Model } from "../model.ts";
import { createCallLimiter } from "../tools/call-limits.ts";
import { askCounted, type CountedRequest, type ModelPorts, NOTHING } from "./ask-model.ts";
import { OWN_PROVIDER } from "./compat/answering-model.ts";
import { SilenceWatch } from "./silence-watch.ts";

const CONTROLS_PER_MINUTE = 120;
const CONTROL_LIMITS = { withinMs: 30_000, limitsPausesInText: false, mayWait: true };
/** A failed control counts for this long, so that an outage causes few of them. */
const FAILURE_HOLDS_MS = 20_000;

/** The way that a request takes to its model. Its control takes the same one. */
export interface ControlRoute {
  readonly model: Model;
  send(text: string, signal: AbortSignal): Promise<TokenCounts>;
}

/** Undefined for a script, recorded answers or a local model, which are no services. */
export function createTextRoute(
  model: Model,
  isStreamed: boolean,
  headers: CallOptions["headers"] = {},
): ControlRoute | undefined {
  if (model.sdk.provider === OWN_PROVIDER) return undefined;
  const send: ControlRoute["send"] = async (text, abortSignal) => {
    const onText = isStreamed ? () => undefined : undefined;
    const options: CallOptions = {
      prompt: [{ role: "user", content: [{ type: "text", text }] }],
      headers,
      abortSignal,
      asked: () => ({ request: { prompt: text, key: "" }, onText }),
    };
    const { inputTokens, outputTokens } = (await model.sdk.doGenerate(options)).usage;
    return { tokensIn: inputTokens.total ?? 0, tokensOut: outputTokens.total ?? 0 };
  };
  return { model, send };
}

export class Controls {
  private static readonly byModel = new WeakMap<Model, Controls>();
  private latest: { readonly result: ControlResult; readonly beganAtMs: number } | undefined;
  private failsUntilMs = Number.NEGATIVE_INFINITY;
  private sending: Promise<ControlResult> | undefined;

  static of(model: Model): Controls {
    const controls = Controls.byModel.get(model) ?? new Controls();
    Controls.byModel.set(model, controls);
    return controls;
  }

  /** Whether the latest control has failed. @param ownAtMs a request is not its own control */
  hasFailed(ownAtMs: number | undefined): boolean {
    return this.latest?.result === "failed" && this.latest.beganAtMs !== ownAtMs;
  }

  /** C1. A request has ended that was under no suspicion. */
  note(result: ControlResult, beganAtMs: number): void {
    this.latest = { result, beganAtMs };
    if (result === "answered") this.failsUntilMs = Number.NEGATIVE_INFINITY;
  }

  /** @param sinceMs only a request that has begun after this time counts */
  async check(
    route: ControlRoute,
    line: string,
    sinceMs: number,
    ports: ModelPorts,
  ): Promise<ControlResult> {
    const resumeClock = ports.pause();
    try {
      // If that one throws, its own step gets the error.
      while (this.sending !== undefined) await Promise.allSettled([this.sending]);
      ports.signal().throwIfAborted();
      if (ports.nowMs() < this.failsUntilMs) return "failed";
      if (this.latest !== undefined && this.latest.beganAtMs > sinceMs) return this.latest.result;
      this.sending = this.send(route, line, ports).finally(() => {
        this.sending = undefined;
      });
      return await this.sending;
    } finally {
      resumeClock();
    }
  }

  private async send(route: ControlRoute, line: string, ports: ModelPorts): Promise<ControlResult> {
    const limits = {
      key: `controls of ${route.model.label.slice(-128)}`,
      perMinute: CONTROLS_PER_MINUTE,
    };
    const freePlace = await createCallLimiter("control", limits, ports)?.(ports.signal()); // C3
    const beganAtMs = ports.nowMs();
    const result = await sendTinyRequest(route, line, ports).finally(freePlace);
    this.note(result, beganAtMs);
    if (result === "failed") this.failsUntilMs = ports.nowMs() + FAILURE_HOLDS_MS;
    return result;
  }
}

/** C2 */
async function sendTinyRequest(
  { model, send }: ControlRoute,
  line: string,
  ports: ModelPorts,
): Promise<ControlResult> {
  // The number keeps a gateway from answering out of its cache.
  const text = `Reply with OK. (${Math.floor(ports.random() * 1e9)})`;
  const silence = new SilenceWatch(model.label, CONTROL_LIMITS, ports.clock, ports.signal());
  const request: CountedRequest<TokenCounts> = {
    label: `${model.label} (control)`,
    line,
    content: text,
    outputTokensMax: undefined,
    signal: silence.signal,
    send: () => silence.run(() => send(text, silence.signal)),
    measure: (counts) => ({ counts, written: "OK", parts: [] }),
  };
  let billed = NOTHING;
  const paidApart: ModelPorts["paidApart"] = (_line, spent) => {
    billed = spent;
  };
  try {
    const { result: _, ...spent } = await askCounted(request, { ...ports, paidApart });
    ports.paidApart(`${line} (control)`, spent, "control");
    return "answered";
  } catch (error) {
    if (classifyFailure(error) === undefined || ports.signal().aborted) throw error;
    ports.paidApart(`${line} (control)`, billed);
    return "failed";
  }
}
