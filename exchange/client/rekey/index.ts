/** The change of keys, with all that the exchange's modules do with an account's key. */

import type { ClientExtension } from "../../../client/modules/client.ts";
import { type RekeyClient, rekeyWith } from "../../../client/rekey/index.ts";
import { endAgents, leavingOf, revocationsOf } from "./agents.ts";
import { checkChange, keyEntriesOf, privateAccountsOf } from "./holdings.ts";

/** The extension that moves an account to a new key: `createClient(options).use(rekey)`. */
export const rekey: ClientExtension<"rekey", RekeyClient> = /* @__PURE__ */ rekeyWith({
  checkChange,
  privateAccountsOf,
  revocationsOf,
  endAgents,
  leavingOf,
  keyEntriesOf,
});
