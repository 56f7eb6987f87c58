/** Checks a ledger after each block against the model, and the invariant of X116: the module's account has exactly what it owes. */

import { postedOf } from "../../../../chaos/modules/posted.ts";
import * as reading from "../../../../chaos/modules/reading.ts";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule, TableReader, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { ModuleEvent } from "../../../../types/modules/event.ts";
import { COLD_ACCOUNT } from "../../../../types/rent/leaf.ts";
import { changesOf } from "../../../../types/revisions.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { settlement } from "../api.ts";
import { type Register, type SettlementEvent, SettlementModel } from "./model.ts";

type Owed = ValuesOf<typeof settlement.tables.owed.key> & ValuesOf<typeof settlement.tables.owed.value>;

export const eventsOf = (events?: readonly ModuleEvent[]): readonly SettlementEvent[] => reading.eventsOf(settlement, events);

/** It learns of accounts from the events and the subaccounts. `known` are more of them. */
export function createTestOracle(
  { ledger, feeAsset }: { readonly ledger: Ledger; readonly feeAsset: number },
  known: Iterable<AccountId> = [],
): TestOracle {
  const model = new SettlementModel();
  const accounts = new Set(known);
  let heldByModules: ReadonlySet<string> = new Set();
  let cold: ReadonlyMap<number, bigint> = new Map();
  return {
    follow({ timeMs }, { moduleEvents, moduleFailures = [] }) {
      const active = activeOf(ledger, settlement);
      if (active === undefined) return undefined;
      const failure = moduleFailures.find(({ module }) => module === settlement.name);
      if (failure !== undefined) return `settlement.${failure.handler} failed: ${failure.message}`;
      for (const event of eventsOf(moduleEvents)) {
        const error = model.apply(event, timeMs);
        if (error !== undefined) return error;
        if (event.name === "offered") accounts.add(event.maker).add(event.taker);
        if (event.name === "dividendPaid" && model.dividends.get(event.asset)?.register?.accounts.has(event.account) === false)
          accounts.add(event.account);
      }
      const silent = findSilentOmission(ledger, eventsOf(moduleEvents), heldByModules);
      if (silent !== undefined) return silent;
      heldByModules = assetsInModules(ledger);
      const evicted = [...cold].find(([asset, before]) => postedOf(ledger, COLD_ACCOUNT, asset) > before);
      if (evicted !== undefined) return `X119: a holder of the admitted asset ${evicted[0]} has gone cold`;
      cold = coldSharesOf(ledger, feeAsset);
      const owed = entriesOf<Owed>(active.tables.owed as TableReader);
      for (const dividend of model.dividends.values())
        if (dividend.due === undefined) dividend.register = registerOf(ledger, dividend, { model, owed, accounts });
      return findImbalance(ledger, active, { model, owed, feeAsset });
    },
  };
}

/** X119: by asset, the cold amounts that must not grow. */
function coldSharesOf(ledger: Ledger, feeAsset: number): ReadonlyMap<number, bigint> {
  const assets = changesOf(ledger.modules.revision).admittedAssetsPinned ? (ledger.service("markets") as MarketsReader).assets() : [];
  return new Map(assets.filter(({ asset }) => asset !== feeAsset).map(({ asset }) => [asset, postedOf(ledger, COLD_ACCOUNT, asset)]));
}

/** As "module asset": the admitted assets in the accounts of modules whose holders get no dividend. */
function assetsInModules(ledger: Ledger): ReadonlySet<string> {
  const assets = (ledger.service("markets") as MarketsReader).assets();
  const modules = ledger.modules.active.filter(({ api }) => api.legacy === undefined && !["settlement", "lending"].includes(api.name));
  return new Set(
    modules.flatMap(({ api, account }) =>
      assets.flatMap(({ asset }) => (postedOf(ledger, account, asset) > 0n ? [`${api.name} ${asset}`] : [])),
    ),
  );
}

/** X119: a module that had the asset before and after the block had it at the announcement, unless all of it left and came back. */
function findSilentOmission(ledger: Ledger, events: readonly SettlementEvent[], before: ReadonlySet<string>): string | undefined {
  if (!changesOf(ledger.modules.revision).dividendsAskModules) return undefined;
  for (const event of events) {
    if (event.name !== "dividendAnnounced" || event.isPartial) continue;
    const held = [...assetsInModules(ledger)].find((each) => before.has(each) && each.endsWith(` ${event.asset}`));
    if (held !== undefined) return `X119: a dividend that is not partial skips the holders in ${held.split(" ")[0]}`;
  }
  return undefined;
}

