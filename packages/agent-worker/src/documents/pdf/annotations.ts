/** What lies on top of a page of a PDF: the values of a form, comments, stamps and links. Pure. */
import { markBox, markComment, markMissing } from "../marks.ts";
import type { Box } from "./graphics.ts";

/** As PDF.js gives it. */
export interface Annotation {
  readonly subtype: string;
  readonly rect: Box;
  readonly hidden?: boolean;
  readonly fieldType?: string;
  readonly fieldValue?: string | readonly string[] | null;
  readonly checkBox?: boolean;
  readonly radioButton?: boolean;
  readonly exportValue?: string;
  readonly buttonValue?: string;
  readonly options?: readonly { readonly exportValue: string; readonly displayValue: string }[];
  /** What its saved appearance shows. */
  readonly textContent?: readonly string[];
  readonly contentsObj?: { readonly str: string };
  readonly titleObj?: { readonly str: string };
  readonly overlaidText?: string;
  readonly url?: string;
}

/** The text that stands at its place on the page. */
export function readPlacedText(annotation: Annotation): string | undefined {
  const { subtype, fieldType, fieldValue, options = [], textContent = [] } = annotation;
  if (subtype === "FreeText") return annotation.contentsObj?.str || textContent.join(" ");
  if (subtype !== "Widget" || annotation.hidden) return undefined;
  if (annotation.checkBox || annotation.radioButton)
    return markBox(
      fieldValue !== "Off" &&
        fieldValue === (annotation.exportValue ?? annotation.buttonValue ?? "Yes"),
    );
  if (fieldType === "Sig") return markMissing("signature field");
  if (fieldType === "Btn") return undefined;
  const value = [fieldValue ?? []]
    .flat()
    .map((one) => options.find(({ exportValue }) => exportValue === one)?.displayValue ?? one)
    .join(", ");
  // A field may show its number with a unit.
  const shown = textContent.join(" ").trim();
  const isFormatted = /^-?[\d.]+$/.test(value) && shown !== "" && shown !== value;
  return isFormatted ? `[${shown} (${value})]` : `[${value || shown}]`;
}

/** The note that follows the page. */
export function describeAnnotation({
  subtype,
  url,
  overlaidText,
  contentsObj,
  titleObj,
}: Annotation): string | undefined {
  if (["Widget", "FreeText", "Popup"].includes(subtype)) return undefined;
  if (subtype === "Link") return url && `[${overlaidText ?? "link"}](${url})`;
  const comment = contentsObj?.str ? markComment(contentsObj.str, titleObj?.str) : "";
  if (subtype === "Text") return comment.trim();
  return (
    (overlaidText ? `[${subtype}: ${overlaidText}]` : markMissing("annotation", subtype)) + comment
  );
}
