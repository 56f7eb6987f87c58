/** CS14: before a transaction is signed, revives the cold accounts that it would pay from, and renews a lapsed sender that seals. */

import type { AccountId } from "../../types/ids.ts";
import { MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import type { ProvenLeaf } from "../../types/rent/leaf.ts";
import { rent } from "../../types/rent/rent.ts";
import { OPERATION_KINDS, type Operation } from "../../types/transactions/transaction.ts";
import { type Failure, fail } from "../modules/failures.ts";
import type { ModuleOperation, OperationResult, TransactionOptions } from "../modules/interface.ts";
import { chainOf, readRpc } from "../modules/reads.ts";
import type { Session } from "../modules/session.ts";
import type { Draft } from "../sender.ts";
import { findCold } from "./cold.ts";

/** Sends without waking. `nextNonce` lets it send from an account that is not open (CS5). */
export type SendAsIs = (
  operations: readonly (ModuleOperation | Operation)[],
  options: TransactionOptions & { readonly nextNonce?: number },
) => Promise<OperationResult>;

/** `draft` is undefined if the sender's fee account is not open. Returns whether an account may have changed. */
export type Wake = (slots: readonly Operation[], draft: Draft | undefined, options: TransactionOptions) => Promise<boolean | Failure>;

/** Strangers can leave an id with many small leaves, and each revival costs a fee. */
const LEAVES_PER_ASSET_MAX = 4;
/** Having no cold money in an asset is believed for this long. */
const NOTHING_COLD_MS = 2_000;
const DEBITS: readonly number[] = [OPERATION_KINDS.transfer, OPERATION_KINDS.pend, OPERATION_KINDS.reserve, OPERATION_KINDS.closeAccount];
const NOT_OPEN: readonly string[] = ["payerNotFound", "payeeNotFound", "accountNotOpen"];
const REVIVAL_HINT =
  "If the account is in cold storage, `sealstone rent revive` brings back yours, and `sealstone rent revive ACCOUNT` another's. In the SDK: `client.revive`.";
/** CS13: a node may have hidden the sender's leaf, or lost it. */
export const UNSHOWN_ADVICE =
  "If you had money in it, no node showed that in cold storage. Ask another node, or give saved proofs to `sealstone rent revive --file`.";

export const revivalOf = (leaf: ProvenLeaf): ModuleOperation => ({ api: rent, name: "revive", input: leaf });

/** Whether the result leaves the leaves revived, by this transaction or by an earlier one. */
export const isRevived = (result: OperationResult): boolean =>
  result.type === "executed" && result.results.length > 0 && result.results.every((name) => name === "ok" || name === "alreadyRevived");

/** For accounts that are not revived beforehand: a payee's, and those of operations that are sent without `debits`. */
export const withRevivalAdvice = (result: OperationResult, { own }: Draft): OperationResult =>
  !result.ok && own.lease !== undefined && NOT_OPEN.includes(result.reason)
    ? Object.assign(result, { advice: `${result.advice} ${REVIVAL_HINT}` })
    : result;

export function createWake(session: Session, send: SendAsIs): Wake {
  let turn: Promise<unknown> = Promise.resolve();
  let known = { coldAssets: [] as readonly number[], untilMs: 0 };
  let renewing: Promise<unknown> | undefined;

  async function revive(account: AccountId, assets: ReadonlySet<number>, draft: Draft | undefined, options: TransactionOptions) {
    if (draft !== undefined && performance.now() < known.untilMs && !known.coldAssets.some((asset) => assets.has(asset))) return false;
    const found = await findCold(session, account, { signal: options.signal });
    // The transaction then fails, or succeeds, as it would have without rent.
    if (!found.ok) return false;
    const funded = found.leaves.filter(({ amount }) => amount > 0n);
    known = { coldAssets: funded.map(({ asset }) => asset), untilMs: performance.now() + NOTHING_COLD_MS };
    const { feeAsset } = (await chainOf(session)).genesis.parameters;
    const wanted = [...assets].flatMap((asset) => funded.filter((leaf) => leaf.asset === asset).slice(0, LEAVES_PER_ASSET_MAX));
    const own = wanted.find(({ asset }) => asset === feeAsset);
    // Another call, or anybody else, may have revived it just now.
    if (own === undefined && draft === undefined) return true;
    const batches = [wanted.filter((leaf) => leaf === own), wanted.filter((leaf) => leaf !== own)].filter(({ length }) => length > 0);
    for (const batch of batches) {
      const result = await send(batch.map(revivalOf), { ...options, nextNonce: found.nextNonce });
      if (!result.ok && !isRevived(result))
        return fail("notRevived", `Your cold account was not revived (${result.reason}). ${result.advice}`);
      // The next transaction is drafted with a node that must know the account.
      await readRpc(session, (rpc) => rpc.status({ signal: options.signal }), { signal: options.signal });
    }
    return batches.length > 0;
  }

  return async (slots, draft, { signal, feeCap, urgent, debits = [], spareSlots }) => {
    const account = session.signer?.id;
    if (account === undefined || (draft !== undefined && (draft.own.lease === undefined || urgent === true))) return false;
    const { feeAsset } = (await chainOf(session)).genesis.parameters;
    const options = { signal, feeCap, sealed: false, atomic: false, prove: false };
    // The slots do not show how many units a deposit into the markets or a module's operation takes.
    // CL47: a search for cold money would show that an encrypted order has a deposit.
    const deposits = spareSlots === undefined ? slots.filter(({ kind }) => kind === MARKET_OPERATION_KINDS.deposit) : [];
    const uncounted = [...debits, ...deposits.map(({ asset }) => asset)];
    const assets = new Set([...uncounted, ...slots.filter(({ kind }) => DEBITS.includes(kind)).map(({ asset }) => asset)]);
    if (draft !== undefined && !uncounted.includes(feeAsset) && canPay(draft, slots, feeAsset)) assets.delete(feeAsset);
    else assets.add(feeAsset);
    // Calls that overlap take turns, so that the second finds the account revived.
    const reviving = assets.size === 0 ? Promise.resolve(false) : turn.then(() => revive(account, assets, draft, options));
    if (assets.size > 0) turn = reviving.catch(() => undefined);
    const hasChanged = await reviving;
    // If it were evicted before it is ordered, a sealed transaction would be opened without running.
    if (hasChanged === false && draft?.isSealed === true && draft.own.lease === "lapsed") {
      renewing ??= send([{ api: rent, name: "renew", input: { account, asset: feeAsset } }], options).finally(() => {
        renewing = undefined;
      });
      await renewing;
    }
    return hasChanged;
  };
}

/** Whether the open fee account surely covers the fee and the transfers. Deposits and rent are not counted, so an opening never is. */
function canPay({ own, offer }: Draft, slots: readonly Operation[], feeAsset: number): boolean {
  const spent = slots.reduce((sum, { kind, asset, amount }) => sum + (DEBITS.includes(kind) && asset === feeAsset ? amount : 0n), offer);
  return (own.available ?? 0n) >= spent && !slots.some(({ kind }) => kind === OPERATION_KINDS.openAccount);
}
