/** The controls of a form for declared fields. */

import type { Fields } from "../../../types/modules/declaration.ts";
import type { Field } from "../../../types/schema/index.ts";
import { controlOf, encodingControlOf, hintOf, type Typed } from "./typed_values.ts";

/** The id of the list of test accounts that the controls for accounts suggest. */
export const ACCOUNTS_LIST = "test-accounts";

/** With `isOptional`, a choice may stay empty too. */
export function Inputs({ fields, isOptional = false }: { readonly fields: Fields; readonly isOptional?: boolean }) {
  return (
    <>
      {Object.entries(fields).map(([name, field]) => (
        <Input key={name} name={name} field={field} isOptional={isOptional} />
      ))}
    </>
  );
}

function Input({ name, field, isOptional }: { readonly name: string; readonly field: Field<unknown>; readonly isOptional: boolean }) {
  const { kind, jsonSchema } = field;
  const isNumber = kind.type.startsWith("u");
  const choices = kind.type === "enum" ? kind.values : kind.type === "bool" ? ["false", "true"] : undefined;
  return (
    <div class="input">
      {/* biome-ignore lint/a11y/noLabelWithoutControl: each branch is a control */}
      <label title={typeof jsonSchema.description === "string" ? jsonSchema.description : undefined}>
        {name}
        {choices === undefined ? (
          <input
            name={controlOf(name)}
            placeholder={isNumber ? "a whole number" : hintOf(field)}
            list={kind.type === "account" ? ACCOUNTS_LIST : undefined}
            inputMode={isNumber ? "numeric" : undefined}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
          />
        ) : (
          <select name={controlOf(name)}>
            {[...(isOptional ? [""] : []), ...choices].map((choice) => (
              <option key={choice} value={choice}>
                {choice}
              </option>
            ))}
          </select>
        )}
      </label>
      {kind.type === "bytes" && (
        <select name={encodingControlOf(name)} aria-label={`How ${name} is typed`}>
          <option value="text">as text</option>
          <option value="hex">as hex</option>
        </select>
      )}
    </div>
  );
}

/** Call it from a form's `onSubmit`. */
export function typedIn(event: SubmitEvent): Typed {
  event.preventDefault();
  const form = new FormData(event.currentTarget as HTMLFormElement);
  return (name) => String(form.get(name) ?? "");
}
