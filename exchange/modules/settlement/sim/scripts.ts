/** CM6: a maker closes the account to which its leg would return, and collects the debt later (X116). */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { settlement } from "../api.ts";

const asset = SECOND_ASSET;

export function* collectDebt({ actors: [maker, taker], ledger }: ScriptContext): Script {
  const legs = { giveAsset: asset, giveAmount: 1_000n, wantAsset: FEE_ASSET, wantAmount: 1n };
  const offer = slotsOf(settlement, "offer", { ...legs, taker: taker.account, expiryMs: ledger().query("timeMs") + 4_000 });
  yield send(maker, offer, operation("closeAccount", { asset, account: taker.account }));
  yield* waitFor((each) => rowsOf(each, settlement, "owed").find(({ account }) => account === maker.account));
  yield send(maker, operation("openAccount", { asset, account: maker.account }), slotsOf(settlement, "collect", { asset }));
}
