/**
 * Views with stored texts: rebuilt until no text is missing, within the size limit of an answer.
 */
import { type Body, type BodyRef, limits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { withWholeTexts } from "../../src/api/views/whole-texts.ts";

const stored = (ref: string, bytes = 1): BodyRef => ({
  ref,
  bytes,
  chunks: [],
  head: `head of ${ref}`,
});

describe("a view with stored texts", () => {
  it("shows small texts unchanged, and reads each stored text once even if it occurs several times", async () => {
    const reads: string[] = [];
    const bodies: Body[] = ["small", stored("a"), stored("b"), stored("a")];
    const read = async ({ ref }: { readonly ref: string }) => {
      reads.push(ref);
      return `whole ${ref}`;
    };
    expect(await withWholeTexts((textOf) => bodies.map(textOf), read)).toEqual([
      "small",
      "whole a",
      "whole b",
      "whole a",
    ]);
    expect(reads).toEqual(["a", "b"]);
  });

  it("includes a stored text that is added to the state while it reads", async () => {
    const bodies: Body[] = [stored("a")];
    const view = await withWholeTexts(
      (textOf) => bodies.map(textOf),
      async ({ ref }) => {
        if (ref === "a") bodies.push(stored("b"));
        return `whole ${ref}`;
      },
    );
    expect(view).toEqual(["whole a", "whole b"]);
  });

  it("shows only the beginning of texts above the size limit, and counts every occurrence", async () => {
    const half = limits.VIEW_BODIES_BYTES_MAX / 2;
    const bodies: Body[] = [
      stored("a", half),
      stored("b", half + 1),
      stored("a", half),
      stored("a", half),
    ];
    const view = await withWholeTexts(
      (textOf) => bodies.map(textOf),
      async ({ ref }) => `whole ${ref}`,
    );
    expect(view).toEqual(["whole a", "head of b", "whole a", "head of a"]);
  });

  it("fails if a text can't be read", async () => {
    const read = () => Promise.reject(new Error("not to be had"));
    await expect(withWholeTexts((textOf) => textOf(stored("a")), read)).rejects.toThrow(
      "not to be had",
    );
  });
});
