/** CL62: a lender's shares and their value, from proofs. A node that reported a low value would turn a small redemption into a whole one. */

import type { Client } from "../../../../client/modules/client.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import type { ProofResult } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { notSent } from "../../../client/markets/funding.ts";
import { provenMarks } from "../../../client/markets/proven_marks.ts";
import { margin } from "../../margin/api.ts";
import { lending } from "../api.ts";

interface Lender {
  readonly owner: AccountId;
  readonly asset: number;
}

const WHAT = { what: "The value of the shares could not be proven" };
const ATTEMPTS_MAX = 3;

const proven = async <Value>(proving: Promise<ProofResult<Value>>) => orThrow(await proving, WHAT);

/** X113, with the value in scaled base units. Throws ClientError. */
export async function provenShares(client: Client, lender: Lender): Promise<{ readonly shares: bigint; readonly value: number }> {
  const tables = client.use(lending).lending;
  const { asset } = lender;
  const { shares = 0n } = (await proven(proveLatestEntry(tables.shares, lender))).value ?? {};
  if (shares === 0n) return { shares, value: 0 };
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const { value: pool, height: minHeight } = await proven(proveLatestEntry(tables.reserves, { asset }));
    if (pool === undefined) break;
    const { equity, height } = await provenEquity(client, { asset, slot: pool.slot, minHeight });
    // The rows may be of different states, and a supply, a payment or a trade in collateral between them would falsify the price.
    const { value: later } = await proven(tables.reserves.prove({ asset }, { minHeight: height }));
    if (later?.shares === pool.shares && later.seized === pool.seized && later.sold === pool.sold)
      return { shares, value: Number((shares * BigInt(Math.max(0, equity))) / pool.shares) };
  }
  throw notSent("behind", "The pool changed while it was read. Try again.");
}

/** The pool's cash and the collateral that it has seized. `height` is that of the newest state among the proofs. */
async function provenEquity(client: Client, { asset, slot, minHeight }: Readonly<Record<"asset" | "slot" | "minHeight", number>>) {
  const [{ holdings, listings }, { funds, accounts }] = [client.use(lending).lending, client.use(margin).margin];
  const how = { minHeight };
  const [fund, { spots }] = await Promise.all([proven(funds.prove({ feed: 0, asset }, how)), provenMarks(client)]);
  const account = await proven(accounts.prove({ owner: moduleAccountOf(margin.id), subaccount: fund.value?.subaccount ?? 0 }, how));
  const markets = spots.filter(({ quote }) => quote === asset);
  const seized = await Promise.all(
    markets.map(async ({ slot: market }) => {
      const { value: held, height } = await proven(holdings.prove({ slot, market }, how));
      const listing = held && (await proven(listings.prove({ market }, how))).value;
      return { value: (held?.lots ?? 0) * (listing?.lotValue ?? 0), height };
    }),
  );
  const { cash = 0, debt = 0 } = account.value ?? {};
  return {
    equity: seized.reduce((sum, { value }) => sum + value, cash - debt),
    height: Math.max(account.height, ...seized.map(({ height }) => height)),
  };
}
