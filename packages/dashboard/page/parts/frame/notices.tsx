/**
 * Sends a browser notification when more questions are open and the user works in another window. A
 * notification never contains a question's text, because locked screens show it too.
 */
import { useState } from "preact/hooks";
import { plural } from "../../format.ts";
import { urgent } from "../../open-questions.ts";
import { wantsNotices } from "../../preferences.ts";
import { hrefs } from "../../route.ts";
import { useStore } from "../../store.ts";

/** Phones show notifications only for installed applications. */
const isSupported =
  "Notification" in window && isSecureContext && !/Android|iPhone|iPad/.test(navigator.userAgent);
const isAllowed = (): boolean => isSupported && Notification.permission === "granted";

export function sendNotices(): void {
  let lastTotal = 0;
  urgent.follow(() => {
    const hasGrown = urgent.value.total > lastTotal;
    lastTotal = urgent.value.total;
    if (!hasGrown || !wantsNotices.value || !isAllowed() || document.hasFocus()) return;
    new Notification("Triad", {
      body: plural(lastTotal, "open question"),
      tag: "triad-questions",
    }).addEventListener("click", () => {
      focus();
      location.hash = hrefs.inbox();
    });
  });
}

export function NoticeSwitch() {
  const isOn = useStore(wantsNotices) && isAllowed();
  const [permission, setPermission] = useState<NotificationPermission>();
  const toggle = async (): Promise<void> => {
    if (!isOn) setPermission(await Notification.requestPermission());
    wantsNotices.set(!isOn);
  };
  if (!isSupported) return null;
  return (
    <label class="switch only-wide">
      <input type="checkbox" checked={isOn} onChange={() => void toggle()} /> Notify me
      {permission === "denied" ? <span role="alert">: this browser does not allow it</span> : null}
    </label>
  );
}
