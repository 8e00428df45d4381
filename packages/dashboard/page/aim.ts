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

const trackedElements = new Map<Element, TrackedPosition>();
const pointer = { x: Number.NaN, y: Number.NaN, aimedAt: Number.NEGATIVE_INFINITY };

/**
 * Notes that the pointer has moved. A browser also sends events for a resting pointer when the page
 * moves below it, and those are ignored.
 */
function recordPointerMove({ clientX, clientY, timeStamp }: MouseEvent): void {
  if (clientX === pointer.x && clientY === pointer.y) return;
  Object.assign(pointer, { x: clientX, y: clientY, aimedAt: timeStamp });
}
for (const kind of ["pointermove", "pointerdown"] as const)
  addEventListener(kind, recordPointerMove, { capture: true, passive: true });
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

function recordElementMove(
  tracked: TrackedPosition,
  position: Pick<TrackedPosition, "left" | "top">,
): void {
  clearTimeout(tracked.timer);
  const timer = setTimeout(() => {
    tracked.timer = undefined;
    tracked.onStill(true);
  }, STILL_MS);
  Object.assign(tracked, { ...position, movedAt: performance.now(), timer });
  tracked.onStill(false);
}

function checkPositions(): void {
  for (const [element, tracked] of trackedElements) {
    const position = getPosition(element);
    if (Math.abs(position.left - tracked.left) >= 1 || Math.abs(position.top - tracked.top) >= 1)
      recordElementMove(tracked, position);
  }
}
const observer = new MutationObserver(checkPositions);

function watch(element: Element, onStill: TrackedPosition["onStill"]): () => void {
  if (trackedElements.size === 0) {
    observer.observe(document.body, {
      subtree: true,
      childList: true,
      characterData: true,
      attributes: true,
    });
    addEventListener("resize", checkPositions);
  }
  const tracked: TrackedPosition = { left: 0, top: 0, movedAt: 0, timer: undefined, onStill };
  trackedElements.set(element, tracked);
  recordElementMove(tracked, getPosition(element));
  return () => {
    clearTimeout(tracked.timer);
    trackedElements.delete(element);
    if (trackedElements.size > 0) return;
    observer.disconnect();
    removeEventListener("resize", checkPositions);
  };
}

export interface Aim {
  /** False for a moment after the element has moved. */
  readonly isStill: boolean;
  /** Whether the click counts under the rules A1 to A3. */
  readonly isMeant: (click: MouseEvent) => boolean;
}

export function useAim(ref: RefObject<Element | null>): Aim {
  const [isStill, setIsStill] = useState(false);
  useLayoutEffect(() => (ref.current === null ? undefined : watch(ref.current, setIsStill)), []);
  const isMeant = ({ detail, timeStamp }: MouseEvent): boolean => {
    // `detail` is the click count: 0 for a keyboard, and 2 for the second click of a double click.
    if (detail === 0) return true; // A3
    const tracked = ref.current === null ? undefined : trackedElements.get(ref.current);
    const stoodStill =
      tracked !== undefined && tracked.timer === undefined && pointer.aimedAt > tracked.movedAt;
    // This click counts as aiming for the next one: a user who is told that a click was ignored
    // looks before clicking again.
    pointer.aimedAt = timeStamp;
    return detail === 1 && stoodStill;
  };
  return { isStill, isMeant };
}
