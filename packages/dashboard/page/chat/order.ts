/**
 * The options (`Order`) that the user chooses for a message in the Try view, such as its agent and
 * its facts. Converts them between the form's texts and the fields of a request.
 */
import type { FactsDelta, Json, Requirements, TranscriptEvent } from "@triad/protocol/words";
import { typedValue } from "../form-fields.ts";

/** The step whose history the new conversation begins with. */
interface FromStep {
  readonly task: string;
  readonly step: number;
}

export interface Order {
  /** The name of the agent that gets the message. May be empty. */
  readonly to: string;
  readonly user: string;
  readonly files: readonly File[];
  /** `hotels, trains=0.5` */
  readonly skills: string;
  /** A line for each fact: `nights = 2` */
  readonly facts: string;
  readonly fromStep: FromStep | undefined;
}

export const NO_ORDER: Order = {
  to: "",
  user: "",
  files: [],
  skills: "",
  facts: "",
  fromStep: undefined,
};

interface OrderFields {
  readonly to?: string;
  readonly user?: string;
  readonly requires?: Requirements;
  readonly facts?: FactsDelta;
  readonly fromStep?: FromStep;
}

function parsePairs(
  text: string,
  separator: string,
): readonly (readonly [name: string, value: string | undefined])[] {
  const items = text.split(separator).filter((item) => item.trim() !== "");
  return items.map((item) => {
    const [name = "", ...value] = item.split("=");
    return [name.trim(), value.length === 0 ? undefined : value.join("=").trim()];
  });
}

/** Parses the form into the fields of a request. If it is invalid, `problem` says why. */
export function readOrder({ to, user, skills, facts, fromStep }: Order): {
  readonly fields: OrderFields;
  readonly problem?: string;
} {
  const weights = parsePairs(skills, ",").map(
    ([name, weight = "1"]) => [name, Number(weight)] as const,
  );
  const values = parsePairs(facts, "\n");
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
    ...(fromStep && { fromStep }),
  };
  return { fields };
}

/**
 * Returns the options with which a new conversation begins like a past step: with the facts and the
 * history that the step had.
 */
export function orderBefore(
  events: readonly TranscriptEvent[],
  task: string,
  step: number,
  agent: string,
): Order {
  const lastIndex = events.findLastIndex(
    (one) => one.task === task && one.type !== "ended" && one.step < step,
  );
  const earlierEvents = events.slice(0, lastIndex < 0 ? undefined : lastIndex + 1);
  const facts = new Map<string, Json>(earlierEvents.flatMap((one) => Object.entries(one.facts)));
  const { user = "" } = events.find((one) => one.task === task && one.type === "opened") ?? {};
  return {
    ...NO_ORDER,
    to: agent,
    facts: [...facts]
      .flatMap(([name, value]) => (value === null ? [] : [`${name} = ${JSON.stringify(value)}`]))
      .join("\n"),
    user,
    fromStep: { task, step },
  };
}
