/** Writes a formula of Word or PowerPoint in one line, such as `(a+b)/2`. Pure. */
import type { XmlElement } from "./xml.ts";

const group = (text: string): string => (/^(?:\d*|.)$/u.test(text) ? text : `(${text})`);

export function renderFormula(element: XmlElement): string {
  const read = (name: string): string => element.child(`m:${name}`)?.text ?? "";
  const join = (name: string, separator: string): string =>
    element
      .findAll(`m:${name}`)
      .map(({ text }) => text)
      .join(separator);
  const getOption = (name: string, otherwise: string): string =>
    element.child(`${element.name}Pr`)?.child(`m:${name}`)?.get("m:val") ?? otherwise;
  const readScripts = (): string =>
    (read("sub") && `_(${read("sub")})`) + (read("sup") && `^(${read("sup")})`);
  switch (element.name) {
    case "m:f": {
      const bar = getOption("type", "bar") === "noBar" ? " above " : "/";
      // A whole number before it must not become a factor.
      const gap = /\d$/.test(element.parent?.text ?? "") ? " " : "";
      return `${gap}(${group(read("num"))}${bar}${group(read("den"))})`;
    }
    case "m:sSub":
    case "m:sSup":
    case "m:sSubSup":
      return group(read("e")) + readScripts();
    case "m:sPre":
      return ` ${readScripts()}${group(read("e"))}`;
    case "m:rad":
      return read("deg") === "" ? `√(${read("e")})` : `(${read("e")})^(1/${group(read("deg"))})`;
    case "m:nary":
      return `${getOption("chr", "∫")}${readScripts()} ${group(read("e"))}`;
    case "m:d":
      return (
        getOption("begChr", "(") + join("e", getOption("sepChr", "|")) + getOption("endChr", ")")
      );
    case "m:func":
      return `${read("fName")}(${read("e")})`;
    case "m:limLow":
      return `${read("e")}_(${read("lim")})`;
    case "m:limUpp":
      return `${read("e")}^(${read("lim")})`;
    case "m:acc":
      return group(read("e")) + getOption("chr", "\u0302");
    case "m:bar":
      return `bar(${read("e")})`;
    case "m:mr":
      return join("e", ", ");
    case "m:m":
      return `[${join("mr", "; ")}]`;
    case "m:eqArr":
      return join("e", "; ");
    case "m:oMathPara":
      return join("oMath", "\n");
    default:
      return element.text;
  }
}
