/** Runs the dealers and the issuer of a testnet, and counts from the dealers' balances how many swaps have moved only one leg. */

import type { Check } from "../../../../../chaos/verdict/verdict.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient } from "../../../../../client/modules/interface.ts";
import { moduleCheckOf } from "../../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { admitAsset, deposit, openSubaccount } from "../../../../client/market_operations.ts";
import { UNIT } from "../../../../testnet/market_parameters.ts";
import { settlement } from "../../api.ts";

export interface SettlementSettings {
  /** In each second. */
  readonly offers: number;
  readonly dividends: number;
}

export interface SettlementSummary {
  readonly swapped: number;
  readonly swapsPerSecond: number;
  /** Swaps of which the dealers' balances show some legs, but not all. */
  readonly halfDone: number;
  /** What finished dividends have paid to holders, in units of the fee asset. */
  readonly paid: number;
}

type Dealer = Client & { readonly settlement: ModuleClient<typeof settlement> };
type Pair = Readonly<Record<"maker" | "taker", Dealer>>;

/** Neither leg is the fee asset, so fees and dividends leave these balances alone. */
const LEGS = { giveAsset: FEE_ASSET + 1, giveAmount: 1_000_000n, wantAsset: FEE_ASSET + 2, wantAmount: 2_500_000n };
const DIVIDEND = { asset: LEGS.giveAsset, payAsset: FEE_ASSET, amount: 10_000n * BigInt(UNIT), isPartial: true };
const [VALID_MS, NOTICE_MS, EVERY_MS] = [10_000, 4_000, 150];
const LIGHT_DIVIDEND_MS = 6_000;
const BATCH_MAX = 60;

export async function startSettlement({ offers, dividends }: SettlementSettings, context: ModuleContext): Promise<ModuleRun> {
  const senders = createSenders(context);
  const dealers = context.accounts.map((account) => senders.clientOf(account).use(settlement));
  const pairs = dealers.flatMap((maker, at) => (at % 2 === 0 ? [{ maker, taker: dealers[at + 1] as Dealer }] : []));
  const issuer = senders.clientOf(context.files.issuer).use(settlement);
  if (dividends > 0) {
    const admissions = [FEE_ASSET, DIVIDEND.asset].map((asset) => admitAsset({ asset, grainDigits: 0, unit: UNIT }));
    await senders.require(senders.clientOf(operatorOf(context.files)), admissions, ["assetAdmitted"]);
    const opening = [openSubaccount(), deposit({ asset: DIVIDEND.asset, grains: 10 ** 12 })];
    await Promise.all(dealers.map((dealer) => senders.require(dealer, opening, ["subaccountExists"])));
  }
  const before = await countsOf(issuer, pairs);
  const span = { fromMs: Date.now(), untilMs: Infinity };
  for (const pair of offers > 0 ? pairs : []) startPair(senders, pair, offers / pairs.length);
  let announced = 0;
  senders.repeat(context.isLight === true ? LIGHT_DIVIDEND_MS : 2 * EVERY_MS, async () => {
    const pending = announced < dividends ? await issuer.settlement.dividends.get({ asset: DIVIDEND.asset }) : undefined;
    if (pending?.ok !== true || pending.value !== undefined) return;
    const receipt = await senders.send(issuer, [issuer.settlement.operations.dividend({ ...DIVIDEND, recordMs: Date.now() + NOTICE_MS })]);
    if (receipt?.results[0] === "ok") announced++;
  });
  context.say(`${dealers.length} dealers make ${offers} offers a second, and the issuer pays ${dividends} dividends`);
  return {
    openTransactions: () => senders.executed,
    stop() {
      span.untilMs = Math.min(span.untilMs, Date.now());
      return senders.stop();
    },
    conclude: async () => summarize(issuer, { before, after: await countsOf(issuer, pairs), ...span }),
  };
}

function startPair(senders: Senders, { maker, taker }: Pair, perSecond: number): void {
  const [fromMs, account] = [Date.now(), taker.account as AccountId];
  let made = 0;
  senders.repeat(EVERY_MS, async () => {
    const count = Math.min(BATCH_MAX, Math.ceil((perSecond * (Date.now() - fromMs)) / 1_000) - made);
    const offer = maker.settlement.operations.offer({ ...LEGS, taker: account, expiryMs: Date.now() + VALID_MS });
    made += count;
    if (count > 0) await senders.send(maker, new Array(count).fill(offer));
  });
  senders.repeat(EVERY_MS, async () => {
    const read = await taker.settlement.offersOf({ account, from: 0 });
    const { accept, decline } = taker.settlement.operations;
    const open = (read.ok ? (read.value?.offers ?? []) : []).slice(0, 2 * BATCH_MAX);
    const answers = open.map(({ offer, isFirm }) => (isFirm ? accept({ offer, ...LEGS }) : decline({ offer })));
    if (answers.length > 0) await senders.send(taker, answers);
  });
}

