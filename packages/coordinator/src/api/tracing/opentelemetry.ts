/** The optional packages of OpenTelemetry. Importing this file throws if they are missing. */
import { TRACE_PACKAGES } from "@triad/protocol/internal";
import { requireOptional } from "../../optional-packages.ts";

const load = requireOptional("OTEL_EXPORTER_OTLP_ENDPOINT", TRACE_PACKAGES);

export const api: typeof import("@opentelemetry/api") = load("@opentelemetry/api");
export const otlp: typeof import("@opentelemetry/exporter-trace-otlp-proto") = load(
  "@opentelemetry/exporter-trace-otlp-proto",
);
export const resources: typeof import("@opentelemetry/resources") = load(
  "@opentelemetry/resources",
);
export const sdk: typeof import("@opentelemetry/sdk-trace") = load("@opentelemetry/sdk-trace");
