/** ZK13: compares each block with the model, and checks that the hidden balances add up to each escrow, and that each commitment has
 *  its account. */

import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { viewOf } from "./chain_view.ts";
import { type Balances, createModels, plainBalanceOf } from "./model.ts";

export function createTestOracle({ ledger, openLedger }: Pick<TestOracleContext, "ledger" | "openLedger">): TestOracle {
  const known: Balances = new Map();
  const twin = openLedger(...createModels(known));
  return {
    follow(block, { stateRoot, receipts }) {
      const modelled = twin.execute(block);
      const codesOf = (all: typeof receipts): string => all.map(({ operationCodes }) => operationCodes[0]).join();
      const [codes, expected] = [codesOf(receipts), codesOf(modelled.receipts)];
      if (codes !== expected) return `ZK13: the results are ${codes}, and those of the model of validity ${expected}`;
      return modelled.stateRoot === stateRoot ? findError(ledger, known) : "ZK13: the state differs from that of the model of validity";
    },
  };
}

function findError(ledger: Ledger, known: Balances): string | undefined {
  const { rollups = [], account: holder, commitments = 0 } = viewOf(ledger) ?? {};
  if (commitments > rollups.flatMap(({ accounts }) => accounts.filter(({ commitment }) => commitment)).length)
    return "ZK16: a commitment has outlived its account";
  for (const { rollup, asset, escrow, accounts } of rollups) {
    const owned = accounts.reduce((sum, { account }) => sum + account.waiting + (plainBalanceOf(known, account) ?? escrow + 1n), 0n);
    if (owned !== escrow) return `ZK10: the accounts of rollup ${rollup} own ${owned}, and its escrow is ${escrow}`;
    const owed = rollups.reduce((sum, each) => sum + (each.asset === asset ? each.escrow : 0n), 0n);
    const held = holder && ledger.query("account", { account: holder, asset }).record?.available;
    if ((held || 0n) < owed) return `ZK10: the module holds less of asset ${asset} than it owes`;
  }
  return undefined;
}
