/** Lists what changed for programs that use a release's HTTP API. One line each. */
import type { Http, Operation, Parameter } from "../read/http.ts";
import { compareNamed, lost } from "./records.ts";
import { compareSchemas, type Sides } from "./schemas.ts";

/** The answer of routes that are not implemented yet. A later version may implement them. */
const NOT_BUILT = "501 TRIAD_NOT_AVAILABLE";

export function compareHttp(was: Http, is: Http): readonly string[] {
  const schemas = { was: was.schemas, is: is.schemas };
  return compareNamed(
    was.operations,
    is.operations,
    (name) => `${name}: the route is gone`,
    (name, one, other) =>
      compareOperation(one, other, schemas).map((problem) => `${name}: ${problem}`),
  );
}

function compareOperation(
  was: Operation,
  is: Operation,
  schemas: Pick<Sides, "was" | "is">,
): readonly string[] {
  const answered = { ...schemas, whole: "the answer", direction: "answered" } as const;
  const compareParameter = (name: string, one: Parameter, other: Parameter): readonly string[] =>
    compareSchemas(one.schema, other.schema, {
      ...schemas,
      whole: `the parameter ${name}`,
      direction: "sent",
    });
  const needed = Object.entries(is.parameters).filter(
    ([name, { required }]) => required && was.parameters[name]?.required !== true,
  );
  return [
    ...compareNamed(
      was.parameters,
      is.parameters,
      (name) => `the parameter ${name} is gone`,
      compareParameter,
    ),
    ...needed.map(([name]) => `the parameter ${name} is required`),
    ...compareRequests(was.request, is.request, {
      ...schemas,
      whole: "the request",
      direction: "sent",
    }),
    ...compareNamed(
      was.answers,
      is.answers,
      (name) => `the answer ${name} is gone`,
      (_, one, other) => compareSchemas(one, other, answered),
    ),
    ...lost(was.errors, is.errors)
      .filter((error) => error !== NOT_BUILT)
      .map((error) => `the error ${error} is gone`),
  ];
}

function compareRequests(
  was: Parameter | undefined,
  is: Parameter | undefined,
  sides: Sides,
): readonly string[] {
  if (was === undefined) return is?.required === true ? ["a body is required"] : [];
  if (is === undefined) return ["it takes no body"];
  const required = is.required && !was.required ? ["a body is required"] : [];
  return [...required, ...compareSchemas(was.schema, is.schema, sides)];
}
