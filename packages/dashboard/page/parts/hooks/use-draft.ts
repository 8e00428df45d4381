/**
 * A hook that keeps what was typed into a form but not sent, by field. The draft is still there
 * when the user comes back from another view.
 */
import { useState } from "preact/hooks";

type Draft = ReadonlyMap<string, string>;

const drafts = new Map<string, Draft>();

export function useDraft(name: string): readonly [Draft, (field: string, text: string) => void] {
  const [draft, setDraft] = useState<Draft>(drafts.get(name) ?? new Map());
  const type = (field: string, text: string): void => {
    const typed = new Map(drafts.get(name)).set(field, text);
    drafts.set(name, typed);
    setDraft(typed);
  };
  return [draft, type];
}
