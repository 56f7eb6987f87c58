/** The slot that names a subaccount in events and in the tables of modules, from a proof. */

import type { Client } from "../../../client/modules/client.ts";
import { fail, withAdvice } from "../../../client/modules/failures.ts";
import type { ReadOptions } from "../../../client/modules/interface.ts";
import { rememberingBls } from "../../../client/runtime_bls.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { type ProvenSlot, verifySlot } from "../market_proof.ts";
import { readMarkets } from "../terms.ts";

/** The slot in a certified state that includes the client's writes and `minHeight`. Throws ClientError. */
export function provenSlot(client: Client, { owner, number }: SubaccountId, options?: ReadOptions): Promise<ProvenSlot> {
  return readMarkets<ProvenSlot>(
    client,
    async (rpc, _, light, minHeight) => {
      const shown = await rpc.subaccount({ owner, number });
      if (!shown.ok) return shown;
      const { certified } = shown.value;
      if (certified === undefined) return fail("notCertified");
      const state = await light.verifyStateRoot(certified);
      const validators = state.ok ? await light.trustOf(certified) : state;
      if (!validators.ok) return withAdvice(validators);
      const proven = verifySlot({ owner, number, certified }, { ...validators.trust, bls: rememberingBls(validators.trust.bls) });
      if (!proven.ok) return fail("wrongRoot");
      return proven.header.executedHeight < minHeight ? fail("behind") : { ok: true, value: proven.value };
    },
    options,
  );
}
