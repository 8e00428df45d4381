/** Generates the reference of all HTTP routes from /openapi.json: fields, an example and errors. */
import {
  createHttpServer,
  type HttpServerOptions,
} from "../../packages/coordinator/src/api/http/server.ts";
import { createMetrics } from "../../packages/coordinator/src/api/metrics/metrics.ts";
import { HTTP_EXAMPLES } from "./http-examples.ts";
import { code, table } from "./markdown.ts";

interface Schema {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly enum?: readonly unknown[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly allOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly minimum?: number;
  readonly maximum?: number;
  /** What a text contains. */
  readonly contentSchema?: Schema;
}
interface Content {
  readonly content?: Readonly<Record<string, { readonly schema?: Schema }>>;
}
interface Operation {
  readonly tags: readonly string[];
  readonly summary: string;
  readonly description?: string;
  readonly "x-right"?: string;
  readonly "x-in-spaces"?: boolean;
  readonly "x-for-users"?: boolean;
  readonly parameters?: readonly {
    readonly in: string;
    readonly name: string;
    readonly schema: Schema;
    readonly description?: string;
  }[];
  readonly requestBody?: Content;
  readonly responses: Readonly<Record<string, Content & { readonly description: string }>>;
}
interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const FIRST_ERROR = 400;

export async function openApiOf(): Promise<OpenApi> {
  const metrics = createMetrics();
  const log = { level: "silent" } as Record<string, unknown>;
  for (const level of ["fatal", "error", "warn", "info", "debug", "trace", "silent"])
    log[level] = () => undefined;
  log["child"] = () => log;
  // The document depends only on the routes, so the server needs no working parts.
  const server = createHttpServer({
    guard: {},
    reads: {},
    metrics,
    log,
  } as unknown as HttpServerOptions);
  try {
    return (await server.inject("/openapi.json")).json();
  } finally {
    await server.close();
    metrics.close();
  }
}

export async function httpReference(): Promise<{
  readonly routes: string;
  readonly answers: string;
}> {
  const { paths, components } = await openApiOf();
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(
      ([method, operation]) => [`${method.toUpperCase()} ${path}`, operation] as const,
    ),
  );
  const common = codesOfAll(
    operations.filter(([name]) => name.includes(" /v1/")).map(([, operation]) => operation),
  );
  const head = `Any of these routes may answer ${common.map(([status, one]) => `${status} ${code(one)}`).join(", ")}.`;
  const routes = [
    head,
    ...operations.map(([name, operation]) =>
      sectionOf(name, operation, new Set(common.map(([, one]) => one))),
    ),
  ];
  const named = Object.entries(components.schemas).sort(([a], [b]) => (a < b ? -1 : 1));
  const answers = named.map(([name, schema]) =>
    [
      `### ${name}`,
      ...(schema.description === undefined ? [] : [schema.description, ""]),
      fieldsOf(schema),
    ].join("\n"),
  );
  return { routes: routes.join("\n\n"), answers: answers.join("\n\n") };
}

type Refusal = readonly [status: string, code: string];

function errorsOf({ responses }: Operation): readonly Refusal[] {
  return Object.entries(responses)
    .filter(([status]) => Number(status) >= FIRST_ERROR)
    .flatMap(([status, { description }]) =>
      description.split(" · ").map((one): Refusal => [status, one]),
    );
}

function codesOfAll(operations: readonly Operation[]): readonly Refusal[] {
  const [first, ...others] = operations.map(errorsOf);
  return (first ?? []).filter(([, one]) =>
    others.every((errors) => errors.some(([, other]) => other === one)),
  );
}

