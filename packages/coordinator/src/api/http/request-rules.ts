/**
 * Describes in JSON Schema the rules that functions check at run time. /openapi.json contains them,
 * so that generated clients and forms can follow them. request-rules.test.ts compares both.
 *
 * A rule here may allow more than its function, never less. Otherwise a generated client could not
 * send a valid request.
 */
import { aggregateNames, limits } from "@triad/protocol";

/** JSON Schema keywords of one field. `z.meta` puts them into the document. */
export type Rule = Readonly<Record<string, unknown>>;

/** The pattern of an id: a plain name or one with `@`, followed by its tenant if it has one. */
function idRule(plain: string): Rule {
  const space = `@[A-Za-z0-9][A-Za-z0-9_\\-]{0,${limits.SPACE_LENGTH_MAX - 1}}`;
  const address = "[A-Za-z0-9][A-Za-z0-9._:~+\\-]*(?:@[A-Za-z0-9][A-Za-z0-9._:~\\-]*)+";
  const name = `(?:${plain}|${address})`;
  const short = `.{1,${limits.ID_LENGTH_MAX}}`;
  return {
    pattern: `^(?:(?=${short}${space}$)${name}${space}|(?!.*${space}$)(?=${short}$)${name})$`,
  };
}

/** The rule of `isId`. */
export const ID_RULE: Rule = idRule(`[A-Za-z0-9][A-Za-z0-9._:~\\-]{0,${limits.ID_LENGTH_MAX - 1}}`);
export const SCHEDULE_ID_RULE: Rule = idRule(
  `[A-Za-z0-9][A-Za-z0-9_\\-]{0,${limits.SCHEDULE_ID_LENGTH_MAX - 1}}`,
);
/** isToken with its own maximum length. */
export const tokenRule = (lengthMax: number): Rule => ({
  pattern: `^[A-Za-z0-9][A-Za-z0-9_\\-]{0,${lengthMax - 1}}$`,
});
/** The rule of `isFactName`. */
export const nameRule = (lengthMax: number): Rule => ({
  pattern: `^(?!(?:__proto__|constructor|prototype)$)[\\s\\S]{1,${lengthMax}}$`,
});

export const REQUIREMENTS_RULE: Rule = {
  maxProperties: limits.SKILLS_MAX,
  // Not all weights are 0.
  not: { minProperties: 1, additionalProperties: { maximum: 0 } },
};
export const FACTS_RULE: Rule = { maxProperties: limits.FACT_NAMES_MAX };

/** See the protocol's aggregations.ts. */
const VOTES: Rule = { properties: { aggregate: { enum: aggregateNames("vote") } } };
export const ENSEMBLE_RULE: Rule = {
  if: { properties: { aggregate: { enum: aggregateNames("join") } }, required: ["aggregate"] },
  // biome-ignore lint/suspicious/noThenProperty: a word of JSON Schema.
  then: { required: ["by"] },
  else: { not: { required: ["by"] } },
  dependentSchemas: { moreThan: VOTES, awaitAll: VOTES },
};

/** `to` names one agent, but an ensemble has several. */
export const ONE_AGENT_RULE: Rule = {
  not: {
    properties: { strategy: { properties: { kind: { const: "ensemble" } } } },
    required: ["to", "strategy"],
  },
};
/** A task with `startAt` can only queue. */
export const SUBMIT_RULE: Rule = {
  ...ONE_AGENT_RULE,
  dependentSchemas: {
    startAt: { properties: { whenBusy: { const: "queue" } } },
    fromStep: {
      properties: { conversation: { not: {} }, observations: { not: {} }, startAt: { not: {} } },
    },
  },
};
/** findCronProblem: five fields, or a name. */
export const CRON_RULE: Rule = { pattern: "^\\s*(?:@[A-Za-z]+|\\S+(?:\\s+\\S+){4})\\s*$" };

export const atLeastOne = (...fields: readonly string[]): Rule => ({
  anyOf: fields.map((field) => ({ required: [field] })),
});
export const exactlyOne = (...fields: readonly string[]): Rule => ({
  oneOf: fields.map((field) => ({ required: [field] })),
});
