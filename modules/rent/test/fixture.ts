/** A small chain with rent, which the model without eviction follows. */

import { strictAudit } from "../../../ledger/modules/ledger_audit.ts";
import { assert } from "../../../types/assert.ts";
import { FEE_ASSET, idOf, RentChain, TOKEN } from "../sim/chain.ts";
import { RentModel } from "../sim/model.ts";
import { evict } from "../sim/slots.ts";

export const [KEEPER, ANN, BOB, CAT] = ["keeper", "ann", "bob", "cat"].map(idOf);
export const [FEE, RENT, DEPOSIT, FUNDS] = [10n, 360n, 100n, 100_000n];
export const feeKey = (account) => ({ account, asset: FEE_ASSET });
export const tokenKey = (account) => ({ account, asset: TOKEN });
export const sleepers = (count) => Array.from({ length: count }, (_, index) => idOf(`sleeper ${index}`));

export function openFixture({ more = [], parameters = {}, ...options } = {}) {
  const funded = [KEEPER, ANN, BOB].flatMap((id) => [feeKey(id), tokenKey(id)]).map((key) => ({ ...key, amount: FUNDS }));
  const chain = new RentChain({
    audit: strictAudit,
    balances: [...funded, ...more],
    parameters: { accountDeposit: DEPOSIT, ...parameters },
    rent: { rentPerDay: 2, dayMs: 1_000 },
    ...options,
  });
  const model = new RentModel(chain.openLedger(), FEE_ASSET);
  chain.onBlock = (block, result) => {
    const error = model.follow(chain.ledger, block, result);
    assert(error === undefined, error);
  };
  return chain;
}

export function evictAll(chain, keys) {
  for (let at = 0; at < keys.length; at += 512) assert(chain.send(KEEPER, evict(keys.slice(at, at + 512))) === "ok", "they have lapsed");
}

/** Goes on with a new ledger that has loaded the snapshot. */
export function restart(chain, snapshot = chain.ledger.snapshot()) {
  chain.ledger = chain.openLedger();
  assert(chain.ledger.restore(snapshot), "the snapshot restores");
}
