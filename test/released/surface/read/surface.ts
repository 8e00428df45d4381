/** Reads everything that a checkout offers to programs, except its types. */
import { type Command, readCommands } from "./command-line.ts";
import { type Http, readHttp } from "./http.ts";
import { load } from "./load.ts";
import { type Metric, readMetrics } from "./metrics.ts";

export interface ErrorKind {
  readonly status: number;
  readonly retryable: boolean;
}

export interface Surface {
  readonly commands: Readonly<Record<string, Command>>;
  readonly http: Http;
  readonly metrics: Readonly<Record<string, Metric>>;
  readonly errors: Readonly<Record<string, ErrorKind>>;
}

export async function readSurface(checkout: string): Promise<Surface> {
  const { ERRORS } = await load(checkout, "packages/protocol/src/errors.ts");
  const errors = Object.entries<ErrorKind>(ERRORS).map(([code, { status, retryable }]) => [
    code,
    { status, retryable },
  ]);
  return {
    commands: await readCommands(checkout),
    http: await readHttp(checkout),
    metrics: await readMetrics(checkout),
    errors: Object.fromEntries(errors),
  };
}
