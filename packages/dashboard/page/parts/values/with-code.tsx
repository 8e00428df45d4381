/**
 * Shows a text whose parts in backticks are commands or files. Those parts are shown as code, with
 * a button to copy them.
 */
import { CopyButton } from "./copy-id.tsx";

export function WithCode({ text }: { readonly text: string }) {
  return (
    <>
      {text.split("`").map((part, i) =>
        i % 2 === 0 ? (
          part
        ) : (
          <span key={part}>
            <code>{part}</code>
            <CopyButton text={part} what="the text" />
          </span>
        ),
      )}
    </>
  );
}
