/**
 * Keeps the keyboard's position when the focused control is removed, hidden or disabled, such as Retry once
 * the task runs again. A browser would move the focus to the page's body. Here it goes to the
 * nearest element that contained the control.
 */

function focusContainer(container: HTMLElement): void {
  if (container.tabIndex < 0 && !container.hasAttribute("tabindex")) {
    container.tabIndex = -1;
    container.addEventListener("blur", () => container.removeAttribute("tabindex"), { once: true });
  }
  container.focus({ preventScroll: true });
}

export function keepFocus(root: HTMLElement): void {
  /** The element that last got the focus, and then its ancestors at that time. */
  let path: readonly HTMLElement[] = [];
  root.addEventListener("focusin", (event) => {
    path = event.composedPath().filter((target) => target instanceof HTMLElement);
  });
  new MutationObserver(() => {
    const [control] = path;
    const nearest = path.find(
      (element) => element.checkVisibility() && !element.matches(":disabled"),
    );
    if (nearest !== undefined && nearest !== control) focusContainer(nearest);
  }).observe(root, { subtree: true, childList: true, attributeFilter: ["disabled"] });
}
