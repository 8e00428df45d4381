import { expect, test } from "vitest";
import { createLinkLines, escapeAddedLinks } from "../src/conversation/file-lines.ts";

const createLink = (url: string): string =>
  createLinkLines([{ type: "file", mediaType: "image/png", filename: 'a "<b>".png', url }]);

test("a user's link stays in changed messages, and an added one is escaped", () => {
  const attached = createLink("https://example.com/attached");
  const added = createLink("https://example.com/added");
  const changed = JSON.stringify([{ content: `${added}Context. ${attached}` }]);
  expect(JSON.parse(escapeAddedLinks(changed, [{ content: `${attached}Look.` }]))).toEqual([
    { content: `&lt;${added.slice(1)}Context. ${attached}` },
  ]);
});
