/** What a view shows while it is loading, if it is empty, and if it has failed. */
import type { ComponentChildren } from "preact";
import { RequestError } from "../../cluster.ts";
import { Shape } from "../values/status.tsx";

export function Loading({ what }: { readonly what: string }) {
  return (
    <p class="state is-loading" role="status">
      <span class="spinner" aria-hidden="true" /> Loading {what} …
    </p>
  );
}

export function Empty({
  title,
  children,
}: {
  readonly title: string;
  readonly children?: ComponentChildren;
}) {
  return (
    <div class="state empty">
      <p class="empty-title">{title}</p>
      {children}
    </div>
  );
}

export interface FailedProps {
  readonly error: unknown;
  /** What the error means for the data on the screen. */
  readonly note?: string;
  readonly onRetry?: () => void;
}

/** An error with the coordinator's message, its code, and a button that repeats the request. */
export function Failed({ error, note, onRetry }: FailedProps) {
  const code = error instanceof RequestError ? error.code : "";
  const message = error instanceof Error ? error.message : String(error);
  return (
    <div class="state is-error" role="alert">
      <p>
        <Shape tone="bad" size={16} /> {message}
      </p>
      <p class="quiet">
        {note} {code === "" ? null : <code>{code}</code>}
        {onRetry === undefined ? null : (
          <button type="button" onClick={onRetry}>
            Ask again
          </button>
        )}
      </p>
    </div>
  );
}
