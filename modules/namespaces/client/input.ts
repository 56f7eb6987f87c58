/** Checks of what callers give as a namespace's name and as data. They throw ClientError "badInput". */

import { inputError, show } from "../../../client/modules/errors.ts";
import { encodeUtf8 } from "../../../types/schema/utf8.ts";
import { isName, NAME_RULE } from "../wire/parts.ts";

export function nameOf(name: unknown): string {
  if (isName(name)) return name;
  throw inputError(`A namespace's name has ${NAME_RULE}, unlike ${show(name)}.`);
}

export function bytesOf(data: unknown): Uint8Array {
  if (data instanceof Uint8Array) return data;
  if (typeof data === "string" && data.isWellFormed()) return encodeUtf8(data);
  throw inputError(`\`data\` is a Uint8Array or well-formed text, not ${show(data)}.`);
}
