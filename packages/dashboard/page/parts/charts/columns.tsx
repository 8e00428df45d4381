/** A column of a table's head, with an optional class for its cells (`num` for numbers). */
interface Column {
  readonly name: string;
  readonly class?: string;
}

/** Renders a table's head. A class follows the name after a bar: `Took|num`. */
export function Columns({
  of,
  rowIndex,
}: {
  readonly of: readonly string[];
  readonly rowIndex?: number;
}) {
  return (
    <thead>
      <tr aria-rowindex={rowIndex}>
        {of.map(columnOf).map(({ name, class: cells }) => (
          <th key={name} scope="col" class={cells}>
            {name}
          </th>
        ))}
      </tr>
    </thead>
  );
}

function columnOf(text: string): Column {
  const [name = "", cells] = text.split("|");
  return cells === undefined ? { name } : { name, class: cells };
}
