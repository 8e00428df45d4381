/** A shortened id with a button that copies the full id. */
import { useEffect, useState } from "preact/hooks";
import { shortId } from "../../format.ts";

/** How long the button says "copied". */
const DONE_MS = 1_500;

export function CopyButton({ text, what }: { readonly text: string; readonly what: string }) {
  const [state, setState] = useState<"idle" | "copied" | "refused">("idle");
  useEffect(() => {
    if (state === "idle") return undefined;
    const timer = setTimeout(() => setState("idle"), DONE_MS);
    return () => clearTimeout(timer);
  }, [state]);
  const copy = (): void => {
    // There is no clipboard without a secure context. The full id is in the title, from which it
    // can be read.
    const done = navigator.clipboard?.writeText(text) ?? Promise.reject(new Error("no clipboard"));
    done.then(
      () => setState("copied"),
      () => setState("refused"),
    );
  };
  return (
    <button
      type="button"
      class="copy"
      onClick={copy}
      aria-label={`Copy ${what} ${text}`}
      title={text}
    >
      {state === "copied" ? "copied" : state === "refused" ? "not allowed" : <CopyIcon />}
    </button>
  );
}

function CopyIcon() {
  return (
    <svg viewBox="0 0 16 16" width="13" height="13" aria-hidden="true">
      <path
        d="M5.5 5.5V2.75c0-.4.35-.75.75-.75h7c.4 0 .75.35.75.75v7c0 .4-.35.75-.75.75H10.5M2.75 5.5h7c.4 0 .75.35.75.75v7c0 .4-.35.75-.75.75h-7a.75.75 0 0 1-.75-.75v-7c0-.4.35-.75.75-.75Z"
        fill="none"
        stroke="currentColor"
        stroke-width="1.4"
      />
    </svg>
  );
}

export function Id({
  id,
  what,
  href,
}: {
  readonly id: string;
  readonly what: string;
  readonly href?: string;
}) {
  const text = <code title={id}>{shortId(id)}</code>;
  return (
    <span class="id">
      {href === undefined ? text : <a href={href}>{text}</a>}
      <CopyButton text={id} what={what} />
    </span>
  );
}
