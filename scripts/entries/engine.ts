/** `sealstone/engine`: what an application and its tests import. It loads in browsers, so a page can share the declaration. */

import { sha256 as sha256Bytes } from "../../crypto/hashes.ts";
import { toHex } from "../../types/bytes.ts";
import { encodeUtf8 } from "../../types/schema/utf8.ts";

export {
  type DefinedApplication,
  defineApplication,
  type HookContext,
  type OperationContext,
  type QueryContext,
} from "../../ledger/modules/application.ts";
export type { AccountId } from "../../types/ids.ts";
export { DeclarationError } from "../../types/modules/declaration.ts";
export { type Field, type Infer, t } from "../../types/schema/index.ts";

/** SHA-256 of bytes, or of the UTF-8 of a text, as the value of a `t.hash` field. It is synchronous, so handlers can use it. */
export function sha256(data: string | Uint8Array): string {
  return toHex(sha256Bytes(typeof data === "string" ? encodeUtf8(data.toWellFormed()) : data));
}
