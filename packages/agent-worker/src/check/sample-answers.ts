/**
 * Makes up responses to a model call that has a schema, so that a check can continue past the call.
 * Together the samples cover each value of a boolean, an enum or a union, a small and a large
 * number, and an empty and a filled list.
 */
import type { JSONSchema7, JSONSchema7Definition } from "@ai-sdk/provider";
import type { EffectIntended } from "@triad/protocol";
import type { CallOptions, Model } from "../model.ts";
import { answeringModel } from "../models/answering-model.ts";

const LARGE_NUMBER = 1_000_000;

export class SampleAnswer {
  /** How many samples it takes to cover the schema. Undefined until a schema has been answered. */
  samplesNeeded: number | undefined;
  /** The call that gets this answer. */
  call: EffectIntended | undefined;
  private readonly index: number;

  constructor(index: number) {
    this.index = index;
  }

  /** Only the first new model call of a start gets the answer. */
  accepts(intent: EffectIntended): boolean {
    if (intent.kind !== "model" || this.call !== undefined) return false;
    this.call = intent;
    return true;
  }

  /** The same model, which gives this answer instead of sending a request. */
  replace(model: Model): Model {
    const mock = ({ responseFormat }: CallOptions): Model["sdk"] => {
      const schema = responseFormat?.type === "json" ? responseFormat.schema : undefined;
      const text = schema === undefined ? "" : JSON.stringify(this.createValue(schema));
      return answeringModel(model.label, async () => ({ text, tokensIn: 0, tokensOut: 0 })).sdk;
    };
    return {
      ...model,
      sdk: {
        ...model.sdk,
        doGenerate: (options) => mock(options).doGenerate(options),
        doStream: (options) => mock(options).doStream(options),
      },
    };
  }

  /** If the value misses a rule such as a pattern, the step asks again, and the sample is useless. */
  private createValue(definition: JSONSchema7Definition | undefined): unknown {
    const schema: JSONSchema7 = typeof definition === "object" ? definition : {};
    const { type, properties = {}, items, anyOf = schema.oneOf } = schema;
    if (schema.const !== undefined) return schema.const;
    if (schema.enum !== undefined) return this.pick(schema.enum);
    if (anyOf !== undefined) return this.createValue(this.pick(anyOf));

    switch (Array.isArray(type) ? this.pick(type) : type) {
      case "object":
        return Object.fromEntries(
          Object.entries(properties).map(([name, field]) => [name, this.createValue(field)]),
        );
      case "array": {
        const { minItems = 0 } = schema;
        const length = this.pick([Math.max(1, minItems), minItems]);
        return Array.from({ length }, (_, i) =>
          this.createValue(Array.isArray(items) ? items[i] : items),
        );
      }
      case "string":
        return this.pick(["sample", "another sample"]);
      case "integer":
      case "number":
        return this.pick([
          Math.max(0, schema.minimum ?? 0),
          Math.min(LARGE_NUMBER, schema.maximum ?? LARGE_NUMBER),
        ]);
      case "boolean":
        return this.pick([true, false]);
      default:
        return null;
    }
  }

  private pick<T>(choices: readonly T[]): T {
    this.samplesNeeded = Math.max(this.samplesNeeded ?? 0, choices.length);
    return choices[this.index % choices.length] as T;
  }
}
