/** The money that builders move, recomputed from reported receipts: bonds, bids and the proposer's share. Assumes that no account overflows. */

import type { ReceiptBank, ReceiptRules } from "../../../chaos/workload/module_model.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { BUILDER_BOND_ACCOUNT, OPERATION_KINDS } from "../../../types/transactions/transaction.ts";

const KINDS: readonly number[] = [OPERATION_KINDS.builderRegister, OPERATION_KINDS.builderUnbond, OPERATION_KINDS.builderWithdraw];

export function createReceiptRules({ parameters: { feeAsset: asset } }: Genesis, bank: ReceiptBank): ReceiptRules {
  const bonds = new Map<string, { amount: bigint; readonly recipient: string }>();
  /** The fee recipient of the current block's builder, and its credits before the open lane. */
  let recipient = "";
  let creditsBefore = 0n;

  function pay({ builder, proposer }: BuiltBlock, amount: bigint): string | undefined {
    const bond = bonds.get(builder);
    if (bond === undefined || bond.amount < amount) return `builder ${builder} owes ${amount}, which its bond does not cover`;
    if (!bank.hasFeeAccount(proposer)) return undefined;
    bond.amount -= amount;
    return bank.move({ payer: BUILDER_BOND_ACCOUNT, payee: proposer, asset, amount });
  }

  return {
    owns: ({ kind }) => KINDS.includes(kind),
    apply({ kind, account, amount }, sender) {
      const bonded = bonds.get(sender)?.amount ?? 0n;
      if (kind === OPERATION_KINDS.builderUnbond) return bonds.has(sender) ? undefined : "its sender is no builder";
      if (kind === OPERATION_KINDS.builderRegister) {
        bonds.set(sender, { amount: bonded + amount, recipient: account });
        return bank.move({ payer: sender, payee: BUILDER_BOND_ACCOUNT, asset, amount });
      }
      bonds.delete(sender);
      return bank.move({ payer: BUILDER_BOND_ACCOUNT, payee: sender, asset, amount: bonded });
    },
    beginBlock(built) {
      recipient = (built && bonds.get(built.builder)?.recipient) ?? "";
      return built && pay(built, built.value);
    },
    feeRecipient: () => (bank.hasFeeAccount(recipient) ? recipient : undefined),
    beginOpenLane() {
      creditsBefore = bank.creditsOf(recipient);
    },
    endBlock(built) {
      const gained = bank.creditsOf(recipient) - creditsBefore;
      if (built?.share === undefined || gained <= 0n) return undefined;
      const { amount, gain } = built.share;
      return pay(built, gained < gain ? (amount * gained) / gain : amount);
    },
  };
}
