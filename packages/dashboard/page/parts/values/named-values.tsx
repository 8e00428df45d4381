/** Shows values with their names, such as the arguments of a tool or a typed input. */
import { formatPath, listFields, parseObject } from "@triad/protocol/internal";
import type { Json } from "@triad/protocol/words";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { JsonValue } from "./json-value.tsx";

/** A larger value stays JSON in one field, so that it can't push the others out of sight. */
const INNER_FIELDS_MAX = 12;

export function NamedValues({ of: values }: { readonly of: Json }) {
  if (typeof values !== "object" || values === null) return <JsonValue value={values ?? "null"} />;
  const entries = Array.isArray(values) ? [...values.entries()] : Object.entries(values);
  const fields = entries.flatMap(([name, value]) => {
    const inner = listFields(value, [name]);
    return inner.length <= INNER_FIELDS_MAX ? inner : { path: [name], value };
  });
  return (
    <dl class="named-values">
      {fields.map(({ path, value }, i) => (
        <div key={i}>
          <dt>
            <bdi>{formatPath(path)}</bdi>
          </dt>
          <dd>
            <JsonValue value={value ?? "null"} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

/** Shows a text that is a JSON object as fields, and `children` for any other text. */
export function FieldsOr({
  text,
  children,
}: {
  readonly text: string;
  readonly children: ComponentChildren;
}) {
  const object = useMemo(() => parseObject(text), [text]);
  if (object === undefined) return <>{children}</>;
  return (
    <>
      <NamedValues of={object} />
      {text.endsWith("…") ? <p class="quiet">Only the beginning is shown here.</p> : null}
    </>
  );
}
