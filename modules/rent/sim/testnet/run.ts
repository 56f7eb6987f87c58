/** Opens the dormant accounts of a testnet, runs their keeper, lets owners come back with an ordinary payment, and checks that nobody has lost
 *  more than fees and rent. */

import { randomBytes } from "node:crypto";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import { openAccount, transfer } from "../../../../client/operations.ts";
import { type RentClient, rent } from "../../../../client/rent/index.ts";
import { ed25519PublicKeyOf } from "../../../../crypto/ed25519_sodium.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import type { FundedAccount } from "../../../../testnet/load/transactions.ts";
import { checkBooks, describeMoney, isHeld } from "../../../../testnet/modules/checks.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../testnet/modules/module_testnet.ts";
import { createSenders, type Senders } from "../../../../testnet/modules/senders.ts";
import { toHex } from "../../../../types/bytes.ts";
import { PRICE_MULTIPLE_MAX } from "../../../../types/fees/prices.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { COLD_ACCOUNT, LEASE_DAYS } from "../../../../types/rent/leaf.ts";
import { FIRST_MEMORY, runRound } from "../../commands/keeper/keeper.ts";

export interface DormantSettings {
  readonly dormant: number;
}

export interface ColdSummary {
  readonly evicted: number;
  readonly revived: number;
  /** COLD_ACCOUNT holds what the cold accounts had, and those who came back have lost only fees and rent. */
  readonly conserved: boolean;
}

interface Dormant {
  readonly senders: Senders;
  readonly keeper: Client;
  /** The ids that the keeper may evict. An owner who comes back leaves it, so that all leaves have the same amount. */
  readonly sleeping: Set<AccountId>;
  /** Those who have a key, and have not come back yet. */
  readonly owners: FundedAccount[];
  readonly returned: AccountId[];
}

const AMOUNT = 100_000n;
const OPENINGS_PER_TRANSACTION = 500;
const OWNERS_MAX = 1_000;
const RETURNING_AT_ONCE = 2;
/** In light traffic, 200 owners last an hour. */
const RETURN_MS = { light: 7_500, other: 250 } as const;
/** The slots of a revival and of the payment. */
const SLOTS_TO_RETURN = 8;
const CHECKED_MAX = 32;

export async function startDormant({ dormant }: DormantSettings, context: ModuleContext): Promise<ModuleRun> {
  const senders = createSenders(context, (await loadBlsBackend()).suite);
  const keeper = senders.clientOf(context.accounts[0] as FundedAccount);
  const owners = Array.from({ length: Math.min(OWNERS_MAX, Math.ceil(dormant / 10)) }, () => {
    const seed = new Uint8Array(randomBytes(32));
    return { seed, firstNonce: 0, account: toHex<AccountId>(ed25519PublicKeyOf(seed)) };
  });
  const ids = Array.from({ length: dormant }, (_, index) => owners[index]?.account ?? toHex<AccountId>(randomBytes(32)));
  const { feeAsset: asset } = (await keeper.chain()).genesis.parameters;
  for (let at = 0; at < dormant; at += OPENINGS_PER_TRANSACTION) {
    const open = (account: AccountId) => [openAccount({ account, asset }), transfer({ to: account, asset, amount: AMOUNT })];
    await senders.require(keeper, ids.slice(at, at + OPENINGS_PER_TRANSACTION).flatMap(open));
  }
  const run: Dormant = { senders, keeper, sleeping: new Set(ids), owners, returned: [] };
  const lapseMs = LEASE_DAYS * (await statusOf(keeper)).dayMs;
  context.say(`${dormant} accounts lapse in ${Math.ceil(lapseMs / 1_000)} s`);
  if (context.isMeasured && context.isLight !== true && lapseMs <= LEASE_DAYS * 1_000) await context.pause(lapseMs);
  keep(run);
  const returnMs = RETURN_MS[context.isLight === true ? "light" : "other"];
  for (let count = 0; count < RETURNING_AT_ONCE; count++) senders.repeat(returnMs, () => comeBack(run).catch(unlessUnanswered));
  let sent = 0;
  return {
    openTransactions: () => senders.executed + sent,
    async stop() {
      await senders.stop();
      const { revived, segmentCount } = await statusOf(keeper).catch(() => ({ revived: 0, segmentCount: 0 }));
      sent = revived + run.returned.length + segmentCount;
    },
    conclude: () => conclude(run),
  };
}

