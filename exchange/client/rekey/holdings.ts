/** AK14: what an account has in the modules that use its key outside transactions, and what that means for a change of keys. A client
 *  that proves terms takes the pools, rollups and accounts from proofs (CL64). The functions throw ClientError. */

import type { Client } from "../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../client/modules/errors.ts";
import type { ModuleOperation, ReadOptions, TableClient } from "../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../client/modules/latest_proof.ts";
import { moduleVersion } from "../../../client/modules/versions.ts";
import { hasPresentKeys, publicKeyOf, viewSignersOf } from "../../../client/rekey/present_key.ts";
import type { Signer } from "../../../client/signer.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { TableApi } from "../../../types/modules/declaration.ts";
import { isActiveVersion, isFirstVersion } from "../../../types/modules/version_numbers.ts";
import { hidden } from "../../modules/hidden/api.ts";
import { POOLS_MAX } from "../../modules/hidden/wire/terms.ts";
import { rollups } from "../../modules/rollups/api.ts";
import { validity, validityV1 } from "../../modules/validity/api.ts";

/** A hidden account, or one of private transfers. `signs`: its owner signs something for it outside transactions. */
interface PrivateAccount {
  readonly name: string;
  readonly signs: boolean;
}

type KeyOf<T extends TableApi> = Parameters<TableClient<T>["prove"]>[0];

const READ = { what: "What the account has in other modules could not be read" } as const;
const [PAGE, PAGES_MAX] = [100, 100];
/** It bounds the fees that strangers can cause by creating rollups. */
const ROLLUPS_MAX = 32;
/** The least fuel, and a method that has no effects. */
const EMPTY_CALL = { asset: 0, amount: 0n, fuel: 50_000, method: "describe", input: new Uint8Array(0) } as const;

export const privateAccountsOf = async (client: Client, owner: AccountId, options: ReadOptions): Promise<readonly PrivateAccount[]> =>
  (await Promise.all([hiddenAccountsOf(client, owner, options), transferAccountsOf(client, owner, options)])).flat();

/** Throws with the reason "oldKeyNeeded" if the change would lock the owner out, or leave the old key in power. */
export async function checkChange(
  client: Client,
  { from, to }: Readonly<Record<"from" | "to", Signer>>,
  options: ReadOptions,
): Promise<void> {
  const owner = from.id as AccountId;
  const accounts = await privateAccountsOf(client, owner, options);
  const namesOf = (some: readonly PrivateAccount[]): readonly string[] => some.map(({ name }) => name);
  if (!(await hasPresentKeys(client, options))) {
    const used = (await rollupsOf(client, owner, options)).used.map((rollup) => `rollup ${rollup}`);
    const exposed = [...namesOf(accounts.filter(({ signs }) => signs)), ...used];
    const advice = "Take your money out of there first. A rollup stays in this list afterwards, so then change anyway.";
    if (exposed.length > 0) throw refusal(`Below revision 3 the old key would go on signing in ${exposed.join(", ")}.`, advice);
  }
  const kept = viewSignersOf(to).map(publicKeyOf);
  if (accounts.length > 0 && !viewSignersOf(from).every((signer) => kept.includes(publicKeyOf(signer)))) {
    const advice = "Close those accounts first, or keep all earlier seeds behind the new recovery key: NEWSEED:ACCOUNT:OLDSEED.";
    throw refusal(`The new key alone could not read your money in ${namesOf(accounts).join(", ")}.`, advice);
  }
}

/** AK13: operations that give the account's present key to the rollups that it has used, and to the oldest others, where it may have been
 *  paid. CL64: nothing refutes a node that reports a revision below 3, so a client that proves terms sends them there too. */
export async function keyEntriesOf(client: Client & { readonly account: AccountId }, options: ReadOptions) {
  const { used, oldest } = await rollupsOf(client, client.account, options);
  const isTaken = oldest.length > 0 && (await hasPresentKeys(client, options));
  const called = isTaken || client.provesTerms ? [...new Set([...used, ...oldest])].slice(0, ROLLUPS_MAX) : [];
  const { send } = client.use(rollups).rollups.operations;
  return { numbers: isTaken ? called : [], operations: called.map((rollup): ModuleOperation => send({ rollup, ...EMPTY_CALL })) };
}

