/**
 * Lists everything that a release offered and a later version does not. Additions are not
 * differences.
 */
import type { Metric } from "../read/metrics.ts";
import type { ErrorKind, Surface } from "../read/surface.ts";
import { compareCommands } from "./commands.ts";
import { compareHttp } from "./http.ts";
import { compareNamed, lost } from "./records.ts";

export function compareSurfaces(was: Surface, is: Surface): readonly string[] {
  return [
    ...compareCommands(was.commands, is.commands),
    ...compareHttp(was.http, is.http),
    ...compareNamed(
      was.metrics,
      is.metrics,
      (name) => `${name}: the metric is gone`,
      compareMetric,
    ),
    ...compareNamed(
      was.errors,
      is.errors,
      (code) => `${code}: the error code is gone`,
      compareError,
    ),
  ];
}

function compareMetric(name: string, was: Metric, is: Metric): readonly string[] {
  return [
    ...(was.type === is.type ? [] : [`${name}: it was a ${was.type}, and is a ${is.type}`]),
    ...lost(was.labels, is.labels).map((label) => `${name}: the label ${label} is gone`),
  ];
}

function compareError(code: string, was: ErrorKind, is: ErrorKind): readonly string[] {
  return [
    ...(was.status === is.status
      ? []
      : [`${code}: its status was ${was.status}, and is ${is.status}`]),
    ...(was.retryable === is.retryable
      ? []
      : [`${code}: it was ${was.retryable ? "" : "not "}retryable`]),
  ];
}
