/** The panel beside a run's tree. Escape closes it. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";

interface SidePanelProps {
  readonly title: ComponentChildren;
  readonly links: ComponentChildren;
  /** The address without the panel. */
  readonly onClose: string;
  readonly children: ComponentChildren;
}

export function SidePanel({ title, links, onClose, children }: SidePanelProps) {
  useEffect(() => {
    const close = (event: KeyboardEvent): void => {
      if (event.key === "Escape" && document.querySelector("dialog[open]") === null)
        location.hash = onClose;
    };
    addEventListener("keydown", close);
    return () => removeEventListener("keydown", close);
  }, [onClose]);
  const panel = useRef<HTMLElement>(null);
  // The tree keeps the focus for its arrow keys, unless a narrow window hides it behind the panel.
  useEffect(() => {
    const tree = document.activeElement?.closest(".run-tree");
    if (!tree?.checkVisibility({ visibilityProperty: true }))
      panel.current?.focus({ preventScroll: true });
  }, []);
  return (
    <aside ref={panel} class="card step-panel" aria-labelledby="step-title" tabIndex={0}>
      <header class="panel-head">
        <h2 id="step-title">{title}</h2>
        {links}
        <a href={onClose} aria-label="Close the step">
          Close
        </a>
      </header>
      {children}
    </aside>
  );
}
