/** The keyboard shortcuts that work in every view, and the dialog that lists all shortcuts. */
import { useRef, useState } from "preact/hooks";
import { usesKeys } from "../../preferences.ts";
import { hrefs } from "../../route.ts";
import { useStore } from "../../store.ts";
import { Dialog } from "../controls/dialog.tsx";
import { useKeys } from "../hooks/use-keys.ts";

const KEYS = [
  ["j k", "Next and previous question or task"],
  ["1 … 9", "Go to an answer in the inbox. Enter sends it"],
  ["e", "Change the arguments of a tool in the inbox"],
  ["↑ ↓ ← →", "Move in a run's tree, and fold it. Enter opens a row"],
  ["/", "Search the tasks"],
  ["Esc", "Leave an answer, or close a step"],
  ["?", "This list"],
];

function search(): void {
  const focus = (): void => document.querySelector<HTMLElement>("input[type=search]")?.focus();
  if (document.querySelector("input[type=search]") === null) {
    addEventListener("hashchange", () => setTimeout(focus), { once: true });
    location.hash = hrefs.tasks();
  } else focus();
}

export function Shortcuts({
  sections,
}: {
  readonly sections: readonly {
    readonly name: string;
    readonly href: string;
    readonly key: string;
  }[];
}) {
  const [isShown, setIsShown] = useState(false);
  const isOn = useStore(usesKeys);
  const last = useRef("");
  useKeys((key) => {
    const section = last.current === "g" ? sections.find((one) => one.key === key) : undefined;
    last.current = key;
    if (section !== undefined) return () => location.assign(section.href);
    return key === "?" ? () => setIsShown(true) : key === "/" ? search : undefined;
  });
  return (
    <>
      <button
        type="button"
        class="only-wide keys-button"
        aria-label="Keyboard shortcuts"
        onClick={() => setIsShown(true)}
      >
        ?
      </button>
      {isShown ? (
        <Dialog title="Keyboard shortcuts" onClose={() => setIsShown(false)}>
          <dl class="facts">
            {[...sections.map(({ key, name }) => [`g ${key}`, `Go to ${name}`]), ...KEYS].map(
              ([keys, what]) => (
                <div key={keys}>
                  <dt>{what}</dt>
                  <dd>
                    <kbd>{keys}</kbd>
                  </dd>
                </div>
              ),
            )}
          </dl>
          <label class="switch">
            <input type="checkbox" checked={isOn} onChange={() => usesKeys.set(!isOn)} /> Use these
            keys
          </label>
        </Dialog>
      ) : null}
    </>
  );
}
