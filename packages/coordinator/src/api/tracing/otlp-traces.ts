/**
 * Sends traces to the collector named by OTEL_EXPORTER_OTLP_ENDPOINT, using OpenTelemetry's own
 * exporter, which also reads the other variables that begin with OTEL_EXPORTER_OTLP. Loaded only if
 * there is a collector.
 */

import type { HrTime } from "@opentelemetry/api";
import type { BatchSpanProcessor, ReadableSpan, SpanExporter } from "@opentelemetry/sdk-trace";
import { withoutLogins } from "@triad/protocol";
import { plural } from "@triad/protocol/words";
import { api, otlp, resources, sdk } from "./opentelemetry.ts";
import { type IsSampled, samplerOf } from "./trace-sampler.ts";
import type { TraceSpan } from "./trace-span.ts";

const { DiagLogLevel, diag, SpanKind, SpanStatusCode, TraceFlags } = api;
const { defaultResource, detectResources, envDetector, resourceFromAttributes } = resources;

const KINDS = {
  internal: SpanKind.INTERNAL,
  client: SpanKind.CLIENT,
  server: SpanKind.SERVER,
} as const;
/** Spans in the queue. One task may have thousands, and none should be dropped. */
const QUEUE_MAX = 65_536;

/** Keeps a batch of spans with messages within the request size that collectors accept. */
const BATCH_MAX = 128;

const PROTOCOL = "http/protobuf";

export class OtlpTraces {
  private readonly processor: BatchSpanProcessor;
  private readonly isSampled: IsSampled;
  private readonly resource = defaultResource()
    .merge(resourceFromAttributes({ "service.name": "triad" }))
    .merge(detectResources({ detectors: [envDetector] }));

  constructor(
    env: Readonly<Record<string, string | undefined>>,
    report: (message: string) => void,
  ) {
    // The exporter's warnings quote URLs, which may contain credentials.
    const warn = (message: string): void => report(withoutLogins(message));
    // Its warnings are about settings that it can't read. Its errors are reported below.
    const ignore = (): void => undefined;
    const logger = { error: ignore, warn, info: ignore, debug: ignore, verbose: ignore };
    diag.setLogger(logger, { logLevel: DiagLogLevel.WARN, suppressOverrideMessage: true });
    const protocol =
      env["OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"] || env["OTEL_EXPORTER_OTLP_PROTOCOL"] || PROTOCOL;
    if (protocol !== PROTOCOL)
      warn(`OTEL_EXPORTER_OTLP_PROTOCOL can't be "${protocol}"; traces are sent with ${PROTOCOL}`);
    this.isSampled = samplerOf(env, warn);
    this.processor = new sdk.BatchSpanProcessor({
      exporter: withFailureWarning(new otlp.OTLPTraceExporter(), warn),
      maxQueueSize: QUEUE_MAX,
      maxExportBatchSize: BATCH_MAX,
      scheduledDelayMillis: 1_000,
    });
  }

  send(spans: readonly TraceSpan[]): void {
    for (const span of spans)
      if (this.isSampled(span.traceId)) this.processor.onEnd(this.toReadableSpan(span));
  }

  /**
   * Sends the remaining spans. A failure has been reported, and must not disturb the end of the
   * coordinator.
   */
  close(): Promise<void> {
    return this.processor.shutdown().catch(() => undefined);
  }

  private toReadableSpan({
    traceId,
    spanId,
    parentId,
    name,
    kind,
    startMs,
    endMs,
    attributes,
    error,
    link,
  }: TraceSpan): ReadableSpan {
    const contextOf = (id: string) => ({ traceId, spanId: id, traceFlags: TraceFlags.SAMPLED });
    const last = Math.max(startMs, endMs);
    return {
      name,
      kind: KINDS[kind],
      spanContext: () => contextOf(spanId),
      ...(parentId === undefined ? {} : { parentSpanContext: contextOf(parentId) }),
      startTime: toHrTime(startMs),
      endTime: toHrTime(last),
      duration: toHrTime(last - startMs),
      status:
        error === undefined
          ? { code: SpanStatusCode.UNSET }
          : { code: SpanStatusCode.ERROR, message: error },
      attributes: { ...attributes },
      links: link === undefined ? [] : [{ context: { ...link, isRemote: true } }],
      events: [],
      ended: true,
      resource: this.resource,
      instrumentationScope: { name: "triad" },
      droppedAttributesCount: 0,
      droppedEventsCount: 0,
      droppedLinksCount: 0,
    };
  }
}

/**
 * Reports the first of several failures in a row. OpenTelemetry itself would drop the spans
 * silently.
 */
function withFailureWarning(exporter: SpanExporter, warn: (message: string) => void): SpanExporter {
  let isDown = false;
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        if (result.error !== undefined && !isDown) {
          warn(
            `traces can't be sent, and ${plural(spans.length, "span is", "spans are")} lost: ${result.error.message}; check OTEL_EXPORTER_OTLP_ENDPOINT`,
          );
        }
        isDown = result.error !== undefined;
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
}

const toHrTime = (ms: number): HrTime => [Math.floor(ms / 1_000), Math.round((ms % 1_000) * 1e6)];
