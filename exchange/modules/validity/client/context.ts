/** What a wallet knows before it acts: the rollup and its own account, both proven, and its view key (ZK5). */

import { isNotFound, lacksRoute } from "../../../../client/http.ts";
import { type Asset, asInput } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, ReadOptions, TableClient } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import type { Session } from "../../../../client/modules/session.ts";
import { OLD_SEED_ADVICE, viewSignersOf } from "../../../../client/rekey/present_key.ts";
import type { Signer } from "../../../../client/signer.ts";
import { formatUnits, parseUnits } from "../../../../client/units.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import type { TableApi } from "../../../../types/modules/declaration.ts";
import { isFirstVersion } from "../../../../types/modules/version_numbers.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";
import { type AccountRecord, validity as api, type RollupRecord, validityV1 } from "../api.ts";
import { tagOf, unmaskBalance, viewKeyOf } from "../crypto/accounts.ts";
import type { TransferBatchScope } from "../crypto/transfer_batches.ts";
import { viewKeySigningBytes } from "../wire/batch.ts";
import { LATEST_VERSION, type Version } from "../wire/shapes.ts";

export interface Context {
  readonly client: Client;
  readonly session: Session;
  /** Of the latest version. `rawOf` gives that of the chain's. */
  readonly raw: ModuleClient<typeof api>;
}

