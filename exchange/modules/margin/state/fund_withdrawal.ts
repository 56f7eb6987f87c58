/** Pays the insurance fund of a delisted contract to the venue's fee account (X335). */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { margin } from "../api.ts";
import { addCash, amountOf, changeHeld } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import type { Store } from "./store.ts";

export function withdrawFund(store: Store, { feed, asset }: ValuesOf<typeof margin.operations.withdrawFund>): Outcome {
  const { tables, markets, oracles, bank, emit } = store.context;
  const [firstFeed = 0] = oracles.numbersOf(feed);
  // The fund of feed 0 is a lending pool, whose money belongs to the lenders.
  const row = firstFeed === 0 ? undefined : tables.funds.get({ feed: firstFeed, asset });
  const fund = row && store.accounts[markets.subaccountOf(bank.account, row.subaccount)];
  if (fund === undefined) return "contractNotFound";
  // A fund has a position, if only an empty one, in every market that it insures.
  if (fund.positions.length > 0) return "contractExists";
  const { pool, cash: grains } = fund;
  if (grains <= 0 || grains > pool.held) return "badAmount";
  const to = markets.parameters.venue;
  bank.pay({ to, ...amountOf(pool, grains) });
  changeHeld(store, pool, -grains);
  addCash(store, fund, -grains);
  emit.fundWithdrawn({ feed, asset, to, grains });
  return "ok";
}
