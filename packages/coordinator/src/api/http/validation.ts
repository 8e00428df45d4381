/** Connects zod to fastify's two compilers. Requests are validated, answers only serialised. */
import type { FastifySchemaCompiler, FastifyServerOptions } from "fastify";
import type { FastifySerializerCompiler } from "fastify/types/schema.js";
import type { z } from "zod";
import { validateBounded } from "./body-bounds.ts";
import { badRequest, type Issue } from "./problems.ts";

const PARTS: Readonly<Record<string, string>> = { querystring: "query" };

/** Finds query parameters given more than once, because it is unclear which value counts. */
function givenTwice(query: Readonly<Record<string, unknown>>): readonly Issue[] {
  const names = Object.keys(query).filter((name) => Array.isArray(query[name]));
  return names.map((name) => ({
    path: [name],
    code: "custom",
    message: "is given more than once",
  }));
}

/** Throws an error that names every problem. */
export const validatorCompiler: FastifySchemaCompiler<z.ZodType> = ({ schema, httpPart }) => {
  const part = httpPart === undefined ? "request" : (PARTS[httpPart] ?? httpPart);
  return (data) => {
    const twice = part === "query" ? givenTwice(data) : [];
    if (twice.length > 0) return { error: badRequest(part, twice) };
    const result = validateBounded(schema, data);
    return result.success
      ? { value: result.data }
      : { error: badRequest(part, result.error.issues as readonly Issue[], schema) };
  };
};

/** Answers are not validated (see shapes/tasks.ts). */
export const serializerCompiler: FastifySerializerCompiler<z.ZodType> = () => (answer) =>
  JSON.stringify(answer);

function neverAsked(): never {
  throw new Error("not used: the server sets its own compilers");
}

/** Keeps fastify from loading its own, unused compilers: a hundred modules at each start. */
export const schemaController: NonNullable<FastifyServerOptions["schemaController"]> = {
  compilersFactory: { buildValidator: neverAsked, buildSerializer: neverAsked },
};