const statusOf = (client: Client) => client.use(rent).rent.status();

/** Faults of the testnet make calls fail. The final check does not depend on any of them. */
function unlessUnanswered(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
}

/** The keeper leaves the accounts of other traffic alone, since those do not revive. */
function keep({ senders, keeper, sleeping }: Dormant): void {
  const all = keeper.use(rent).rent;
  const own: RentClient = {
    ...all,
    async *lapsed(options) {
      for await (const page of all.lapsed(options)) yield page.filter(({ account }) => sleeping.has(account));
    },
  };
  const options = { rent: own, account: keeper.account, hotMax: 0, batchMin: 1, isDryRun: false, signal: senders.signal };
  let memory = FIRST_MEMORY;
  senders.repeat(1_000, async () => {
    memory = (await runRound(options, memory).catch(unlessUnanswered))?.memory ?? memory;
  });
}

async function comeBack({ senders, keeper, sleeping, owners, returned }: Dormant): Promise<void> {
  const owner = owners.pop();
  if (owner === undefined) return;
  const isOpen = (await keeper.use(rent).rent.lease({ account: owner.account })) !== undefined;
  if (isOpen) return void owners.unshift(owner);
  sleeping.delete(owner.account);
  await senders.clientOf(owner).pay({ to: keeper.account as AccountId, amount: 1n, sealed: false, prove: false });
  returned.push(owner.account);
}

export async function conclude({ keeper, sleeping, returned }: Dormant): Promise<ModuleReport> {
  const { feePerTransaction, feePerOperation } = (await keeper.chain()).genesis.parameters;
  const { hasDynamicFees, executedHeight: minHeight } = await keeper.read((rpc) => rpc.status());
  const { evicted, revived, rentPerDay, today, hot, slots } = await keeper.use(rent).rent.status({ minHeight });
  const fees = (2 * feePerTransaction + SLOTS_TO_RETURN * feePerOperation) * (hasDynamicFees === true ? PRICE_MULTIPLE_MAX : 1);
  const lossMax = BigInt(fees + 2 * LEASE_DAYS * rentPerDay);
  async function ownedBy(account: AccountId): Promise<bigint> {
    const { units, cold } = await keeper.balance({ account, minHeight });
    return units + (cold?.units ?? 0n);
  }
  const [sleepers, back] = [[...sleeping].slice(0, CHECKED_MAX), returned.slice(0, CHECKED_MAX)];
  const check = await checkBooks({ name: "rent.conserved", count: 1 + sleepers.length + back.length, unit: "accounts" }, async () => {
    const now = await keeper.use(rent).rent.status({ minHeight });
    const losses = (await Promise.all(back.map(ownedBy))).map((owned) => AMOUNT - 1n - owned);
    const addsUp =
      (await ownedBy(COLD_ACCOUNT)) === AMOUNT * BigInt(now.evicted - now.revived) &&
      (await Promise.all(sleepers.map(ownedBy))).every((owned) => owned === AMOUNT) &&
      losses.every((loss) => loss >= 0n && loss <= lossMax);
    return addsUp ? undefined : `hot and cold money do not add up after ${now.evicted} evictions and ${now.revived} revivals`;
  });
  const summary: ColdSummary = { evicted, revived, conserved: isHeld(check) };
  return {
    summary: { days: today, hot, slots },
    text: `${today} days, ${hot} open accounts in ${slots} slots`,
    others: { cold: { summary, text: `${evicted} accounts evicted, ${revived} revived, ${describeMoney(check)}` } },
    checks: [check],
  };
}
