/** CM6: a claimant closes its account before its bond returns, and collects the debt later. Nobody verifies its rollup. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { FEE_ASSET, FUNDS, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { toHex } from "../../../../types/bytes.ts";
import { programs } from "../../programs/api.ts";
import { rollups } from "../api.ts";
import { CALL_FUEL_MIN, FUEL_PER_SECOND_MIN } from "../wire/terms.ts";
import { bankCode } from "./bank_program.ts";
import { PARAMETERS } from "./workload.ts";

const TERMS = { bond: PARAMETERS.bondMin, periodMs: 3_500, forceMs: 700, fuelPerSecond: FUEL_PER_SECOND_MIN, fuel: CALL_FUEL_MIN };

export function* collectDebt({ actors: [sequencer, claimant] }: ScriptContext): Script {
  const code = toHex(sha256(bankCode(SECOND_ASSET)));
  yield* waitFor((ledger) => rowsOf(ledger, programs, "codes").some(({ hash }) => hash === code));
  yield send(sequencer, slotsOf(rollups, "create", { ...TERMS, code, sequencer: sequencer.account, input: new Uint8Array(0) }));
  const own = yield* waitFor((ledger) => rowsOf(ledger, rollups, "rollups").find((row) => row.sequencer === sequencer.account));
  const rollup = own.rollup as number;
  const closing = operation("closeAccount", { asset: FEE_ASSET, account: sequencer.account });
  yield send(claimant, slotsOf(rollups, "claim", { rollup, batches: 1, root: code }), closing);
  const { claim } = yield* waitFor((ledger) => rowsOf(ledger, rollups, "claims").find((row) => row.rollup === rollup));
  yield send(sequencer, slotsOf(rollups, "confirm", { rollup, claim: claim as number }));
  const account = { asset: FEE_ASSET, account: claimant.account };
  yield send(sequencer, operation("openAccount", account), operation("transfer", { ...account, amount: FUNDS / 2n }));
  yield send(claimant, slotsOf(rollups, "collect", {}));
}
