/**
 * Writes /openapi.json: OpenAPI 3.1, generated from the same schemas that check the requests. Each
 * schema carries its component's name (`meta({ id })`) and its descriptions in zod's registry.
 */
import swagger, { type SwaggerTransformObject } from "@fastify/swagger";
import Fastify, { type RouteOptions } from "fastify";
import {
  createJsonSchemaTransform,
  createJsonSchemaTransformObject,
} from "fastify-type-provider-zod";
import { z } from "zod";
import { needsOf } from "./access-check.ts";
import { API_VERSION } from "./api-version.ts";
import { schemaController, serializerCompiler, validatorCompiler } from "./validation.ts";

/**
 * Answers may gain fields in later versions, so their schemas must not forbid additional
 * properties, as zod does by default. Requests forbid them explicitly (strictObject), and that
 * stays.
 */
const zodToJsonConfig: NonNullable<
  Parameters<typeof createJsonSchemaTransform>[0]["zodToJsonConfig"]
> = {
  override: ({ zodSchema, jsonSchema }) => {
    if (zodSchema instanceof z.ZodObject && zodSchema.def.catchall === undefined)
      delete jsonSchema.additionalProperties;
  },
};

const COMPONENT = "#/components/schemas/";

function findReferencedComponents(value: unknown): ReadonlySet<string> {
  const names = new Set<string>();
  JSON.stringify(value, (key, item: unknown) => {
    if (key === "$ref" && typeof item === "string") names.add(item.slice(COMPONENT.length));
    return item;
  });
  return names;
}

interface OpenApiDocument {
  readonly paths?: object;
  readonly components?: { readonly schemas?: Readonly<Record<string, unknown>> };
}

/**
 * Every schema with an id appears as two components, one for input and one for output. Removes
 * those that no route uses.
 */
const transformObject: SwaggerTransformObject = (source) => {
  // The plugin's type also covers Swagger 2, which has no components. This document is OpenAPI.
  const document = createJsonSchemaTransformObject({
    schemaRegistry: z.globalRegistry,
    zodToJsonConfig,
  })(source) as OpenApiDocument;
  const all = document.components?.schemas ?? {};
  const used = new Set(findReferencedComponents(document.paths));
  // A set may grow while it is iterated. Added names are visited too.
  for (const name of used) for (const inner of findReferencedComponents(all[name])) used.add(inner);
  const schemas = Object.fromEntries(Object.entries(all).filter(([name]) => used.has(name)));
  return {
    ...document,
    components: { ...document.components, schemas },
  } as ReturnType<SwaggerTransformObject>;
};

const transform = createJsonSchemaTransform({ schemaRegistry: z.globalRegistry, zodToJsonConfig });

export async function describeRoutes(
  routes: readonly RouteOptions[],
  options: { readonly secured: boolean },
): Promise<object> {
  // The plugin sees only routes that are registered after it. So it gets a server of its own, which
  // never listens.
  const server = Fastify({ schemaController, exposeHeadRoutes: false });
  server.setValidatorCompiler(validatorCompiler);
  server.setSerializerCompiler(serializerCompiler);
  await server.register(swagger, {
    openapi: {
      openapi: "3.1.0",
      info: {
        title: "Triad",
        version: API_VERSION,
        description:
          "Durable teams of agents: tasks, conversations, agents and the cluster. Every coordinator answers all requests.",
      },
      tags: [
        { name: "tasks" },
        { name: "files" },
        { name: "users" },
        { name: "schedules" },
        { name: "signals" },
        { name: "conversations" },
        { name: "actors" },
        { name: "agents" },
        { name: "cluster" },
        { name: "access" },
        { name: "operations" },
        { name: "openai" },
        { name: "ai-sdk" },
        { name: "mcp" },
        { name: "a2a" },
      ],
      components: { securitySchemes: { bearer: { type: "http", scheme: "bearer" } } },
      security: options.secured ? [{ bearer: [] }] : [],
    },
    transform: (route) => {
      const { schema, url } = transform(route);
      const needs = needsOf(route.route);
      if (needs === undefined) return { url, schema: { ...schema, security: [] } };
      const { inSpaces, right, forUsers } = needs;
      // The document's own `security` says whether the cluster has a token at all.
      const access = options.secured ? { security: [{ bearer: [right] }] } : {};
      return {
        url,
        schema: {
          ...schema,
          ...access,
          "x-right": right,
          "x-in-spaces": inSpaces,
          "x-for-users": forUsers,
        },
      };
    },
    transformObject,
  });
  for (const { method, url, handler, schema = {}, config = {} } of routes)
    server.route({ method, url, handler, schema, config });
  await server.ready();
  return server.swagger();
}