function sectionOf(name: string, operation: Operation, common: ReadonlySet<string>): string {
  const { summary, description, parameters = [], requestBody, responses } = operation;
  const body = schemaOf(requestBody);
  const asked = parameters.map((one): readonly string[] => [
    code(one.name),
    one.in,
    typeOf(one.schema),
    one.description ?? "",
  ]);
  const fields =
    body === undefined
      ? []
      : Object.entries(body.properties ?? {}).map((field) => rowOf(field, body.required, "body"));
  const example = HTTP_EXAMPLES[name];
  const fine = Object.entries(responses).filter(([status]) => Number(status) < FIRST_ERROR);
  const errors = errorsOf(operation).filter(([, one]) => !common.has(one));
  return [
    `### \`${name}\``,
    [summary, description, needsOf(operation)].filter((text) => text !== undefined).join(" "),
    ...(asked.length + fields.length === 0
      ? []
      : ["", table(["field", "in", "type", ""], [...asked, ...fields])]),
    ...(example === undefined ? [] : ["", "```sh", `curl -s ${example}`, "```"]),
    "",
    ...fine.map(([status, answer]) => `${status}: ${answerOf(answer)}`),
    ...(errors.length === 0
      ? []
      : ["", `Errors: ${errors.map(([status, one]) => `${status} ${code(one)}`).join(", ")}.`]),
  ].join("\n");
}

function needsOf({
  "x-right": right,
  "x-in-spaces": inSpaces,
  "x-for-users": forUsers,
}: Operation): string | undefined {
  const more =
    inSpaces !== true
      ? " and a key without a tenant"
      : forUsers === true
        ? `, or ${code("chat")} for one person`
        : "";
  return right === undefined ? undefined : `Needs the permission ${code(right)}${more}.`;
}

function schemaOf(content: Content | undefined): Schema | undefined {
  return Object.values(content?.content ?? {})[0]?.schema;
}

function answerOf(answer: Content & { readonly description: string }): string {
  const schema = schemaOf(answer);
  if (schema?.contentSchema !== undefined)
    return `${answer.description}\n\n${eventsOf(schema.contentSchema)}`;
  return schema === undefined || schema.type === "string"
    ? answer.description
    : `${typeOf(schema)}. ${answer.description}`;
}

/** The fields of each event of a stream. An optional one ends in `?`, as in TypeScript. */
function eventsOf({ anyOf = [] }: Schema): string {
  const fields = ({ properties = {}, required = [] }: Schema): string =>
    Object.keys(properties)
      .map((name) => code(required.includes(name) ? name : `${name}?`))
      .join(", ");
  return table(
    ["event", "fields of its `data`"],
    anyOf.map((event) => [event.description ?? "", fields(event)]),
  );
}

function fieldsOf(schema: Schema): string {
  const rows = propertiesOf(schema).map((field) => rowOf(field));
  return table(["field", "type", ""], rows);
}

/** The fields of a schema, including those of the schemas that it combines. */
function propertiesOf({
  properties = {},
  allOf = [],
  anyOf = [],
  oneOf = [],
}: Schema): readonly (readonly [string, Schema])[] {
  const all = [
    ...Object.entries(properties),
    ...[...allOf, ...anyOf, ...oneOf].flatMap(propertiesOf),
  ];
  return [...new Map(all)];
}

function rowOf(
  [name, schema]: readonly [string, Schema],
  required: readonly string[] = [],
  place?: string,
): readonly string[] {
  const isNeeded = place !== undefined && required.includes(name) ? "required. " : "";
  return [
    code(name),
    ...(place === undefined ? [] : [place]),
    typeOf(schema),
    `${isNeeded}${schema.description ?? ""}`.trim(),
  ];
}

function typeOf(schema: Schema): string {
  if (schema.$ref !== undefined) {
    const name = schema.$ref.slice(schema.$ref.lastIndexOf("/") + 1);
    return `[${name}](#${name.toLowerCase()})`;
  }
  if (schema.enum !== undefined)
    return schema.enum.map((value) => code(JSON.stringify(value))).join(", ");
  const several = schema.anyOf ?? schema.oneOf;
  if (several !== undefined) return [...new Set(several.map(typeOf))].join(" or ");
  if (schema.type === "array")
    return `list of ${schema.items === undefined ? "anything" : typeOf(schema.items)}`;
  if (schema.type === "object" && schema.properties !== undefined)
    return `{ ${Object.keys(schema.properties).join(", ")} }`;
  return [schema.type ?? "any JSON"].flat().join(" or ");
}
