/** Reads the slides of PowerPoint, with their notes and comments. */
import { markComment, markMissing } from "../marks.ts";
import type { Section } from "../section.ts";
import { readDrawing } from "./drawing.ts";
import type { Part } from "./part.ts";

/** In the order of the presentation, which the names of the parts don't have. */
export function readSlides(presentation: Part): readonly Section[] {
  const seen = new Set<string>();
  return presentation
    .read()
    .findAll("p:sldId")
    .map((link, i) => {
      const part = presentation.follow(link.get("r:id"));
      const slide = readDrawing(part);
      const spoken = readDrawing(part.followType("notesSlide")).text.trim();
      const comments = part.followType("comments").read().children[0]?.children ?? [];
      const background = readBackground(part).filter((text) => !seen.has(text));
      for (const text of background) seen.add(text);
      return {
        kind: "Slide",
        name: String(i + 1),
        isHidden: ["0", "false"].includes(slide.child("p:sld")?.get("show") ?? ""),
        text: part.exists
          ? slide.text + (spoken && `Notes: ${spoken}`)
          : markMissing("damaged slide"),
        notes: [
          ...comments.map(({ text }) => markComment(text).trim()),
          ...background.map((text) => `[on each slide with this layout: ${text}]`),
        ],
      };
    });
}

/** The fixed texts of its layout and its master, such as "All figures in millions". */
function readBackground(slide: Part): readonly string[] {
  const layout = slide.followType("slideLayout");
  return [layout, layout.followType("slideMaster")]
    .flatMap((part) => readDrawing(part).findAll("p:sp"))
    .filter((shape) => shape.find("p:ph") === undefined)
    .flatMap(({ text }) => text.trim() || []);
}