/** Each of a pair's four balances, in swaps. They are read again if a transaction came between the reads. */
export async function countsOf(reader: Dealer, pairs: readonly Pair[]) {
  // The reader's validator may be behind a dealer's, and a deposit that it has yet to execute would count as half-done swaps.
  const heightOf = async (dealer: Dealer): Promise<number> => (await dealer.read((rpc) => rpc.status())).executedHeight;
  const fresh = { minHeight: Math.max(...(await Promise.all(pairs.flatMap(({ maker, taker }) => [maker, taker].map(heightOf))))) };
  const statusOf = async () => {
    const { offers, open, swapped = 0 } = readValue(await reader.settlement.status({}, fresh)) ?? {};
    return { swapped, mark: `${offers} ${open} ${swapped}` };
  };
  const balanceOf = async ({ account }: Dealer, asset: number): Promise<bigint> =>
    (await reader.read((rpc) => rpc.account({ account: account as AccountId, asset }, { nonces: 0 }), fresh)).available ?? 0n;
  async function legsOf({ maker, taker }: Pair): Promise<readonly number[]> {
    let locked = 0n;
    for (let from: number | undefined = 0; from !== undefined;) {
      const page: readonly { readonly offer: number }[] =
        readValue(await reader.settlement.offersOf({ account: maker.account ?? "", from }, fresh))?.offers ?? [];
      locked += BigInt(page.length) * LEGS.giveAmount;
      from = page.length === 0 ? undefined : (page.at(-1)?.offer ?? 0) + 1;
    }
    const delivered = [-(await balanceOf(maker, LEGS.giveAsset)) - locked, await balanceOf(taker, LEGS.giveAsset)];
    const paid = [await balanceOf(maker, LEGS.wantAsset), -(await balanceOf(taker, LEGS.wantAsset))];
    return [...delivered.map((units) => Number(units / LEGS.giveAmount)), ...paid.map((units) => Number(units / LEGS.wantAmount))];
  }
  for (;;) {
    const { swapped, mark } = await statusOf();
    const legs = await Promise.all(pairs.map(legsOf));
    if ((await statusOf()).mark === mark) return { swapped, legs };
  }
}

type Counts = Readonly<Record<"before" | "after", Awaited<ReturnType<typeof countsOf>>>>;

/** All four balances of a pair must have moved by the same number of swaps. */
export function checkSwaps({ before, after }: Counts): { readonly halfDone: number; readonly check: Check } {
  const moved = after.legs.map((legs, pair) => legs.map((count, leg) => count - (before.legs[pair]?.[leg] ?? 0)));
  const halfDone = moved.reduce((sum, legs) => sum + Math.max(...legs) - Math.min(...legs), 0);
  const error = halfDone === 0 ? undefined : `${halfDone} swaps have moved only some of their legs`;
  return { halfDone, check: moduleCheckOf({ name: "settlement.atomic", count: after.swapped - before.swapped, unit: "swaps" }, { error }) };
}

async function summarize(reader: Dealer, run: Counts & Readonly<Record<"fromMs" | "untilMs", number>>): Promise<ModuleReport> {
  const { before, after, fromMs, untilMs } = run;
  const swapped = after.swapped - before.swapped;
  const { halfDone, check } = checkSwaps(run);
  const ended = await eventsSince(reader.settlement.events.dividendEnded, fromMs);
  const paid = Number(ended.reduce((sum, { fields }) => sum + fields.paid, 0n)) / UNIT;
  const swapsPerSecond = Math.round((10_000 * swapped) / Math.max(1, untilMs - fromMs)) / 10;
  const summary: SettlementSummary = { swapped, swapsPerSecond, halfDone, paid };
  return {
    summary,
    text: `${swapped} swaps (${swapsPerSecond} a second), ${halfDone} half done; ${ended.length} dividends paid ${paid} units`,
    checks: [check],
  };
}
