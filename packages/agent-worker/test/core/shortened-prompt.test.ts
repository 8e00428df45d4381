/** A prompt that is too long for the log keeps its first and its last words. */
import { limits, utf8Length } from "@triad/protocol";
import { decodeModelCall } from "@triad/protocol/words";
import { expect, test } from "vitest";
import { describeParts, formatParts } from "../../../protocol/src/display/message-text.ts";
import { shortenPrompt } from "../../src/core/text/shortened-prompt.ts";

test.each([
  [0, 30_000],
  [5, 3_000],
  [2_000, 40],
])("with %i earlier messages of %i characters", (count, length) => {
  const text = "😀語".repeat(length / 2);
  const earlier = Array.from({ length: count }, () => ({
    role: "assistant",
    content: [{ type: "text", text }],
  }));
  const given = {
    model: "m",
    prompt: [
      { role: "system", content: `first ${text}` },
      ...earlier,
      { role: "user", content: `${text} last` },
    ],
  };
  const input = shortenPrompt(given, limits.INPUT_SHOWN_BYTES_MAX);
  expect(utf8Length(input)).toBeLessThanOrEqual(limits.INPUT_SHOWN_BYTES_MAX);
  const shown = formatParts(decodeModelCall({ input })?.messages.flatMap(describeParts) ?? []);
  expect(shown).toMatch(/^first .*not recorded.* last$/s);
  expect(shown.isWellFormed()).toBe(true);
});
