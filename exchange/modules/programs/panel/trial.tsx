/** A form that runs one method of a program as a view (VM9). */

import { useState } from "preact/hooks";
import { useResponse } from "../../../../client/dashboard/explorer/use_response.ts";
import { numberText } from "../../../../client/dashboard/words.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { toHex } from "../../../../types/bytes.ts";
import { t } from "../../../../types/schema/index.ts";
import { decodeResult, encodeArguments, type MethodDescription, type NamedAsset } from "../wire/arguments.ts";
import { OUTPUT_BYTES_MAX } from "../wire/limits.ts";

const VIEW = t.object({ output: t.object({ result: t.string, message: t.string, output: t.hex(OUTPUT_BYTES_MAX), fuelUsed: t.u32 }) });
const NOBODY = "0".repeat(64);
const PREVIEW_BYTES = 32;

interface Props extends Readonly<Record<"base" | "program" | "method", string>> {
  readonly description: MethodDescription | undefined;
  readonly assets: readonly NamedAsset[];
}

export function resultText(description: MethodDescription | undefined, output: Uint8Array, assets: readonly NamedAsset[]): string {
  try {
    const fields = Object.entries(decodeResult(description?.output ?? [], output, assets));
    return fields.map(([name, value]) => `${name} ${value}`).join(", ");
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return `0x${toHex(output.subarray(0, PREVIEW_BYTES))}${output.length > PREVIEW_BYTES ? "…" : ""}`;
  }
}

export function Trial({ base, program, method, description, assets }: Props) {
  const [asked, setAsked] = useState<{ readonly url?: string; readonly error?: string }>({});
  const answer = useResponse(asked.url, VIEW.read, 2_000);
  const fields = description?.input ?? [];

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    try {
      const input = encodeArguments(fields, Object.fromEntries(fields.map(({ name }) => [name, String(form.get(`$${name}`))])), assets);
      setAsked({ url: `${base}/queries/view?program=${program}&method=${method}&caller=${NOBODY}&asset=0&amount=0&input=${toHex(input)}` });
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      setAsked({ error: error.message });
    }
  }

  function outcomeText(): string {
    if (asked.url === undefined || answer === undefined) return asked.error ?? "";
    if (answer === null) return "The node has no such program or method.";
    const { result, message, output, fuelUsed } = answer.output;
    if (result === "payerNotFound") return "It takes a deposit, so it needs a caller: sealstone program view --caller";
    return result === "ok" ? `${resultText(description, output, assets)} (${numberText(fuelUsed)} fuel)` : `Fails: ${message || result}`;
  }

  return (
    <form class="fields" onSubmit={submit}>
      {fields.map(({ name, type }) => (
        <label key={name}>
          {name} <input name={`$${name}`} placeholder={type} />
        </label>
      ))}
      <button type="submit">Try {method}</button>
      <output>{outcomeText()}</output>
    </form>
  );
}
