/** What operations on markets move between accounts of the ledger, once receipts say that they succeeded. Trade itself moves nothing there: all that is deposited
 *  lies in one account. */

import { assert } from "../../../types/assert.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { decodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../types/markets/markets.ts";
import { FEE_ACCOUNT, type Operation, STORAGE_DEPOSIT_ACCOUNT } from "../../../types/transactions/transaction.ts";

export interface MarketMoney {
  /** Undefined: it concerns no markets. */
  moneyOf(operation: Operation, sender: string): Moved | "none" | undefined;
}

export interface Moved {
  readonly payer: string;
  readonly payee: string;
  readonly asset: number;
  readonly amount: bigint;
}

/** Undefined: the chain has no markets. */
export function createMarketMoney({ markets, parameters }: Genesis): MarketMoney | undefined {
  if (markets === undefined) return undefined;
  const { feeAsset, accountDeposit } = parameters;
  /** Smallest units of a grain, by asset. */
  const grains = new Map<number, bigint>();
  return {
    moneyOf(operation, sender) {
      const asked = decodeMarketOperation(operation);
      switch (asked?.type) {
        case undefined:
          return undefined;
        case "assetAdmit":
          grains.set(asked.asset, 10n ** BigInt(asked.grainDigits));
          return "none";
        case "subaccountOpen":
          return accountDeposit > 0n
            ? { payer: sender, payee: STORAGE_DEPOSIT_ACCOUNT, asset: feeAsset, amount: accountDeposit }
            : { payer: sender, payee: FEE_ACCOUNT, asset: feeAsset, amount: markets.subaccountFee };
        case "subaccountClose":
          return { payer: STORAGE_DEPOSIT_ACCOUNT, payee: sender, asset: feeAsset, amount: accountDeposit };
        case "deposit":
        case "withdraw": {
          const grain = grains.get(asked.asset);
          assert(grain !== undefined, "only money of admitted assets moves");
          const [payer, payee] = asked.type === "deposit" ? [sender, MARKETS_ACCOUNT] : [MARKETS_ACCOUNT, sender];
          return { payer, payee, asset: asked.asset, amount: BigInt(asked.grains) * grain };
        }
        default:
          return "none";
      }
    },
  };
}
