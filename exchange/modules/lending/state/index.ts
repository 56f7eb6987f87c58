/** Connects the lending module to the kernel, to margin and to the markets (SPEC.md). */

import { decoded, implement, type ModuleState } from "../../../../ledger/modules/interface.ts";
import { type Account, type CollateralRules, checkStep } from "../../margin/state/service.ts";
import type { Clearing } from "../../markets/state/service.ts";
import { lending } from "../api.ts";
import { LENDING_LIMITS, type LendingLimits } from "../limits.ts";
import type { Input, LendingContext, Outcome, Parts } from "./context.ts";
import { fundsOf } from "./funds.ts";
import { holdersOf, post, readCollateral, release, revalue } from "./holdings.ts";
import { listPlanned, loadListings, lowerCap, setCollateral } from "./listings.ts";
import {
  chargeBorrowing,
  chargeInterest,
  coverShortfall,
  creditOf,
  type LendingPool,
  poolOf,
  poolsOf,
  seize,
  shortfallOf,
} from "./pools.ts";
import { commitMoves, endSecond, planMoves } from "./prices.ts";
import { createQueries } from "./queries.ts";
import { bookSales, endSales, type Sales, sendSales } from "./sales.ts";
import { payRedemptions, redeem, supply } from "./shares.ts";

/** As in margin, the module's own limits bound its work: what a call reads again after a rollback differs between nodes. */
const UNLIMITED_WORK = Number.MAX_SAFE_INTEGER;
const HOOKS = ["operation", "query", "activate", "rebuild", "beginBlock", "endBlock", "callback"] as const;

export const state = lendingWithLimits(LENDING_LIMITS);

/** Other limits give other results, and so another chain. For tests that reach them. */
export function lendingWithLimits(limits: LendingLimits): ModuleState {
  return implement(lending, (context: LendingContext) => {
    const { store } = context.margin;
    const undone = {
      hasListing: false,
      undo() {
        undone.hasListing = true;
      },
    };
    const parts: Parts = { context, store, limits, listings: new Map(), undone };
    let sales: Sales = new Map();
    const handle = <K extends keyof typeof lending.operations>(name: K, handler: (parts: Parts, input: Input<K>) => Outcome) =>
      decoded(context, name, (input) => {
        store.sync();
        const outcome = handler(parts, input);
        if (outcome === "ok" && !store.isBalanced([])) throw new Error(`MC1: ${name} failed a check`);
        return outcome;
      });
    // The module clears no market, so the markets call nothing else of its clearing.
    const clearing: Pick<Clearing, "beforeTrading"> = {
      beforeTrading() {
        store.sync();
        const sent = sendSales(parts);
        store.flush();
        sales = sent;
      },
    };
    return {
      funds: fundsOf(parts),
      operations: {
        post: handle("post", post),
        release: handle("release", release),
        supply: handle("supply", supply),
        redeem: handle("redeem", redeem),
        setCollateral: handle("setCollateral", (_, input) => (context.venue.isApproved() ? setCollateral(parts, input) : "notApproved")),
        lowerCap: handle("lowerCap", lowerCap),
      },
      queries: createQueries(parts),
      callbacks: {
        clearing,
        hubPins: { isMarketPinned: (market: number) => context.tables.listings.has({ market }) },
      },
      activate() {
        register(parts);
        listPlanned(parts);
        store.flush();
      },
      rebuild: () => register(parts),
      beginBlock: () => beginBlock(parts),
      endBlock() {
        const sent = sales;
        if (sent.size === 0) return;
        sales = new Map();
        store.sync();
        bookSales(parts, sent);
        checkStep(store, "a sale of collateral");
      },
      work: Object.fromEntries(HOOKS.map((hook) => [hook, UNLIMITED_WORK])),
    };
  });
}

function beginBlock(parts: Parts): void {
  const { context, store } = parts;
  const periodOf = (timeMs: number): number => Math.floor(timeMs / (1_000 * context.parameters.periodSeconds));
  store.sync();
  endSales(parts);
  const due = poolsOf(parts).filter(({ record }) => periodOf(record.chargedMs) < periodOf(context.block.timeMs));
  for (const pool of due) {
    // GW9: a pool for which the hook has no work left stays due for the next block.
    if (!context.work.canStep) break;
    chargeInterest(parts, pool);
    coverShortfall(parts, pool);
    payRedemptions(parts, pool.asset);
  }
  if (due.length > 0) checkStep(store, "a charge of interest");
}

/** Margin is built before this module, so its accounts get their collateral here. */
function register(parts: Parts): void {
  const { store } = parts;
  const accountAt = (slot: number): Account => store.accounts[slot] as Account;
  const rules: CollateralRules = {
    read: (slot) => readCollateral(parts, slot),
    loadPrices() {
      if (parts.undone.hasListing) loadListings(parts);
    },
    planMoves: () => planMoves(parts),
    commitMoves: () => commitMoves(parts),
    watchPresent() {
      for (const listing of parts.listings.values()) listing.watched = listing.lotValue;
    },
    endSecond: () => endSecond(parts),
    seize: (slot, grains) => seize(parts, accountAt(slot), grains),
    revalue: (slot) => revalue(parts, accountAt(slot)),
    poolSlotOf: (asset) => poolOf(parts, asset)?.account.slot ?? 0,
    creditOf: (asset) => creditOf(parts, poolOf(parts, asset) as LendingPool),
    shortfallOf(asset) {
      const pool = poolOf(parts, asset);
      return pool === undefined ? 0 : shortfallOf(pool);
    },
    noteBorrowed: (slot, grains) => chargeBorrowing(parts, accountAt(slot), grains),
  };
  store.sync();
  store.collateral = rules;
  loadListings(parts);
  for (const account of [...holdersOf(parts), ...poolsOf(parts).map((pool) => pool.account)]) {
    account.collateral = rules.read(account.slot);
    store.watch.noteAccount(account.slot);
  }
}
