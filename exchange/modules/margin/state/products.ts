/** What may share an account (X421 to X424). A loss can spread only among the things in one account, so these rules keep it with those
 *  who chose that product. Nothing here changes the state. */

import { storesProducts } from "../versions.ts";
import { PRODUCTS, type Product } from "../wire/query_outputs.ts";
import type { Account, Contract } from "./records.ts";
import type { Store } from "./store.ts";

/** The group of the perpetuals that are not isolated, and of their series under portfolio margin. */
export const SHARED_GROUP = 0;
const COVERED_GROUP = -1;

/** Contracts may share an account if their groups are equal. An isolated perpetual is named by its fund, which a successor keeps (X274).
 *  Its series draw on that fund too unless they are covered, so they form a further group. */
export function groupOf({ isCovered, perpetual, fundSlot, rules }: Contract): number {
  if (isCovered) return COVERED_GROUP;
  return perpetual.isIsolated ? 2 * fundSlot + (rules === undefined ? 0 : 1) : SHARED_GROUP;
}

/** The group in which an account has lots, orders or triggers. They are all in one, so the first decides. */
export function heldGroupOf(store: Store, { positions, triggers }: Account): number | undefined {
  const contract = positions[0]?.contract ?? (triggers[0] && store.contract(triggers[0].market));
  return contract && groupOf(contract);
}

/** X421: whether an account may gain lots, orders or triggers in this contract. If not, it can still reduce what it has. */
export function mayHold(store: Store, account: Account, contract: Contract): boolean {
  const group = groupOf(contract);
  if (account.collateral !== undefined && !allowsCollateral(store, group)) return false;
  return (heldGroupOf(store, account) ?? group) === group;
}

/** X422: whether an account may gain collateral. One that has some can always add to it. */
export function mayPost(store: Store, account: Account): boolean {
  const group = heldGroupOf(store, account);
  return group === undefined || account.collateral !== undefined || allowsCollateral(store, group);
}

/** X424: the group that an account's offer covers. Without a name it is the shared one, or dust in an isolated contract could take every
 *  idle backstop away from all the others. */
export function offeredGroupOf(store: Store, account: Account): number {
  const held = heldGroupOf(store, account);
  if (held !== undefined || !storesProducts(store.context.api.version)) return held ?? SHARED_GROUP;
  // In words: `setBackstop` asks this for every offer, and its gas does not cover a key in text for each.
  const { offerProducts } = store.context.tables;
  const entry = store.keys.entryIn(offerProducts, account);
  if (entry === 0) return SHARED_GROUP;
  const value = new Uint32Array(2);
  offerProducts.readValue(entry, value, 0);
  const [fundSlot = 0, isSeries = 0] = value;
  return 2 * fundSlot + isSeries;
}

/** X424: whether an account may hold any contract that can be taken over. */
export function mayTakeOver(store: Store, account: Account): boolean {
  const group = offeredGroupOf(store, account);
  return group !== COVERED_GROUP && (account.collateral === undefined || allowsCollateral(store, group));
}

/** X425: the accounts that have collateral beside lots, orders or triggers, by slot. */
export function mixedAccountsOf(store: Store): Account[] {
  store.watch.refresh();
  const accounts = store.accountsAt(store.watch.scanned.slots());
  return accounts.filter(({ collateral, positions, triggers }) => collateral !== undefined && positions.length + triggers.length > 0);
}

export function productsOf({ positions, triggers, collateral }: Account): Product[] {
  const held = new Set(positions.map(({ contract }) => productOf(contract)));
  if (triggers.length > 0) held.add("perpetuals");
  if (collateral !== undefined) held.add("collateral");
  return PRODUCTS.filter((product) => held.has(product));
}

function productOf({ rules, isCovered }: Contract): Product {
  if (rules === undefined) return "perpetuals";
  return isCovered ? "series" : "portfolioSeries";
}

const allowsCollateral = (store: Store, group: number): boolean => group === SHARED_GROUP && !store.isSegregated;