function findImbalance(
  ledger: Ledger,
  { account, tables }: ActiveModule,
  { model, owed, feeAsset }: { readonly model: SettlementModel; readonly owed: readonly Owed[]; readonly feeAsset: number },
): string | undefined {
  const offers = entriesOf<{ readonly deposit: bigint }>(tables.offers as TableReader);
  const [open, counts] = [model.offers.size, [offers.length, tables.expiries?.count, (tables.parties?.count ?? 0) / 2]];
  if (counts.some((count) => count !== open)) return `X51: ${open} offers are open, and the tables have ${counts}`;
  if (model.dividends.size === 0 && (tables.notes?.count !== 0 || tables.claims?.count !== 0))
    return "X118: notes or claims have outlived their dividend";
  const kept = new Map<string, bigint>();
  for (const { asset, account: owner, amount } of escrowOf(model, owed)) kept.set(owner + asset, (kept.get(owner + asset) ?? 0n) + amount);
  const escrow = entriesOf<Owed>(tables.escrow as TableReader);
  if (escrow.length !== kept.size || escrow.some((each) => kept.get(each.account + each.asset) !== each.amount))
    return "X119: the escrow differs from the offers and debts";
  const locked = model.locked();
  const deposits = [...offers, ...owed].map(({ deposit }) => ({ asset: feeAsset, amount: deposit }));
  for (const { asset, amount } of [...owed, ...deposits]) locked.set(asset, (locked.get(asset) ?? 0n) + amount);
  for (const { asset } of ledger.query("assets", { from: 0, count: 16 })) {
    const [has, owes] = [postedOf(ledger, account, asset), locked.get(asset) ?? 0n];
    if (has !== owes) return `X116: the module has ${has} of asset ${asset}, and owes ${owes}`;
  }
  return undefined;
}

const escrowOf = ({ offers }: SettlementModel, owed: readonly Owed[]): readonly Omit<Owed, "deposit">[] => [
  ...Array.from(offers.values(), (each) => ({ account: each.maker, asset: each.giveAsset, amount: each.giveAmount })),
  ...owed,
];

function registerOf(
  ledger: Ledger,
  { asset, payAsset }: { readonly asset: number; readonly payAsset: number },
  from: { readonly model: SettlementModel; readonly owed: readonly Owed[]; readonly accounts: ReadonlySet<AccountId> },
): Register {
  const markets = ledger.service("markets") as MarketsReader;
  const grainOf = (of: number): bigint => 10n ** BigInt(markets.assets().find((each) => each.asset === of)?.grainDigits ?? 0);
  const holdings = [];
  const open = ledger.query("tableSizes").find(({ table }) => table === "subaccounts")?.count ?? 0;
  for (let slot = 1; holdings.length < open; slot++) {
    const id = markets.subaccountAt(slot);
    if (id === undefined || markets.subaccount(id)?.slot !== slot) continue;
    const { free = 0, reserved = 0 } = markets.holding({ ...id, asset }) ?? {};
    holdings.push({ owner: id.owner, held: BigInt(free + reserved) * grainOf(asset) });
  }
  const [described] = ledger.query("assets", { from: asset, count: 1 });
  const issuer = described?.issuer as AccountId;
  const owners = new Set([...from.accounts, ...holdings.map(({ owner }) => owner), ...from.owed.map(({ account }) => account)]);
  const accounts = new Map(Array.from(owners, (account) => [account, account === issuer ? 0n : postedOf(ledger, account, asset)]));
  const escrow = escrowOf(from.model, from.owed);
  for (const each of escrow) if (each.asset === asset) accounts.set(each.account, (accounts.get(each.account) ?? 0n) + each.amount);
  // X119: nothing is paid for what the kernel and modules hold, such as the cash of margin accounts.
  for (const owner of owners) if (isReserved(owner)) accounts.delete(owner);
  const owned = holdings.filter(({ owner }) => !isReserved(owner));
  return { supply: -postedOf(ledger, issuer, asset), accounts, holdings: owned, payGrain: grainOf(payAsset) };
}

/** The ids of the kernel and of modules begin with the text "sealstone ". */
const isReserved = (account: string): boolean => account.startsWith("7365616c73746f6e6520");

const entriesOf = <Entry>(table: TableReader) => reading.rowsIn(table) as readonly Entry[];
