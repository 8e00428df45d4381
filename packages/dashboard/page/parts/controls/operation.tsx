/**
 * A button with which an operator changes the cluster. It first opens a dialog that says what will
 * happen, and asks for a confirmation.
 */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Ask } from "../../cluster.ts";
import { useMay } from "../../reader.ts";
import { useSending } from "../hooks/use-sending.ts";
import { Dialog } from "./dialog.tsx";
import { Progress } from "./progress.tsx";
import { Failed } from "./states.tsx";

export interface OperationProps {
  readonly name: string;
  /** Names what is changed. */
  readonly title: string;
  readonly means: ComponentChildren;
  readonly path: string;
  readonly request: Ask;
  /** Default: `operate`. */
  readonly permission?: Parameters<typeof useMay>[0];
  /** False if there is nothing to do. An open dialog stays. */
  readonly isOffered: boolean;
}

function Confirmation({ title, means, path, request }: OperationProps) {
  const { sent, send } = useSending();
  const isSent = sent.state === "sending" || sent.state === "stored";
  return (
    <>
      <p>{means}</p>
      <button
        type="button"
        class="primary"
        aria-disabled={isSent}
        onClick={isSent ? undefined : () => send(title, path, request)}
      >
        {title}
      </button>
      <Progress sent={sent} done="Done" />
      {sent.state === "refused" ? <Failed error={sent.error} /> : null}
    </>
  );
}

export function Operation(props: OperationProps) {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      {useMay(props.permission ?? "operate") && props.isOffered ? (
        <button type="button" onClick={() => setIsOpen(true)}>
          {props.name} …
        </button>
      ) : null}
      {isOpen ? (
        <Dialog title={props.title} onClose={() => setIsOpen(false)}>
          <Confirmation {...props} />
        </Dialog>
      ) : null}
    </>
  );
}
