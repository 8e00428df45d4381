/** A property whose type is a function, up to the semicolon at its own indentation. */
const PROPERTY = /^( +)((?:static )?[\w$]+\??): ([<(](?:.*\n(?=\1[ })\]]))*.*);\n/gm;

/**
 * Joins neighbouring properties of one name, which were overloads of a method. Otherwise the
 * compiler would see only the first of them.
 */
export function joinOverloads(text: string): string {
  const groups: {
    readonly head: string;
    readonly start: number;
    readonly signatures: string[];
    end: number;
  }[] = [];
  for (const { 0: whole, 1: indent, 2: name, 3: signature = "", index } of text.matchAll(
    PROPERTY,
  )) {
    const [head, end, last] = [`${indent}${name}`, index + whole.length, groups.at(-1)];
    if (last?.head === head && last.end === index) {
      last.signatures.push(signature);
      last.end = end;
    } else groups.push({ head, start: index, signatures: [signature], end });
  }
  return groups
    .filter(({ signatures }) => signatures.length > 1)
    .reduceRight((sofar, { head, start, end, signatures }) => {
      const joined = signatures.map((signature) => `(${signature})`).join(" & ");
      return `${sofar.slice(0, start)}${head}: ${joined};\n${sofar.slice(end)}`;
    }, text);
}
