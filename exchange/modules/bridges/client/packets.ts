/** Builds the packets that users send: transfers (BR6), calls (BR9), pledges (BR11) and releases (BR12). Each first checks what would make
 *  it fail on the peer, so that a mistake costs no round trip. */

import { gasOf } from "../../../../client/fees.ts";
import { type AmountInput, parseAmount } from "../../../../client/modules/amounts.ts";
import { asInput, describeUnits } from "../../../../client/modules/assets.ts";
import { ClientError, checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleOperation, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { findOperationsError, openAccount } from "../../../../client/operations.ts";
import { formatUnits } from "../../../../client/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { parseSize } from "../../../client/catalog.ts";
import { SEND_KEYS } from "../../../client/markets/context.ts";
import { LendingContext } from "../../lending/client/context.ts";
import { openingOf } from "../../margin/client/accounts.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { encodeCallOperations } from "../wire/packet.ts";
import * as terms from "../wire/terms.ts";
import { type End, readRecord, refusal } from "./end.ts";
import type { Pairing } from "./pairing.ts";
import type { ResultOptions } from "./results.ts";

export interface PacketOptions extends Omit<OperationOptions, "prove" | "urgent" | "padded">, ResultOptions {
  /** The packet fails and is refunded if it arrives later. Default: ten minutes. */
  readonly validMs?: number | undefined;
  /** True opens the accounts that the packet needs on the peer, with the peer client's account. False does not look. By default only your
   *  own accounts are opened, and nothing is sent to a payee that has none. */
  readonly open?: boolean | undefined;
}

export interface BridgeTransfer extends PacketOptions {
  /** In an asset of this chain, such as "12.50 USD". */
  readonly amount: AmountInput;
  /** An account of the peer. */
  readonly to: string;
}

export interface BridgeCall extends PacketOptions {
  /** Operations of the peer's chain. They run all or none as your remote account. */
  readonly operations: readonly (ModuleOperation | Operation)[];
  /** Tokens that the remote account gets first, in an asset of this chain. */
  readonly amount?: AmountInput | undefined;
  /** Default: what the operations take by the word of the peer's node. */
  readonly gasLimit?: number | undefined;
}

export interface BridgePledge extends PacketOptions {
  /** A whole number of the lots of the voucher's spot market, such as "2 ETH". */
  readonly amount: AmountInput;
  /** Your margin account on the trading chain. Default: the one that holds your collateral there, as in `lending.post`. */
  readonly subaccount?: number | undefined;
}

const KEYS = [...SEND_KEYS.filter((key) => key !== "prove"), "validMs", "waitMs", "open"];

export async function transferOver(pairing: Pairing, request: BridgeTransfer): Promise<Receipt> {
  checkKeys(request, ["amount", "to", ...KEYS], 'send({ amount: "12.50 USD", to })');
  const to = idOf(request.to, "to");
  const common = await prepare(pairing, request);
  const { tokens, voucher } = await tokensOf(pairing, request.amount);
  await openAtPeer(pairing, [{ account: to, asset: voucher }], request);
  return submit(pairing, [pairing.here.raw.operations.send({ ...common, ...tokens, to })], { ...request, debits: [tokens.asset] });
}

export async function callOver(pairing: Pairing, request: BridgeCall): Promise<Receipt> {
  checkKeys(request, ["operations", "amount", "gasLimit", ...KEYS], 'call({ operations, amount: "12.50 USD" })');
  const { here, peer } = pairing;
  const { slots, parts } = orThrow(encodeOperations(request.operations, { isAtomic: false }), { what: "No call", type: "notSent" });
  if (parts.length > terms.CALL_OPERATIONS_MAX || findOperationsError(slots, terms.CALL_SLOTS_MAX) !== undefined)
    throw inputError(
      `A call has 1 to ${terms.CALL_OPERATIONS_MAX} valid operations, in at most ${terms.CALL_SLOTS_MAX} slots of 64 bytes.`,
    );
  const common = await prepare(pairing, request);
  const gas = request.gasLimit ?? gasOf(slots, await peer.client.read((rpc) => rpc.fees({ signal: request.signal })));
  if (!(Number.isInteger(gas) && gas >= slots.length && gas <= terms.CALL_GAS_MAX))
    throw inputError(`\`gasLimit\` is a whole number from ${slots.length} to ${terms.CALL_GAS_MAX}, not ${show(gas)}.`);
  const carried = request.amount === undefined ? undefined : await tokensOf(pairing, request.amount);
  const account = remoteAccountOf(here.bridge, senderOf(here));
  const assets = [(await peer.client.chain()).genesis.parameters.feeAsset, ...(carried === undefined ? [] : [carried.voucher])];
  await openAtPeer(
    pairing,
    [...new Set(assets)].map((asset) => ({ account, asset })),
    request,
  );
  const tokens = carried?.tokens ?? { asset: 0, amount: 0n };
  const operation = here.raw.operations.call({ ...common, ...tokens, gas, operations: encodeCallOperations(slots) });
  return submit(pairing, [operation], { ...request, debits: carried === undefined ? [] : [tokens.asset] });
}

/** `here` is the asset's source chain. */
export async function pledgeOver(pairing: Pairing, request: BridgePledge): Promise<Receipt> {
  const { here, peer } = pairing;
  const common = await prepare(pairing, request);
  const { tokens, voucher } = await tokensOf(pairing, request.amount);
  const { context, id, market } = await collateralOf(peer, { request, owner: senderOf(here), asset: voucher, units: tokens.amount });
  const opening = request.open === false ? [] : await openingOf(context, id);
  if (opening.length > 0 && peer.client.account !== id.owner)
    throw refusal("subaccountNotFound", `You have no subaccount ${id.subaccount} on the trading chain. Open it, or sign there too.`);
  if (opening.length > 0) await beforeSending(peer.client.send(opening, { prove: false, signal: request.signal }));
  await openAtPeer(pairing, [{ account: id.owner, asset: voucher }], request);
  const operation = here.raw.operations.pledge({ ...common, ...tokens, market, subaccount: id.subaccount });
  return submit(pairing, [operation], { ...request, debits: [tokens.asset] });
}

/** `here` is the trading chain, and `amount` names the voucher. */
export async function releaseOver(pairing: Pairing, request: BridgePledge): Promise<Receipt> {
  const { here } = pairing;
  const common = await prepare(pairing, request);
  const { tokens, voucher: homeAsset } = await tokensOf(pairing, request.amount);
  const to = senderOf(here);
  const { context, id, market, lots } = await collateralOf(here, { request, owner: to, asset: tokens.asset, units: tokens.amount });
  await openAtPeer(pairing, [{ account: to, asset: homeAsset }], request);
  const opening = await ownOpening(here.client, { asset: tokens.asset, signal: request.signal });
  const release = context.lending.operations.release({ subaccount: id.subaccount, market, lots });
  return submit(pairing, [...opening, release, here.raw.operations.send({ ...common, ...tokens, to })], request);
}

export const checkPledge = (request: BridgePledge): void => checkKeys(request, ["amount", "subaccount", ...KEYS], '{ amount: "2 ETH" }');

async function collateralOf(
  trading: End,
  given: { readonly request: BridgePledge; readonly owner: AccountId; readonly asset: number; readonly units: bigint },
) {
  const context = new LendingContext(trading.client);
  const id = await context.debtorOf({ owner: given.owner, subaccount: given.request.subaccount });
  const { spot } = await context.collateral(given.asset, (await context.loan(id))?.asset);
  const lots = asInput(() => parseSize(spot, formatUnits(given.units, spot.base.decimals)));
  return { context, id, market: spot.market, lots };
}

/** BR47: nothing is signed unless the ends belong together, and both run. */
async function prepare(pairing: Pairing, { validMs = terms.VALID_MS_DEFAULT, waitMs = 1, signal }: PacketOptions) {
  const { here, peer } = pairing;
  for (const [name, ms] of Object.entries({ validMs, waitMs }))
    if (!(Number.isInteger(ms) && ms >= 1 && ms <= terms.VALID_MS_MAX))
      throw inputError(`\`${name}\` is a whole number from 1 to ${terms.VALID_MS_MAX}, not ${show(ms)}.`);
  senderOf(here);
  const [, ...records] = await beforeSending(Promise.all([pairing.checked(), readRecord(here, signal), readRecord(peer, signal)]));
  const [ours, theirs] = records.map((record) => terms.bridgeStateOf(record, Date.now()));
  if (ours === "unproven")
    throw refusal("bridgeUnproven", `The bridge "${here.bridge}" has had no relay yet. Start \`sealstone bridge relay\`.`);
  const stopped = ours !== "open" ? `${ours} here` : theirs !== "open" && theirs !== "unproven" ? `${theirs} on the peer` : undefined;
  if (stopped !== undefined) throw refusal("bridgeFrozen", `The bridge "${here.bridge}" is ${stopped}, so nothing was sent.`);
  return { bridge: here.bridge, validMs };
}

/** `voucher` is the peer's number for the asset, whichever end is its source chain. */
async function tokensOf(pairing: Pairing, given: AmountInput) {
  const amount = await parseAmount(pairing.here.client, given, "amount");
  const { here, peer } = await pairing.routeOf(amount);
  const { amountMin: least } = here.amountMin > peer.amountMin ? here : peer;
  if (amount.units < least) throw refusal("belowMinimum", `Send at least ${describeUnits(least, { ...amount, decimals: here.decimals })}.`);
  return { tokens: { asset: amount.asset, amount: amount.units }, voucher: peer.asset };
}

async function openAtPeer(
  { here, peer: { client } }: Pairing,
  accounts: readonly { readonly account: AccountId; readonly asset: number }[],
  { open, signal }: PacketOptions,
): Promise<void> {
  const own = [senderOf(here), remoteAccountOf(here.bridge, senderOf(here)), client.account];
  for (const key of open === false ? [] : accounts) {
    const { available } = await beforeSending(client.read((rpc) => rpc.account(key, { nonces: 0, signal }), { signal }));
    if (available !== undefined) continue;
    // CL52: an id has no checksum, so another one's account is opened only on request.
    if (client.account === undefined || !(open === true || own.includes(key.account))) {
      const lacking = `${key.account} has no account in ${(await client.asset(key.asset)).symbol} on the peer.`;
      throw refusal("payeeNotFound", `${lacking} If the id is right, \`open: true\` or --open opens it, with your key on the peer.`);
    }
    await beforeSending(client.send([openAccount(key)], { sealed: false, prove: false, signal }));
  }
}

/** A failure here must not look like that of the packet's own transaction. */
function beforeSending<T>(step: Promise<T>): Promise<T> {
  return step.catch((error: unknown) => {
    if (!(error instanceof ClientError) || error.type === "notSent") throw error;
    const { reason, advice, cause } = error;
    throw new ClientError(`No packet was sent (${reason}). ${advice}`, { type: "notSent", reason, advice, cause });
  });
}

function submit(
  { here }: Pairing,
  operations: readonly (ModuleOperation | Operation)[],
  { sealed, expiresAfter, fee, feeCap, onSigned, signal, debits }: PacketOptions & { readonly debits?: readonly number[] },
): Promise<Receipt> {
  return here.client.send(operations, { sealed, expiresAfter, fee, feeCap, onSigned, signal, debits });
}

export function senderOf({ client }: End): AccountId {
  if (client.account !== undefined) return client.account;
  throw refusal("noAccount", "Give `createClient` an `account` to sign with on the chain that sends.");
}
