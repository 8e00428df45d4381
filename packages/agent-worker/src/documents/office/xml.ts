/** Reads XML in one pass, and turns each element into text as soon as it ends. */
import { Parser } from "saxen";

export interface XmlReader {
  /** Returns the text of an element. `element.text` has that of its children so far. */
  render?(element: XmlElement): string;
  /** Whether the characters right within it count. Default: true. */
  takesText?(element: XmlElement): boolean;
  /** Elements whose content is not read. */
  readonly skipped?: ReadonlySet<string>;
  /**
   * Elements that forget their children once they are text. Otherwise a long part fills the memory.
   */
  readonly flattened?: ReadonlySet<string>;
}

export class XmlElement {
  readonly name: string;
  readonly parent: XmlElement | undefined;
  children: XmlElement[] = [];
  text = "";
  private readonly attributes: Readonly<Record<string, string>>;

  constructor(name: string, attributes: Readonly<Record<string, string>>, parent?: XmlElement) {
    this.name = name;
    this.attributes = attributes;
    this.parent = parent;
  }

  get(attribute: string): string | undefined {
    const value = this.attributes[attribute];
    return value && decodeEntities(value);
  }

  isTrue(attribute: string): boolean {
    return this.attributes[attribute] === "1" || this.attributes[attribute] === "true";
  }

  child(name: string): XmlElement | undefined {
    return this.children.find((child) => child.name === name);
  }

  /** The outermost descendants of this name. */
  findAll(name: string): XmlElement[] {
    return this.children.flatMap((child) => (child.name === name ? child : child.findAll(name)));
  }

  find(name: string): XmlElement | undefined {
    return this.findAll(name)[0];
  }

  /** The descendants of this name, by an attribute. */
  index(name: string, attribute: string): ReadonlyMap<string | undefined, XmlElement> {
    return new Map(this.findAll(name).map((element) => [element.get(attribute) ?? "", element]));
  }

  /** The nearest ancestor of this name. */
  closest(name: string): XmlElement | undefined {
    return this.parent?.name === name ? this.parent : this.parent?.closest(name);
  }
}

const ENTITIES: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};

/** The parser's own function breaks characters above U+FFFF. */
function decodeEntities(text: string): string {
  if (!text.includes("&")) return text;
  return text.replace(/&(?:#(\w+)|(amp|lt|gt|quot|apos));/g, (whole, code?: string, name = "") =>
    code === undefined ? (ENTITIES[name] ?? whole) : String.fromCodePoint(Number(`0${code}`)),
  );
}

/** The prefixes that Office gives its namespaces. Other programs choose others. */
const PREFIXES: readonly (readonly [namespace: RegExp, prefix: string])[] = [
  [/wordprocessingml\/(?:2006\/)?main$/, "w:"],
  [/spreadsheetml\/(?:2006\/)?main$|package\/2006\/relationships$/, ""],
  [/presentationml\/(?:2006\/)?main$/, "p:"],
  [/drawingml\/(?:2006\/)?main$/, "a:"],
  [/drawingml\/(?:2006\/)?chart$/, "c:"],
  [/spreadsheetDrawing$/, "xdr:"],
  [/officeDocument\/(?:2006\/)?relationships$/, "r:"],
];

class Prefixes {
  private readonly standardPrefixes = new Map<string, string>();

  createElement(name: string, attributes: Record<string, string>, parent: XmlElement): XmlElement {
    for (const key in attributes)
      if (key.startsWith("xmlns")) this.registerNamespace(key, attributes[key] ?? "");
    if (this.standardPrefixes.size === 0) return new XmlElement(name, attributes, parent);
    const renamed = Object.entries(attributes).map(([key, value]) => [
      key.includes(":") ? this.rename(key) : key,
      value,
    ]);
    return new XmlElement(this.rename(name), Object.fromEntries(renamed), parent);
  }

  private registerNamespace(attribute: string, namespace: string): void {
    const prefix = `${attribute}:`.slice("xmlns:".length);
    const [, standardPrefix = prefix] = PREFIXES.find(([pattern]) => pattern.test(namespace)) ?? [];
    if (standardPrefix !== prefix) this.standardPrefixes.set(prefix, standardPrefix);
  }

  private rename(name: string): string {
    const prefix = name.slice(0, name.indexOf(":") + 1);
    return (this.standardPrefixes.get(prefix) ?? prefix) + name.slice(prefix.length);
  }
}

/** Returns an element around the root. It is empty if the part is missing. */
export function readXml(xml: Buffer | undefined, reader: XmlReader = {}): XmlElement {
  const top = new XmlElement("", {});
  if (xml === undefined || xml.length === 0) return top;
  const prefixes = new Prefixes();
  let current = top;
  let skippedDepth = 0;
  const addText = (text: string): void => {
    if (skippedDepth === 0 && reader.takesText?.(current) !== false) current.text += text;
  };
  const parser = new Parser();
  parser.on("openTag", (name, getAttributes) => {
    if (skippedDepth === 0) current = prefixes.createElement(name, getAttributes(), current);
    if (reader.skipped?.has(current.name)) skippedDepth++;
  });
  parser.on("closeTag", () => {
    if (skippedDepth > 0 && --skippedDepth > 0) return;
    const element = current;
    element.text = reader.render?.(element) ?? element.text;
    if (reader.flattened?.has(element.name)) element.children = [];
    current = element.parent ?? top;
    current.text += element.text;
    current.children.push(element);
  });
  parser.on("text", (text) => addText(decodeEntities(text)));
  parser.on("cdata", addText);
  parser.parse(new TextDecoder(xml[0] === 0xff ? "utf-16le" : "utf-8").decode(xml));
  return top;
}
