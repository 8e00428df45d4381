/** Replaces some properties of an application's tool, and keeps all others. */
import type { Tool } from "../authoring/turn.ts";

/**
 * The copy has the same prototype and the same own properties, also those that are symbols or not
 * enumerable. Getters and inherited methods run on the original, which may have private fields.
 */
export function copyWith<T extends object>(tool: T, changes: object): T {
  const fields: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(tool);
  const copy = Object.create(Object.getPrototypeOf(tool), {
    ...fields,
    ...Object.getOwnPropertyDescriptors(changes),
  });
  return new Proxy(copy, {
    get(_copy, name) {
      const own = Object.getOwnPropertyDescriptor(copy, name);
      if (own !== undefined && "value" in own) {
        return own.value;
      }
      const value: unknown = Reflect.get(copy, name, tool);
      const isMethod =
        own === undefined && typeof value === "function" && !(name in Object.prototype);
      return isMethod ? value.bind(tool) : value;
    },
  });
}

/**
 * A tool that calls other tools, as in the AI SDK's code mode, has a property with a function `bind`.
 * The SDK runs the tool that `bind` returns instead, so that tool must be wrapped too.
 * @returns the properties to replace
 */
export function wrapBoundTools(tool: object, wrap: (bound: Tool) => unknown): object {
  const changes = {};
  for (const name of Reflect.ownKeys(tool)) {
    const field = Object.getOwnPropertyDescriptor(tool, name);
    const caller = field?.value;
    if (caller?.type === "local" && typeof caller.bind === "function") {
      const bind = (...given: unknown[]): unknown => wrap(caller.bind(...given));
      Object.defineProperty(changes, name, { ...field, value: copyWith(caller, { bind }) });
    }
  }
  return changes;
}
