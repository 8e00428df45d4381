/**
 * Guards against a click on the wrong button. The dashboard updates by itself, so an element may
 * move under a resting pointer, or move just before a click. The user could then approve a request
 * that they have not read.
 *
 * - A1: A click counts only if the element has not moved for STILL_MS, and the pointer reached the
 *   element's position after the element did.
 * - A2: The second click of a double click does not count.
 * - A3: Keyboards and screen readers don't aim at a position, so their clicks always count.
 */
import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

/** Longer than it takes a person to see that something has moved, and to hold back a click. */
const STILL_MS = 400;

interface TrackedPosition {
  left: number;
  top: number;
  movedAt: number;
  /** Runs until the element has stood still for STILL_MS. */
  timer: ReturnType<typeof setTimeout> | undefined;
  readonly onStill: (isStill: boolean) => void;
}

const stands = new Map<Element, TrackedPosition>();
const pointer = { x: Number.NaN, y: Number.NaN, aimedAt: Number.NEGATIVE_INFINITY };

/**
 * Notes that the pointer has moved. A browser also sends events for a resting pointer when the page
 * moves below it, and those are ignored.
 */
function aim({ clientX, clientY, timeStamp }: MouseEvent): void {
  if (clientX === pointer.x && clientY === pointer.y) return;
  Object.assign(pointer, { x: clientX, y: clientY, aimedAt: timeStamp });
}
for (const kind of ["pointermove", "pointerdown"] as const)
  addEventListener(kind, aim, { capture: true, passive: true });
/** Scrolling counts as aiming, because the user sees what moves under the pointer. */
addEventListener("wheel", ({ timeStamp }) => Object.assign(pointer, { aimedAt: timeStamp }), {
  capture: true,
  passive: true,
});

/** The place in the document, which does not change when the reader scrolls. */
function getPosition(element: Element): Pick<TrackedPosition, "left" | "top"> {
  const { left, top } = element.getBoundingClientRect();
  return { left: left + scrollX, top: top + scrollY };
}

function moved(stand: TrackedPosition, position: Pick<TrackedPosition, "left" | "top">): void {
  clearTimeout(stand.timer);
  const timer = setTimeout(() => {
    stand.timer = undefined;
    stand.onStill(true);
  }, STILL_MS);
  Object.assign(stand, { ...position, movedAt: performance.now(), timer });
  stand.onStill(false);
}

function look(): void {
  for (const [element, stand] of stands) {
    const position = getPosition(element);
    if (Math.abs(position.left - stand.left) >= 1 || Math.abs(position.top - stand.top) >= 1)
      moved(stand, position);
  }
}
const changes = new MutationObserver(look);

function watch(element: Element, onStill: TrackedPosition["onStill"]): () => void {
  if (stands.size === 0) {
    changes.observe(document.body, {
      subtree: true,
      childList: true,
      characterData: true,
      attributes: true,
    });
    addEventListener("resize", look);
  }
  const stand: TrackedPosition = { left: 0, top: 0, movedAt: 0, timer: undefined, onStill };
  stands.set(element, stand);
  moved(stand, getPosition(element));
  return () => {
    clearTimeout(stand.timer);
    stands.delete(element);
    if (stands.size > 0) return;
    changes.disconnect();
    removeEventListener("resize", look);
  };
}

export interface Aim {
  /** False for a moment after the element has moved. */
  readonly isStill: boolean;
  readonly isMeant: (click: MouseEvent) => boolean;
}

export function useAim(ref: RefObject<Element | null>): Aim {
  const [isStill, setIsStill] = useState(false);
  useLayoutEffect(() => (ref.current === null ? undefined : watch(ref.current, setIsStill)), []);
  const isMeant = ({ detail, timeStamp }: MouseEvent): boolean => {
    if (detail === 0) return true; // A3
    const stand = ref.current === null ? undefined : stands.get(ref.current);
    const stoodStill =
      stand !== undefined && stand.timer === undefined && pointer.aimedAt > stand.movedAt;
    // This click counts as aiming for the next one: a user who is told that a click was ignored
    // looks before clicking again.
    pointer.aimedAt = timeStamp;
    return detail === 1 && stoodStill;
  };
  return { isStill, isMeant };
}
