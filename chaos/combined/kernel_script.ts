/** CM6 The life of an asset, with every operation of the kernel. */

import { operation } from "../workload/sending.ts";
import { type Script, type ScriptContext, send, waitFor } from "./script.ts";

/** No other client uses this number. */
const asset = 70_001;

export function* kernelScript({ actors: [issuer, holder] }: ScriptContext): Script {
  const { account } = holder;
  yield send(issuer, operation("registerAsset", { asset }), operation("openAccount", { asset, account }));
  yield send(issuer, operation("transfer", { asset, account, amount: 10n }));
  const pend = operation("pend", { asset, account, amount: 5n });
  yield send(issuer, pend, pend);
  const pending = { account: issuer.account, reference: issuer.nonce - 1 };
  yield send(holder, operation("post", { ...pending, amount: 5n }), operation("void", { ...pending, index: 1 }));
  if ((yield* waitFor((ledger) => ledger.query("changesAt", ledger.height))).bindingReservations) {
    yield send(issuer, operation("reserve", { asset, account, amount: 5n }));
    yield send(holder, operation("post", { account: issuer.account, reference: issuer.nonce - 1, amount: 2n }));
  }
  yield send(holder, operation("closeAccount", { asset, account: issuer.account }));
  yield send(issuer, operation("closeAsset", { asset }));
}
