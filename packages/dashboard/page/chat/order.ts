/**
 * What the reader chooses for a message besides its text, as it is typed and as it is sent. Pure.
 */
import {
  type FactsDelta,
  type Json,
  limits,
  type Observation,
  type Requirements,
  roundLine,
  roundWords,
  type TranscriptEvent,
} from "@triad/protocol/words";
import { typedValue } from "../form-fields.ts";

export interface Order {
  readonly to: string;
  readonly user: string;
  readonly files: readonly File[];
  /** `hotels, trains=0.5` */
  readonly skills: string;
  /** A line for each fact: `nights = 2` */
  readonly facts: string;
  readonly observations: readonly Observation[];
}

export const NO_ORDER: Order = {
  to: "",
  user: "",
  files: [],
  skills: "",
  facts: "",
  observations: [],
};
/** All earlier messages together must fit one request. */
const OBSERVATION_LENGTH = 2_000;

interface OrderFields {
  readonly to?: string;
  readonly user?: string;
  readonly requires?: Requirements;
  readonly facts?: FactsDelta;
  readonly observations?: readonly Observation[];
}

function pairsOf(
  text: string,
  separator: string,
): readonly (readonly [name: string, value: string | undefined])[] {
  const items = text.split(separator).filter((item) => item.trim() !== "");
  return items.map((item) => {
    const [name = "", ...value] = item.split("=");
    return [name.trim(), value.length === 0 ? undefined : value.join("=").trim()];
  });
}

export function readOrder({ to, user, skills, facts, observations }: Order): {
  readonly fields: OrderFields;
  readonly problem?: string;
} {
  const weights = pairsOf(skills, ",").map(
    ([name, weight = "1"]) => [name, Number(weight)] as const,
  );
  const values = pairsOf(facts, "\n");
  const [skill] = weights.find(([, weight]) => !Number.isFinite(weight)) ?? [];
  if (skill !== undefined)
    return { fields: {}, problem: `The weight of the skill “${skill}” must be a number.` };
  const [fact] = values.find(([, value]) => value === undefined) ?? [];
  if (fact !== undefined)
    return { fields: {}, problem: `The fact “${fact}” has no value. Write: name = value` };
  const fields = {
    ...(to.trim() === "" ? {} : { to: to.trim() }),
    ...(user.trim() === "" ? {} : { user: user.trim() }),
    ...(weights.length === 0 ? {} : { requires: Object.fromEntries(weights) }),
    ...(values.length === 0
      ? {}
      : {
          facts: Object.fromEntries(values.map(([name, value = ""]) => [name, typedValue(value)])),
        }),
    ...(observations.length === 0 ? {} : { observations }),
  };
  return { fields };
}

/**
 * The facts and the last messages that a step found, so that a new conversation can begin with
 * them.
 */
export function orderBefore(
  events: readonly TranscriptEvent[],
  task: string,
  step: number,
  agent: string,
): Order {
  const last = events.findLastIndex(
    (one) => one.task === task && one.type !== "ended" && one.step < step,
  );
  const before = events.slice(0, last < 0 ? undefined : last + 1);
  const facts = new Map<string, Json>(before.flatMap((one) => Object.entries(one.facts)));
  const said = before.filter(
    (one) =>
      one.text !== "" && one.type !== "ended" && !(one.task === task && one.type === "opened"),
  );
  return {
    ...NO_ORDER,
    to: agent,
    facts: [...facts]
      .flatMap(([name, value]) => (value === null ? [] : [`${name} = ${JSON.stringify(value)}`]))
      .join("\n"),
    observations: said.slice(-limits.OBSERVATIONS_MAX).map(({ type, by, text }) => ({
      by,
      text: (type === "round" ? roundLine(roundWords(text)) : text)
        .slice(0, OBSERVATION_LENGTH)
        .replace(/[\uD800-\uDBFF]$/, ""),
    })),
  };
}
