/** The money that successful market operations move between ledger accounts. Trades move none: all deposits lie in one account. */

import type { ReceiptBank, ReceiptRules, Transfer } from "../../../../chaos/workload/module_model.ts";
import { assert } from "../../../../types/assert.ts";
import type { Genesis } from "../../../../types/genesis.ts";
import { decodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { FEE_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT } from "../../../../types/transactions/transaction.ts";

export function createReceiptRules({ markets, parameters }: Genesis, bank: ReceiptBank): ReceiptRules | undefined {
  if (markets === undefined) return undefined;
  const { subaccountFee } = markets;
  const { feeAsset, accountDeposit } = parameters;
  /** The size of a scaled base unit in an asset's smallest unit, by asset. */
  const grains = new Map<number, bigint>();

  function transferOf(operation: MarketOperation | undefined, sender: string): Transfer | undefined {
    switch (operation?.type) {
      case "subaccountOpen":
        return accountDeposit > 0n
          ? { payer: sender, payee: STORAGE_DEPOSIT_ACCOUNT, asset: feeAsset, amount: accountDeposit }
          : { payer: sender, payee: FEE_ACCOUNT, asset: feeAsset, amount: subaccountFee };
      case "subaccountClose":
        return { payer: STORAGE_DEPOSIT_ACCOUNT, payee: sender, asset: feeAsset, amount: accountDeposit };
      case "deposit":
      case "withdraw": {
        const grain = grains.get(operation.asset);
        assert(grain !== undefined, "only money of admitted assets moves");
        const [payer, payee] = operation.type === "deposit" ? [sender, MARKETS_ACCOUNT] : [MARKETS_ACCOUNT, sender];
        return { payer, payee, asset: operation.asset, amount: BigInt(operation.grains) * grain };
      }
      default:
        return undefined;
    }
  }

  return {
    owns: (operation) => decodeMarketOperation(operation) !== undefined,
    apply(encoded, sender) {
      const operation = decodeMarketOperation(encoded);
      if (operation?.type === "assetAdmit") grains.set(operation.asset, 10n ** BigInt(operation.grainDigits));
      // RW4: the deposit of a subaccount's row replaces `accountDeposit`.
      const transfer = accountDeposit > 0n && bank.hasRowDeposit(encoded) ? undefined : transferOf(operation, sender);
      return transfer && bank.move(transfer);
    },
  };
}