const refusal = (why: string, advice: string): ClientError =>
  new ClientError(`${why} ${advice}`, { type: "notSent", reason: "oldKeyNeeded", advice });

async function hiddenAccountsOf(client: Client, owner: AccountId, options: ReadOptions): Promise<readonly PrivateAccount[]> {
  if (!isActiveVersion(await moduleVersion(client, hidden, options))) return [];
  const raw = client.use(hidden).hidden;
  const found: PrivateAccount[] = [];
  for await (const [pool, { kind, isLive, accounts }] of numberedRows(client, raw.pools, (pool) => ({ pool }), options)) {
    if ((isLive || accounts > 0) && (await hasRow(client, raw.accounts, { pool, owner }, options)))
      found.push({ name: `hidden pool ${pool}`, signs: isLive && kind === "margin" });
  }
  return found;
}

async function transferAccountsOf(client: Client, owner: AccountId, options: ReadOptions): Promise<readonly PrivateAccount[]> {
  const version = await moduleVersion(client, validity, options);
  if (!isActiveVersion(version)) return [];
  const raw = isFirstVersion(version) ? client.use(validityV1).validity : client.use(validity).validity;
  const found: PrivateAccount[] = [];
  for await (const [rollup] of numberedRows(client, raw.rollups, (rollup) => ({ rollup }), options)) {
    if (await hasRow(client, raw.owners, { rollup, owner }, options)) found.push({ name: `private rollup ${rollup}`, signs: true });
  }
  return found;
}

/** `used` has the rollups of the account's inbox entries, the newest first. If the node has no events, any rollup may have been used. */
async function rollupsOf(client: Client, sender: AccountId, options: ReadOptions) {
  if (!isActiveVersion(await moduleVersion(client, rollups, options))) return { used: [], oldest: [] };
  const raw = client.use(rollups).rollups;
  const oldest: number[] = [];
  for await (const [rollup] of numberedRows(client, raw.rollups, (rollup) => ({ rollup }), options)) {
    if (oldest.push(rollup) === ROLLUPS_MAX) break;
  }
  const countMax = oldest.length < ROLLUPS_MAX ? oldest.length : Number.POSITIVE_INFINITY;
  const used = new Set<number>();
  let before: string | undefined;
  for (let page = 0; page < PAGES_MAX && used.size < countMax; page++) {
    const read = await raw.events.queued({ where: { sender }, count: PAGE, before }, options);
    if (!read.ok) return { used: [...new Set([...used, ...oldest])], oldest };
    // No proof covers events, and rollups that a node makes up must not displace true ones.
    for (const { fields } of read.value.events) if (fields.rollup >= 1 && fields.rollup <= countMax) used.add(fields.rollup);
    before = read.value.next;
    if (before === undefined) break;
  }
  return { used: [...used], oldest };
}

/** The rows of a table that numbers them from 1 and never deletes one, so that the first absent number ends the list. `POOLS_MAX` ends
 *  it for a node whose word is taken. */
async function* numberedRows<T extends TableApi>(
  client: Client,
  table: TableClient<T>,
  keyOf: (number: number) => KeyOf<T>,
  options: ReadOptions,
) {
  for (let number = 1; number <= POOLS_MAX; number++) {
    const key = keyOf(number);
    const { value } = orThrow(await (client.provesTerms ? table.prove(key, options) : table.get(key, options)), READ);
    if (value === undefined) return;
    yield [number, value] as const;
  }
}

async function hasRow<T extends TableApi>(client: Client, table: TableClient<T>, key: KeyOf<T>, options: ReadOptions): Promise<boolean> {
  const read = await (client.provesTerms ? proveLatestEntry(table, key, options.signal) : table.get(key, options));
  return orThrow(read, READ).value !== undefined;
}
