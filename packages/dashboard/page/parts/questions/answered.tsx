/**
 * Shows the response to a request (use-answer.ts), or that the request is loading or has failed. If
 * a newer request has failed, the old response stays, with a note.
 */
import type { ComponentChildren } from "preact";
import { Failed, Loading } from "../controls/states.tsx";
import type { QueryState } from "../hooks/use-answer.ts";

export interface AnsweredProps<T> {
  readonly answer: QueryState<T>;
  /** Names what is loading. */
  readonly what: string;
  readonly children: (value: T) => ComponentChildren;
}

export function Answered<T>({ answer: { value, error, again }, what, children }: AnsweredProps<T>) {
  if (value === undefined)
    return error === undefined ? <Loading what={what} /> : <Failed error={error} onRetry={again} />;
  return (
    <>
      {error === undefined ? null : (
        <Failed error={error} note="The data shown here is older." onRetry={again} />
      )}
      {children(value)}
    </>
  );
}
