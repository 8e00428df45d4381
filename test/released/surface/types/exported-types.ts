/**
 * The names of the types that a module exports, according to its declarations. Values are not
 * included.
 */
export function exportedTypes(
  modules: ReadonlyMap<string, string>,
  module: string,
): readonly string[] {
  return [...new Set(typesIn(modules, module))];
}

/**
 * The type of a module's values. In a declared module the compiler also counts what `export type *`
 * exports, so then the values are named one by one.
 */
export function valuesOf(
  modules: ReadonlyMap<string, string>,
  module: string,
  alias: string,
): string {
  const text = modules.get(module) ?? "";
  const only = /^export \* from "([^"]+)";\n$/.exec(text)?.[1];
  if (only !== undefined) return valuesOf(modules, only, alias);
  if (!/^export type \*/m.test(text)) return `typeof ${alias}`;
  const names = [...text.matchAll(/^export \{([^}]*)\}/gm)].flatMap(([, list = ""]) =>
    list.split(",").map((name) => name.trim()),
  );
  const values = names.filter((name) => name !== "" && !name.startsWith("type "));
  return `Pick<typeof ${alias}, ${values.map((name) => JSON.stringify(name)).join(" | ")}>`;
}

/** `<any, any>` for a type that needs two type arguments, and nothing for most types. */
export function neededArguments(modules: ReadonlyMap<string, string>, type: string): string {
  const declared = new RegExp(
    `^(?:export )?(?:interface|type) ${type}<((?:=>|[^>]|<[^>]*>)*)>`,
    "m",
  );
  const given =
    [...modules.values()]
      .map((text) => declared.exec(text)?.[1])
      .find((found) => found !== undefined) ?? "";
  const needed = given
    .split(/,(?![^<{]*[>}])/)
    .filter((parameter) => parameter.trim() !== "" && !/[^=!<>]=[^=>]/.test(parameter));
  return needed.length === 0 ? "" : `<${needed.map(() => "any").join(", ")}>`;
}

function typesIn(modules: ReadonlyMap<string, string>, module: string): readonly string[] {
  const text = modules.get(module) ?? "";
  const own = [...text.matchAll(/^export (?:interface|type) (\w+)/gm)].map(([, name = ""]) => name);
  const all = [...text.matchAll(/^export (?:type )?\* from "([^"]+)"/gm)].flatMap(([, from = ""]) =>
    typesIn(modules, from),
  );
  const named = [...text.matchAll(/^export (type )?\{([^}]*)\}/gm)].flatMap(
    ([, onlyTypes, list = ""]) => {
      const names = list
        .replaceAll(/\/\*.*?\*\//gs, "")
        .split(",")
        .map((name) => name.trim());
      return names.filter(
        (name) => name !== "" && (onlyTypes !== undefined || name.startsWith("type ")),
      );
    },
  );
  return [
    ...own,
    ...all,
    ...named.map((name) => name.replace(/^type /, "").replace(/^\w+ as /, "")),
  ];
}
