/**
 * Groups buttons that change something in the cluster. A click is ignored if the buttons have just
 * moved under the pointer (aim.ts). The buttons keep the focus while they are disabled.
 */
import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { useAim } from "../../aim.ts";

export interface AimedProps {
  readonly label: string;
  readonly isOn: boolean;
  readonly onMissed: () => void;
  readonly children: ComponentChildren;
}

export function Aimed({ label, isOn, onMissed, children }: AimedProps) {
  const container = useRef<HTMLFieldSetElement>(null);
  const { isStill, isMeant } = useAim(container);
  const guard = (event: MouseEvent): void => {
    if (!(event.target as Element).closest("button") || (isOn && isMeant(event))) return;
    event.preventDefault();
    event.stopPropagation();
    if (isOn) onMissed();
  };
  return (
    <fieldset
      ref={container}
      class={`aimed ${isOn ? "" : "is-off"}`}
      aria-label={label}
      aria-disabled={!isOn || !isStill}
      onClickCapture={guard}
    >
      {children}
    </fieldset>
  );
}