/** Which rollup a call means. Both may be left out where only one fits. */
export interface RollupChoice {
  /** A symbol or a number. */
  readonly asset?: string | number | undefined;
  readonly rollup?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface Rollup extends Omit<RollupRecord, "asset"> {
  readonly chainId: ChainId;
  readonly rollup: number;
  readonly asset: Asset;
  /** Of the circuit, when the rollup was read. */
  readonly version: Version;
}

export interface OwnAccount {
  readonly rollup: Rollup;
  readonly scope: TransferBatchScope;
  readonly record: AccountRecord;
  readonly key: bigint;
  /** With waiting deposits. */
  readonly units: bigint;
  readonly height: number;
}

export const CHOICE_KEYS = ["asset", "rollup", "signal"] as const;
export const READ = { what: "The private rollup cannot be read" } as const;
const NO_KEY = "The view key does not come from this signer, whose signatures must be deterministic (RFC 8032).";
const SUCCESSOR_ADVICE =
  "On a successor chain that may learn your balance, give the id of the chain on which you opened the account as `earlierChain` (for commands: SEALSTONE_EARLIER_CHAIN).";

export const refusal = (reason: string, advice: string): ClientError =>
  new ClientError(`${advice} (${reason})`, { type: "notSent", reason, advice });

const firstVersions = new WeakMap<Client, Context["raw"]>();

/** ZK19: the module's client for a version. That of version 1 lacks what version 2 has added. */
export function rawOf({ client, raw }: Context, { version }: { readonly version: Version }): Context["raw"] {
  if (!isFirstVersion(version)) return raw;
  const first = firstVersions.get(client) ?? (client.use(validityV1).validity as unknown as Context["raw"]);
  firstVersions.set(client, first);
  return first;
}

/** One node's word. A lie only makes calls fail, since each proof covers its declaration (CL14). */
export function versionOf({ client }: Context, options: ReadOptions): Promise<Version> {
  return client.read(async (_, call) => {
    const answer = await call(modulesRoute, {}, { signal: options.signal });
    // A node without modules: the next read says so.
    if (!answer.ok) return isNotFound(answer) || lacksRoute(answer) ? { ok: true, value: 1 } : answer;
    return { ok: true, value: isFirstVersion(answer.value.modules.find(({ id }) => id === api.id)?.version) ? 1 : LATEST_VERSION };
  }, options);
}

export async function statusOf(context: Context, options: ReadOptions = {}) {
  const version = await versionOf(context, options);
  const { value, height } = orThrow(await rawOf(context, { version }).status({}, options), READ);
  if (value === undefined) throw refusal("moduleInactive", "The chain has no private rollups.");
  return { ...value, version, height };
}

export const retiredRefusal = ({ version }: Pick<Rollup, "version">): ClientError =>
  refusal("rollupRetired", (isFirstVersion(version) ? validityV1 : api).errors.rollupRetired.advice);

export async function findRollup(context: Context, { asset: name, rollup: number, signal }: RollupChoice): Promise<Rollup> {
  if (number !== undefined && !(Number.isInteger(number) && number > 0 && number < 2 ** 32))
    throw inputError(`A rollup's number is a whole number from 1, not ${show(number)}.`);
  const asset = name === undefined ? undefined : await context.client.asset(name);
  const rollup = number ?? (await onlyRollup(context, asset, signal));
  const version = await versionOf(context, { signal });
  const { value } = await proveLatest(rawOf(context, { version }).rollups, { rollup }, signal);
  if (value === undefined) throw inputError(`There is no private rollup ${rollup}. See: sealstone private show`);
  const own = await context.client.asset(value.asset);
  if (asset !== undefined && asset.asset !== own.asset) throw inputError(`Rollup ${rollup} carries ${own.symbol}, not ${asset.symbol}.`);
  return { ...value, chainId: (await context.client.chain()).chainId, rollup, asset: own, version };
}

export async function findId(context: Context, rollup: Rollup, owner: AccountId, signal: AbortSignal | undefined) {
  return (await proveLatest(rawOf(context, rollup).owners, { rollup: rollup.rollup, owner }, signal)).value?.id;
}

/** Throws unless the signer has an account in the rollup. */
export async function findOwn(context: Context, rollup: Rollup, signal: AbortSignal | undefined): Promise<OwnAccount> {
  const id = await findId(context, rollup, signerOf(context).id, signal);
  const found = id === undefined ? undefined : await proveLatest(rawOf(context, rollup).accounts, { rollup: rollup.rollup, id }, signal);
  if (id === undefined || found?.value === undefined)
    throw inputError(`You have no account in rollup ${rollup.rollup}. A deposit opens one: sealstone private deposit`);
  const { value: record, height } = found;
  const key = await findKey(context, rollup, record);
  if (key === undefined) throw inputError(`${NO_KEY} ${OLD_SEED_ADVICE} ${SUCCESSOR_ADVICE}`);
  const scope = { chainId: rollup.chainId, rollup: rollup.rollup, shape: rollup.shape, version: rollup.version, id };
  return { rollup, scope, record, key, units: unmaskBalance(key, record) + record.waiting, height };
}

/** ZK5: the operator gets the key, so that of another chain is used only if the user names that chain. A chain can claim any `createdOn`.
 *  AK12: it comes from the key that has opened the account. */
async function findKey(context: Context, rollup: Rollup, record: AccountRecord): Promise<bigint | undefined> {
  const { earlierChain } = context.session.options;
  const keysOn = (chainId: string) =>
    Promise.all(
      viewSignersOf(signerOf(context)).map((each) => deriveKey(each, { ...rollup, chainId: chainId as ChainId }, record.keyNonce)),
    );
  const fits = (key: bigint): boolean => tagOf(key) === record.tag;
  const own = await keysOn(rollup.chainId);
  if (own.some(fits)) return own.find(fits);
  const earlier = earlierChain ?? rollup.createdOn;
  const key = earlier === rollup.chainId ? undefined : (await keysOn(earlier)).find(fits);
  if (key !== undefined && earlierChain === undefined)
    throw refusal("earlierChain", `Your account was opened on another chain. ${SUCCESSOR_ADVICE}`);
  return key ?? (record.salt === 0n ? own[0] : undefined);
}

export const deriveKey = async (signer: Signer, { chainId, rollup }: Rollup, keyNonce: bigint): Promise<bigint> =>
  viewKeyOf(await signBy(signer, viewKeySigningBytes(chainId, { rollup, keyNonce })));

export function signerOf({ session }: Context): NonNullable<Session["signer"]> {
  if (session.signer === undefined) throw inputError("Give an `account` to `createClient`.");
  return session.signer;
}

const signBy = async (signer: Signer, message: Uint8Array): Promise<Uint8Array> =>
  new Uint8Array((await signer.sign(new Uint8Array(message))) as Uint8Array);

export const sign = (context: Context, message: Uint8Array): Promise<Uint8Array> => signBy(signerOf(context), message);

export function unitsOf({ asset }: Rollup, amount: string | bigint): bigint {
  const { decimals } = asset;
  if (typeof amount === "bigint" && amount >= 0n) return amount;
  if (typeof amount !== "string") throw inputError(`An amount is a decimal such as "12.5", or a bigint of units, not ${show(amount)}.`);
  if (decimals === undefined) throw inputError(`Nothing proves the decimals of ${asset.symbol}. Give the amount as a bigint of units.`);
  return asInput(() => parseUnits(amount, decimals));
}

export const amountOf = ({ decimals }: Asset, units: bigint): string => formatUnits(units, decimals ?? 0);

export const randomBytes = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));

/** Others change these entries too, so waiting for the client's own writes is not enough. Throws ClientError. */
export async function proveLatest<T extends TableApi>(
  table: TableClient<T>,
  key: Parameters<TableClient<T>["prove"]>[0],
  signal: AbortSignal | undefined,
) {
  return orThrow(await proveLatestEntry(table, key, signal), READ);
}

async function onlyRollup(context: Context, asset: Asset | undefined, signal: AbortSignal | undefined): Promise<number> {
  const all = (await statusOf(context, { signal })).rollups.filter((each) => asset === undefined || each.asset === asset.asset);
  const fitting = all.some(({ isRetired }) => !isRetired) ? all.filter(({ isRetired }) => !isRetired) : all;
  const [first, second] = fitting;
  if (first === undefined)
    throw inputError(`No private rollup carries ${asset?.symbol ?? "any asset"}. The venue opens one with: sealstone private create`);
  if (second !== undefined) throw inputError(`Name one of the rollups ${fitting.map(({ rollup }) => rollup).join(", ")}.`);
  return first.rollup;
}
