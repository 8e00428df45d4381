/**
 * Converts the annotations of a PDF page to text: form values, comments, stamps and links. They are
 * stored apart from the page's text, so a filled form would otherwise look empty. Pure.
 */
import { markBox, markComment, markMissing } from "../marks.ts";
import type { Box } from "./graphics.ts";

/**
 * An annotation as PDF.js returns it. The subtype `Widget` is a form field, `FreeText` a text box,
 * and `Text` a sticky note.
 */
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
  /** The lines that a viewer displays, which may be a formatted version of `fieldValue`. */
  readonly textContent?: readonly string[];
  readonly contentsObj?: { readonly str: string };
  readonly titleObj?: { readonly str: string };
  readonly overlaidText?: string;
  readonly url?: string;
}

/**
 * Returns the text of a form field or a text box, which is laid out at its position on the page.
 * Undefined for other annotations.
 */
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
  const displayText = textContent.join(" ").trim();
  const isFormatted = /^-?[\d.]+$/.test(value) && displayText !== "" && displayText !== value;
  return isFormatted ? `[${displayText} (${value})]` : `[${value || displayText}]`;
}

/**
 * Returns the note that is listed after the page's text for a link, a comment or another markup.
 * Undefined if the annotation needs none.
 */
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
