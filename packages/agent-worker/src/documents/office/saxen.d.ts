/** The part of the package's API that is used here. It has no types of its own. */
declare module "saxen" {
  export class Parser {
    on(
      event: "openTag",
      listener: (name: string, attributes: () => Record<string, string>) => void,
    ): void;
    on(event: "closeTag", listener: () => void): void;
    on(event: "text" | "cdata", listener: (text: string) => void): void;
    /** @throws if the XML is not well-formed */
    parse(xml: string): void;
  }
}
