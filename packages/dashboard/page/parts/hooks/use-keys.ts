/**
 * A hook for single-key shortcuts. They do nothing while the user types or a dialog is open, and
 * none of them changes anything in the cluster.
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { usesKeys } from "../../preferences.ts";

/** On a non-Latin keyboard layout, a key counts as the Latin letter at the same position. */
function keyOf({ key, code }: KeyboardEvent): string {
  return /^[ -~]+$/.test(key) ? key : code.replace(/^(Key|Digit)/, "").toLowerCase();
}

/** @param actionOf what a key does; undefined if it is no shortcut */
export function useKeys(actionOf: (key: string) => (() => void) | undefined): void {
  const latest = useRef(actionOf);
  latest.current = actionOf;
  useLayoutEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const isTyping =
        event.target instanceof Element &&
        event.target.closest("input:not([type=checkbox]), textarea, select, dialog") !== null;
      if (isTyping || !usesKeys.value || event.ctrlKey || event.metaKey || event.altKey) return;
      const action = latest.current(keyOf(event));
      if (action === undefined) return;
      event.preventDefault();
      action();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
}
