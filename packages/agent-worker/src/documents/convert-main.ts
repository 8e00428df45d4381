/** The entry point of the subprocess that converts one file. */

import { CONVERSION, type Conversion, type Converted } from "../files/conversion.ts";
import { serveJob } from "../subprocess/serve-job.ts";
import { documentText, whyUnreadable } from "./document-text.ts";

async function converted({ of, bytes }: Conversion): Promise<Converted> {
  if (of === "picture") return (await import("./picture.ts")).convertToPictures(bytes);
  const text = await documentText(of, bytes);
  const { textLengthMax } = CONVERSION;
  if (text.length <= textLengthMax) return { kind: "text", text };
  const note = `Only the first ${textLengthMax} characters of this document can be read.`;
  return { kind: "text", text: text.slice(0, textLengthMax), note };
}

serveJob((job: Conversion) =>
  converted(job).catch(
    (error: unknown): Converted => ({ kind: "none", why: whyUnreadable(error) }),
  ),
);
