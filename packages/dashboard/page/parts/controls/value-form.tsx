/** A form for an answer with several fields, or for the arguments of a tool. */
import { type Json, textOf } from "@triad/protocol/words";
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { type FormField, formValue } from "../../form-fields.ts";
import { useDraft } from "../hooks/use-draft.ts";

const LINE_LENGTH = 80;

interface FieldProps {
  readonly field: FormField;
  readonly text: string;
  /** False makes the field read-only. */
  readonly isOpen: boolean;
  /** Called with the new text when the user types. */
  readonly type: (text: string) => void;
}

function Field({ field, text, isOpen, type }: FieldProps) {
  const id = useId();
  const { name, kind, choices, isRequired, about: description, given: initialValue } = field;
  const isLong = field.text.length > LINE_LENGTH || field.text.includes("\n");
  const inputProps = {
    id,
    value: text,
    "aria-describedby": `${id}-about`,
    onInput: (event: Event) => type((event.currentTarget as HTMLInputElement).value),
  };
  const changeHint =
    initialValue === undefined || text === field.text
      ? ""
      : isLong
        ? "changed"
        : `was ${field.text}`;
  return (
    <div class="form-field">
      <label for={id} dir="auto">
        {name}
      </label>
      {kind === "choice" ? (
        <select {...inputProps} disabled={!isOpen}>
          {["", ...choices.map(textOf)].map((choice) => (
            <option key={choice} value={choice}>
              {choice}
            </option>
          ))}
        </select>
      ) : isLong ? (
        <textarea {...inputProps} dir="auto" rows={5} readOnly={!isOpen} />
      ) : (
        <input
          {...inputProps}
          dir="auto"
          inputMode={kind === "number" ? "decimal" : "text"}
          readOnly={!isOpen}
        />
      )}
      <small id={`${id}-about`} class="quiet">
        {[changeHint, isRequired ? "" : "optional", kind === "json" ? "JSON" : "", description]
          .filter(Boolean)
          .join(" · ")}
      </small>
    </div>
  );
}

export interface ValueFormProps {
  /** The key under which the unsent text is kept (use-draft.ts). */
  readonly name: string;
  readonly fields: readonly FormField[];
  readonly isOpen: boolean;
  readonly send: (value: Json) => void;
  /** The buttons. */
  readonly children: (isChanged: boolean) => ComponentChildren;
}

export function ValueForm({ name, fields, isOpen, send, children }: ValueFormProps) {
  const [draft, setDraftField] = useDraft(name);
  const submit = (event: Event): void => {
    event.preventDefault();
    if (isOpen) send(formValue(fields, draft));
  };
  return (
    <form class="value-form" onSubmit={submit}>
      {fields.map((field) => (
        <Field
          key={field.name}
          field={field}
          text={draft.get(field.name) ?? field.text}
          isOpen={isOpen}
          type={(text) => setDraftField(field.name, text)}
        />
      ))}
      <div class="field-line">
        {children(fields.some((field) => (draft.get(field.name) ?? field.text) !== field.text))}
      </div>
    </form>
  );
}
