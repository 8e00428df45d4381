/**
 * Generates requests from /openapi.json, for every route, with all kinds of bad paths, queries,
 * headers and bodies. Used in-process by fuzz tests, and against a running cluster by
 * test/integration.
 */
import fc from "fast-check";

type Schema = Readonly<Record<string, unknown>>;

interface Parameter {
  readonly name: string;
  readonly in: "path" | "query" | "header";
  readonly required?: boolean;
  readonly schema?: Schema;
}

export interface OpenApi {
  readonly paths: Readonly<
    Record<
      string,
      Readonly<
        Record<
          string,
          {
            readonly parameters?: readonly Parameter[];
            readonly requestBody?: unknown;
            readonly responses?: unknown;
          }
        >
      >
    >
  >;
  readonly components?: { readonly schemas?: Readonly<Record<string, Schema>> };
}

export interface Operation {
  readonly method: string;
  readonly path: string;
  readonly parameters: readonly Parameter[];
  readonly body: Schema | undefined;
  /** Whether a successful answer is an endless stream. */
  readonly streams: boolean;
}

export interface HostileRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
}

export function operationsOf(document: OpenApi): readonly Operation[] {
  return Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { parameters = [], requestBody, responses }]) => {
      const content = (requestBody as { content?: Record<string, { schema?: Schema }> } | undefined)
        ?.content;
      return {
        method: method.toUpperCase(),
        path,
        parameters,
        body: content?.["application/json"]?.schema,
        streams: JSON.stringify(responses).includes("text/event-stream"),
      };
    }),
  );
}

/** Generates values for a JSON schema, as far as zod writes it. For unknown parts, any JSON. */
export function fitting(schema: Schema, document: OpenApi, depth = 0): fc.Arbitrary<unknown> {
  if (depth > 6) return fc.constant(null);
  const of = (inner: unknown): fc.Arbitrary<unknown> =>
    fitting((inner ?? {}) as Schema, document, depth + 1);
  const {
    $ref,
    anyOf,
    oneOf,
    allOf,
    const: constant,
    enum: words,
    type,
  } = schema as Record<string, unknown>;
  if (typeof $ref === "string")
    return of(document.components?.schemas?.[$ref.split("/").at(-1) ?? ""]);
  const several = (anyOf ?? oneOf ?? allOf) as readonly Schema[] | undefined;
  if (several !== undefined) return fc.oneof(...several.map(of));
  if (constant !== undefined) return fc.constant(constant);
  if (Array.isArray(words)) return fc.constantFrom(...(words as unknown[]));
  if (type === "object") {
    const properties = (schema["properties"] ?? {}) as Record<string, Schema>;
    const known = Object.fromEntries(
      Object.entries(properties).map(([name, inner]) => [name, of(inner)]),
    );
    if (Object.keys(known).length > 0)
      return fc.record(known, { requiredKeys: (schema["required"] ?? []) as string[] });
    return fc.dictionary(fc.constantFrom("a", "skill", "b-c"), of(schema["additionalProperties"]), {
      maxKeys: 3,
    });
  }
  if (type === "array") return fc.array(of(schema["items"]), { maxLength: 3 });
  if (type === "integer")
    return fc.integer({
      min: Number(schema["minimum"] ?? 0),
      max: Math.min(Number(schema["maximum"] ?? 100), 100),
    });
  if (type === "number") return fc.double({ min: 0, max: 1, noNaN: true });
  if (type === "boolean") return fc.boolean();
  const { examples } = schema;
  if (Array.isArray(examples)) return fc.constantFrom(...(examples as unknown[]));
  return type === "string"
    ? fc.constantFrom("x", "a b", "naïve", "0s", "true")
    : fc.jsonValue({ maxDepth: 2 });
}

