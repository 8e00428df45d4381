/**
 * Decides which traces are sent, by OTEL_TRACES_SAMPLER and OTEL_TRACES_SAMPLER_ARG. A trace is
 * sent whole or not at all, also if called tasks belong to it, because only its id decides. So the
 * `parentbased_` samplers behave like the plain ones.
 */
import type { Sampler } from "@opentelemetry/sdk-trace";
import { api, sdk } from "./opentelemetry.ts";

const { ROOT_CONTEXT, SpanKind } = api;
const { AlwaysOffSampler, AlwaysOnSampler, SamplingDecision, TraceIdRatioBasedSampler } = sdk;

export type IsSampled = (traceId: string) => boolean;

/** @param warn gets a value that is not known. As OpenTelemetry demands, it is then ignored. */
export function samplerOf(
  env: Readonly<Record<string, string | undefined>>,
  warn: (message: string) => void,
): IsSampled {
  const sampler = chosen(env, warn);
  return (traceId) =>
    sampler.shouldSample(ROOT_CONTEXT, traceId, "", SpanKind.SERVER, {}, []).decision !==
    SamplingDecision.NOT_RECORD;
}

function chosen(
  env: Readonly<Record<string, string | undefined>>,
  warn: (message: string) => void,
): Sampler {
  const name = env["OTEL_TRACES_SAMPLER"] || "parentbased_always_on";
  const share = env["OTEL_TRACES_SAMPLER_ARG"] || "1";
  switch (name.replace(/^parentbased_/, "")) {
    case "always_on":
      return new AlwaysOnSampler();
    case "always_off":
      return new AlwaysOffSampler();
    case "traceidratio":
      if (Number(share) >= 0 && Number(share) <= 1)
        return new TraceIdRatioBasedSampler(Number(share));
      warn(
        `OTEL_TRACES_SAMPLER_ARG must be a number from 0 to 1, not "${share}"; all traces are sent`,
      );
      return new AlwaysOnSampler();
    default:
      warn(`OTEL_TRACES_SAMPLER can't be "${name}"; all traces are sent`);
      return new AlwaysOnSampler();
  }
}
