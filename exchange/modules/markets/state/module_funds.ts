/** X83: moves funds between a module's ledger account and a subaccount, through the vault (X4). */

import { AMOUNT_WORDS } from "../../../../ledger/bank/amounts.ts";
import { accountKey } from "../../../../ledger/genesis_state.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import { assert } from "../../../../types/assert.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { GRAINS_MAX } from "../limits.ts";
import { writeGrains } from "./integers.ts";
import { MARKET_ASSET } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

/** Positive `grains` are a deposit, and negative ones a withdrawal. Returns false, and moves nothing, if either side refuses. */
export function moveModuleFunds(
  ledger: KernelState,
  state: MarketsState,
  { module, subaccount, asset, grains }: Readonly<Record<"module" | "subaccount" | "asset" | "grains", number>>,
): boolean {
  const { accounts } = ledger;
  const { assets, holdings } = state;
  const slot = assets.find(Uint32Array.of(asset));
  const held = assets.getInteger(slot, MARKET_ASSET.held) + grains;
  const amount = new Uint32Array(AMOUNT_WORDS);
  const digits = assets.get(slot, MARKET_ASSET.grainDigits);
  const isTooMuch = state.heldEverywhere(slot) + grains >= GRAINS_MAX;
  if (slot === 0 || isTooMuch || !writeGrains(amount, 0, { grains: Math.abs(grains), digits })) return false;
  const ownKey = accountKey(moduleAccountOf(module), asset);
  const mayOpen = grains < 0 && !ledger.isAccountTableFull;
  const own = accounts.find(ownKey) || (mayOpen ? ledger.openAccount(ownKey, { isIssuer: false }) : 0);
  const vault = accounts.find(accountKey(MARKETS_ACCOUNT, asset));
  const [payer, payee] = grains > 0 ? [own, vault] : [vault, own];
  if (own === 0 || !accounts.hasFunds(payer, amount, 0)) return false;
  if (!accounts.canDebit(payer, amount, 0) || !accounts.canCredit(payee, amount, 0)) return false;
  const isExact = accounts.move(payer, payee, amount, 0);
  assert(isExact, "L7: what was found in range does not carry");
  accounts.intake?.add(payee, amount, 0);
  assets.setInteger(slot, MARKET_ASSET.held, held);
  holdings.change(holdings.open(subaccount, asset), grains, 0);
  return true;
}
