/** A labelled box that scrolls wide or long content, also with the keyboard. */
import type { ComponentChildren } from "preact";

export interface ScrollBoxProps {
  readonly label: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

export function ScrollBox({ label, class: name = "wide-table", children }: ScrollBoxProps) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: a region would be a landmark, and a page has many boxes with the same label
    <div role="group" class={name} tabIndex={0} aria-label={`${label}, scrolls`}>
      {children}
    </div>
  );
}