/** Replacements for a single value, as JSON text. */
const BAD_VALUES: readonly string[] = [
  ...[
    "null",
    "true",
    "-1",
    "0",
    "1.5",
    "1e308",
    "1e999",
    "-1e999",
    "9007199254740993",
    '""',
    '" "',
    '"\\u0000"',
    '"\\ud800"',
    "[]",
    "{}",
  ],
  ...[
    '{"__proto__":{"a":1}}',
    '{"constructor":{"prototype":{"a":1}}}',
    '{"toString":1}',
    `"${"é".repeat(40_000)}"`,
    `[${"1,".repeat(5_000)}1]`,
  ],
  ...[
    `${"[".repeat(2_000)}1${"]".repeat(2_000)}`,
    `${'{"a":'.repeat(500)}1${"}".repeat(500)}`,
    '{"a":1,"a":2}',
    "1".repeat(400),
  ],
];
/** Replacements for a whole body. */
const BAD_BODIES: readonly Buffer[] = [
  ...[
    "",
    "{",
    "nul",
    "'x'",
    '{"input":"x"}}',
    "\u0000",
    "[[[",
    "NaN",
    "Infinity",
    '{"input":undefined}',
    "<x/>",
  ].map((text) => Buffer.from(text)),
  Buffer.concat([
    Buffer.from('{"input":"'),
    Buffer.from([0xff, 0xfe, 0xc3, 0x28]),
    Buffer.from('"}'),
  ]),
  Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3]),
  Buffer.concat([Buffer.from([0xef, 0xbb, 0xbf]), Buffer.from('{"input":"x"}')]),
  Buffer.from('{"input":"x"}', "utf16le"),
  Buffer.from("[".repeat(100_000)),
  Buffer.from(`{"input":"${"x".repeat(1_500_000)}"}`),
];
const BAD_SEGMENTS: readonly string[] = [
  ...[
    "%00",
    "%ff",
    "%",
    "%zz",
    "..",
    ".",
    "%2e%2e",
    "..%2f..%2fetc%2fpasswd",
    "%e2%80%ae",
    "__proto__",
    "constructor",
    "*",
    ">",
    "a%20b",
    "-",
  ],
  ...[
    "%F0%9F%92%A9",
    "x".repeat(300),
    "x".repeat(4_000),
    "",
    "0",
    "-1",
    "1e9",
    "{id}",
    "a;b",
    "a,b",
    "%0d%0aset-cookie:%20x",
  ],
];
const BAD_QUERIES: readonly string[] = [
  ...[
    "",
    "wait=",
    "wait=-1s",
    "wait=NaN",
    "wait=1e9h",
    "wait=1s&wait=1s",
    "wait[]=1s",
    "wait[$gt]=1",
    "verify=maybe",
    "verify",
    "%=%",
    "__proto__=1",
  ],
  ...[
    "a=1&".repeat(2_000),
    `limit=${"9".repeat(400)}`,
    "limit=-1",
    "after=%00",
    "cursor=%ff%fe",
    "=",
    "&&&",
    "?",
  ],
];
const BAD_HEADERS: readonly Readonly<Record<string, string>>[] = [
  ...[
    {},
    { "content-type": "text/plain" },
    { "content-type": "application/x-www-form-urlencoded" },
    { "content-type": "application/json; charset=latin1" },
  ],
  ...[
    { "content-type": "multipart/form-data; boundary=x" },
    { "content-encoding": "gzip" },
    { "last-event-id": "-1" },
    { "last-event-id": "9".repeat(300) },
  ],
  ...[
    { accept: "x".repeat(2_000) },
    { authorization: "Basic x" },
    { "x-forwarded-host": "evil" },
    { "accept-encoding": "*;q=0" },
    { "idempotency-key": "x" },
  ],
];

/** Replaces or adds one value in a JSON text. `pick` selects the place. */
function spoil(value: unknown, bad: string, pick: number): string {
  const text = JSON.stringify(value) ?? "null";
  const places = [
    ...text.matchAll(
      /(?<=[:[,])(?:"(?:[^"\\]|\\.)*"|-?\d[\d.e+-]*|true|false|null|\{\}|\[\])(?=[,}\]])/g,
    ),
  ];
  const place = places[pick % Math.max(1, places.length)];
  if (place === undefined)
    return text.startsWith("{")
      ? `{"surplus":${bad}${text === "{}" ? "" : ","}${text.slice(1)}`
      : bad;
  return `${text.slice(0, place.index)}${bad}${text.slice(place.index + place[0].length)}`;
}

/**
 * Generates one request for an operation. About a third of its parts are valid. `known` is used for
 * path parameters that should exist.
 */
export function hostileRequest(
  operation: Operation,
  document: OpenApi,
  known: string,
): fc.Arbitrary<HostileRequest> {
  const good =
    operation.body === undefined ? fc.constant(undefined) : fitting(operation.body, document);
  const body: fc.Arbitrary<Buffer | undefined> = fc.oneof(
    {
      weight: 3,
      arbitrary: good.map((value) =>
        value === undefined ? undefined : Buffer.from(JSON.stringify(value)),
      ),
    },
    {
      weight: operation.body === undefined ? 1 : 6,
      arbitrary: fc
        .tuple(good, fc.constantFrom(...BAD_VALUES), fc.nat(30))
        .map(([value, bad, pick]) => Buffer.from(spoil(value, bad, pick))),
    },
    { weight: 2, arbitrary: fc.constantFrom(...BAD_BODIES) },
  );
  const segment = fc.oneof(
    { weight: 2, arbitrary: fc.constant(known) },
    { weight: 3, arbitrary: fc.constantFrom(...BAD_SEGMENTS) },
  );
  const holes = operation.path.match(/\{\w+\}/g) ?? [];
  return fc
    .record({
      segments: fc.tuple(...holes.map(() => segment)),
      query: fc.oneof(
        { weight: 2, arbitrary: fc.constant("") },
        { weight: 1, arbitrary: fc.constantFrom(...BAD_QUERIES) },
      ),
      headers: fc.oneof(
        { weight: 3, arbitrary: fc.constant({}) },
        { weight: 1, arbitrary: fc.constantFrom(...BAD_HEADERS) },
      ),
      body,
    })
    .map(({ segments, query, headers, body: payload }) => {
      let next = 0;
      const path = operation.path.replaceAll(/\{\w+\}/g, () => segments[next++] ?? "");
      const reads = operation.method === "GET" || operation.method === "HEAD";
      return {
        method: operation.method,
        url: query === "" ? path : `${path}?${query}`,
        headers: {
          ...(reads || payload === undefined ? {} : { "content-type": "application/json" }),
          ...headers,
        },
        body: reads ? undefined : payload,
      };
    });
}
