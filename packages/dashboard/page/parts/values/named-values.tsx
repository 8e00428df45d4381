/** Values by their names, such as the arguments of a tool. */
import type { Json } from "@triad/protocol/words";
import { JsonValue } from "./json-value.tsx";

export function NamedValues({ of: values }: { readonly of: Json }) {
  if (typeof values !== "object" || values === null) return <JsonValue value={values ?? "null"} />;
  return (
    <dl class="named-values">
      {Object.entries(values).map(([name, value]) => (
        <div key={name}>
          <dt>
            <bdi>{name}</bdi>
          </dt>
          <dd>
            <JsonValue value={value ?? "null"} />
          </dd>
        </div>
      ))}
    </dl>
  );
}
