/** Reads the HTTP API of a checkout's coordinator from /openapi.json, without descriptions. */
import { type Any, load } from "./load.ts";

/** A JSON schema; references refer to {@link Http.schemas}. */
export type Schema = Readonly<Record<string, Any>>;

export interface Parameter {
  readonly required: boolean;
  readonly schema: Schema;
}

export interface Operation {
  /** By place and name: `query wait`. */
  readonly parameters: Readonly<Record<string, Parameter>>;
  readonly request?: Parameter;
  /** By status and media type. */
  readonly answers: Readonly<Record<string, Schema>>;
  /** Statuses with their codes: `404 TRIAD_TASK_NOT_FOUND`. */
  readonly errors: readonly string[];
}

export interface Http {
  /** By method and path: `GET /v1/tasks/{id}`. */
  readonly operations: Readonly<Record<string, Operation>>;
  readonly schemas: Readonly<Record<string, Schema>>;
}

const PROSE: ReadonlySet<string> = new Set([
  "description",
  "summary",
  "title",
  "examples",
  "default",
]);
const FIRST_ERROR = 400;

export async function readHttp(checkout: string): Promise<Http> {
  const document = await openApiOf(checkout);
  const operations = Object.entries<Any>(document.paths).flatMap(([path, methods]) =>
    Object.entries<Any>(methods).map(
      ([method, operation]) => [`${method.toUpperCase()} ${path}`, operationOf(operation)] as const,
    ),
  );
  return {
    operations: Object.fromEntries(operations),
    schemas: withoutProse(document.components.schemas, true),
  };
}

async function openApiOf(checkout: string): Promise<Any> {
  const { createHttpServer } = await load(
    checkout,
    "packages/coordinator/src/api/http/server.ts",
    "packages/coordinator/src/adapters/http/server.ts",
  );
  const { createMetrics } = await load(
    checkout,
    "packages/coordinator/src/api/metrics/metrics.ts",
    "packages/coordinator/src/adapters/metrics/metrics.ts",
  );
  const metrics = createMetrics();
  // The document depends only on the routes, so the server needs no working parts.
  const server = createHttpServer({ api: {}, observer: {}, guard: {}, metrics, log: silentLog() });
  try {
    return (await server.inject("/openapi.json")).json();
  } finally {
    await server.close();
    metrics.close();
  }
}

function silentLog(): Any {
  const log: Any = { level: "silent", child: () => log };
  for (const level of ["fatal", "error", "warn", "info", "debug", "trace", "silent"])
    log[level] = () => undefined;
  return log;
}

function operationOf({ parameters = [], requestBody, responses }: Any): Operation {
  const isError = (status: string): boolean => Number(status) >= FIRST_ERROR;
  const answers = Object.entries<Any>(responses).filter(([status]) => !isError(status));
  const errors = Object.entries<Any>(responses).filter(([status]) => isError(status));
  const body = Object.values<Any>(requestBody?.content ?? {})[0];
  return {
    parameters: Object.fromEntries(
      parameters.map((one: Any) => [
        `${one.in} ${one.name}`,
        { required: one.required === true, schema: withoutProse(one.schema) },
      ]),
    ),
    ...(body === undefined
      ? {}
      : {
          request: { required: requestBody.required === true, schema: withoutProse(body.schema) },
        }),
    answers: Object.fromEntries(
      answers.flatMap(([status, { content = { "no body": {} } }]) =>
        Object.entries<Any>(content).map(([type, { schema = {} }]) => [
          `${status} ${type}`,
          withoutProse(schema),
        ]),
      ),
    ),
    errors: errors.flatMap(([status, { description }]) =>
      description.split(" · ").map((code: string) => `${status} ${code}`),
    ),
  };
}

/**
 * @param areNames whether the keys are names of fields or schemas. Such a name may equal one of the
 *   removed keywords
 */
function withoutProse(value: Any, areNames = false): Any {
  if (Array.isArray(value)) return value.map((item) => withoutProse(item));
  if (typeof value !== "object" || value === null) return value;
  const kept = Object.entries(value).filter(([key]) => areNames || !PROSE.has(key));
  return Object.fromEntries(
    kept.map(([key, item]) => [key, withoutProse(item, !areNames && key === "properties")]),
  );
}
