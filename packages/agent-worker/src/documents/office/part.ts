/** A part of a document of Microsoft Office, and the parts and addresses that it refers to. */
import { posix } from "node:path";
import { readXml, type XmlElement, type XmlReader } from "./xml.ts";

export type Parts = ReadonlyMap<string, Buffer>;

export class Part {
  private readonly parts: Parts;
  readonly path: string;
  private readonly links: ReadonlyMap<string | undefined, XmlElement>;

  constructor(parts: Parts, path: string) {
    const { dir, base } = posix.parse(path);
    this.parts = parts;
    this.path = path;
    this.links = readXml(parts.get(posix.join(dir, "_rels", `${base}.rels`))).index(
      "Relationship",
      "Id",
    );
  }

  get exists(): boolean {
    return this.parts.has(this.path);
  }

  read(reader?: XmlReader): XmlElement {
    return readXml(this.parts.get(this.path), reader);
  }

  /** Undefined unless the link leads out of the document. */
  getAddress(id: string | undefined): string | undefined {
    const link = this.links.get(id);
    return link?.get("TargetMode") === "External" ? link.get("Target") : undefined;
  }

  follow(id: string | undefined): Part {
    return this.resolve(this.links.get(id)?.get("Target") ?? "");
  }

  /** @param type the last word of the link's type. Without a link, the part has that name */
  followType(type: string): Part {
    return this.resolve(this.listTargets(type)[0] ?? `${type}.xml`);
  }

  /** The parts of all links of a type, in the order of their paths. */
  followAll(type: string): readonly Part[] {
    return this.listTargets(type)
      .sort()
      .map((target) => this.resolve(target));
  }

  private listTargets(type: string): string[] {
    return [...this.links.values()]
      .filter((link) => link.get("Type")?.endsWith(`/${type}`))
      .flatMap((link) => link.get("Target") ?? []);
  }

  private resolve(target: string): Part {
    return new Part(this.parts, posix.resolve("/", posix.dirname(this.path), target).slice(1));
  }
}
