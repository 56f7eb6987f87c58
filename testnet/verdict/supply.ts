/** TV10 No money is lost or made: in each asset, the other accounts hold exactly what the issuer has issued. No route lists the accounts, but
 *  the proof that a key is absent shows the next one, so the check walks through all of them. It runs after the measurement. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Check } from "../../chaos/verdict/verdict.ts";
import { messageOf } from "../../command/failure.ts";
import {
  type AccountRecord,
  accountProofCodec,
  accountTableRootFrom,
  decodeAccountRecord,
  type ProvenRecord,
} from "../../ledger/proofs/account_proof.ts";
import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { checkBooks, Unreadable } from "../modules/checks.ts";
import { runningMs } from "../processes/running_time.ts";

export interface AccountKey {
  readonly account: AccountId;
  readonly asset: number;
}

export interface SupplyOptions {
  /** Resolves with the proof of the key, and the height of its state. `attempt` counts from 0. Rejects if no validator gives one. */
  readonly prove: (key: AccountKey, attempt: number) => Promise<{ readonly proof: Uint8Array; readonly height: number }>;
  /** The state must be of this height at least. */
  readonly height: number;
  readonly pauseMs?: number;
}

/** The states that the proofs of one reading came from. */
interface Sources {
  readonly heights: Set<number>;
  readonly tableRoots: Set<string>;
}

const FIRST_KEY: AccountKey = { account: "0".repeat(64) as AccountId, asset: 0 };
const ASSET_MAX = 2 ** 32 - 1;
const ACCOUNTS_MAX = 1_000_000;
/** A busy validator refuses, and a state has proofs only once a later block names it. */
const ATTEMPTS_MAX = 300;
const WAIT_MS_MAX = 60_000;
const PAUSE_MS = 100;

/** A chain that cannot be read leaves it unchecked. */
export async function checkSupply(options: SupplyOptions): Promise<Check> {
  let count = 0;
  let readings = 0;
  const check = await checkBooks({ name: "supply", count: 1, unit: "accounts" }, async () => {
    const totals = new Map<number, { issued: bigint; held: bigint }>();
    const sources: Sources = { heights: new Set(), tableRoots: new Set() };
    count = 0;
    readings++;
    for await (const { asset, isIssuer, creditsPosted, debitsPosted } of accountsOf(options, sources)) {
      const total = totals.get(asset) ?? { issued: 0n, held: 0n };
      totals.set(asset, total);
      if (isIssuer) total.issued += debitsPosted - creditsPosted;
      else total.held += creditsPosted - debitsPosted;
      if (++count > ACCOUNTS_MAX) throw new Unreadable(`the chain has more than ${ACCOUNTS_MAX} accounts`);
    }
    const [asset, total] = [...totals].find(([, { issued, held }]) => issued !== held) ?? [];
    if (total === undefined) return undefined;
    // Money that moves during a reading is counted twice or not at all. The number keeps such readings from being equal.
    if (sources.heights.size > 1 && sources.tableRoots.size > 1) return `money moved between the accounts during reading ${readings}`;
    const { issued, held } = total;
    const difference = held < issued ? `${issued - held} are lost` : `${held - issued} came from nowhere`;
    return `${issued} smallest units of asset ${asset} were issued, and the accounts hold ${held}: ${difference}`;
  });
  return { ...check, count };
}

async function* accountsOf(options: SupplyOptions, sources: Sources): AsyncGenerator<AccountRecord> {
  for (let key: AccountKey | undefined = FIRST_KEY; key !== undefined;) {
    const found = await firstFrom(key, options, sources);
    if (found === undefined) return;
    yield found;
    key = keyAfter(found);
  }
}

/** The account with this key, or else the next one. */
async function firstFrom(key: AccountKey, options: SupplyOptions, sources: Sources): Promise<AccountRecord | undefined> {
  const { proof, height } = await proofOf(key, options);
  const decoded = accountProofCodec.decode(proof);
  if (!decoded.ok) throw new Unreadable(`the proof of account ${key.account} is malformed`);
  sources.heights.add(height);
  sources.tableRoots.add(toHex(accountTableRootFrom(decoded.value.records[0] as ProvenRecord, decoded.value)));
  // Slot 0 is the head of the list, and no account.
  const records = decoded.value.records.filter(({ slot }) => slot !== 0).map(({ record }) => decodeAccountRecord(record));
  return records.find(({ account, asset }) => account > key.account || (account === key.account && asset >= key.asset));
}

async function proofOf(key: AccountKey, { prove, height, pauseMs = PAUSE_MS }: SupplyOptions): ReturnType<SupplyOptions["prove"]> {
  let why = "";
  const untilMs = runningMs() + WAIT_MS_MAX;
  for (let attempt = 0; attempt < ATTEMPTS_MAX && runningMs() < untilMs; attempt++) {
    try {
      const proven = await prove(key, attempt);
      if (proven.height >= height) return proven;
      why = `the newest proofs are of height ${proven.height}, and not of ${height}`;
    } catch (error) {
      why = messageOf(error);
    }
    await sleep(pauseMs);
  }
  throw new Unreadable(`the accounts cannot be read: ${why}`);
}

function keyAfter({ account, asset }: AccountKey): AccountKey | undefined {
  if (asset < ASSET_MAX) return { account, asset: asset + 1 };
  const next = (BigInt(`0x${account}`) + 1n).toString(16).padStart(64, "0");
  return next.length > 64 ? undefined : { account: next as AccountId, asset: 0 };
}
