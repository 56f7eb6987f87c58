/** CS12: a model in which nothing is ever evicted, and the invariants of cold storage. The model adds up the transfers that receipts report and
 *  the dividends that events report, and
 *  an owner's hot and cold money must equal that. It leaves out an id's fee account once the id has sent, since that pays fees, rent and
 *  deposits, and all accounts of an id that takes part in other operations. */

import { activeOf, eventsOf } from "../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../../types/application.ts";
import type { AccountId } from "../../../types/ids.ts";
import { isLongKind, operationRunsOf } from "../../../types/modules/long_operation.ts";
import { ACCOUNT_KEY, type AccountKey, COLD_ACCOUNT, type ProvenLeaf } from "../../../types/rent/leaf.ts";
import { decodeContent } from "../../../types/sealing/envelope.ts";
import { OPERATION_KINDS, type Operation, signedTransactionCodec } from "../../../types/transactions/transaction.ts";
import { rent } from "../api.ts";
import { ask, leavesOf } from "./slots.ts";

interface Owner {
  readonly assets: Set<number>;
  leaves: readonly ProvenLeaf[];
  nextNonce: number;
}

/** The events with which the module `settlement` moves money outside of transfers. */
type PaymentEvent =
  | { readonly name: "dividendPaid"; readonly account: AccountId; readonly payAsset: number; readonly amount: bigint }
  | ({ readonly name: "owing"; readonly amount: bigint } & AccountKey);

function paymentEventsOf(ledger: Ledger, { moduleEvents }: ExecutionResult): readonly PaymentEvent[] {
  const api = activeOf(ledger, { name: "settlement" })?.api;
  return api === undefined ? [] : (eventsOf(api, moduleEvents) as unknown as readonly PaymentEvent[]);
}

const nameOf = ({ account, asset }: AccountKey): string => `${account}/${asset}`;

export class RentModel {
  readonly #first: Ledger;
  readonly #feeAsset: number;
  /** What transfers have added to each account since genesis. */
  readonly #changes = new Map<string, bigint>();
  readonly #senders = new Set<string>();
  readonly #unmodelled = new Set<string>();
  /** The ids that an eviction has listed. */
  readonly #owners = new Map<AccountId, Owner>();
  readonly #touched = new Set<AccountId>();
  readonly #revived = new Set<string>();
  readonly #lapseDays = new Map<string, number>();

  /** `first` stays at genesis. */
  constructor(first: Ledger, feeAsset: number) {
    this.#first = first;
    this.#feeAsset = feeAsset;
  }

  /** Call after the ledger has executed the block. Describes the first violation. */
  follow(ledger: Ledger, block: ExecutableBlock, result: ExecutionResult): string | undefined {
    this.#touched.clear();
    const receipts = [...result.receipts, ...(result.bundle ?? []).flatMap((group) => (group.isIncluded ? group.receipts : []))];
    const codes = new Map(receipts.map(({ hash, operationCodes }) => [hash, operationCodes]));
    for (const [position, transaction] of [...block.transactions, ...(block.bundle ?? []).flat()].entries()) {
      const slots = operationsOf(transaction, block.opened[position]);
      const error = this.#apply(transaction.sender as AccountId, slots, codes.get(transaction.hash) ?? []);
      if (error !== undefined) return error;
    }
    for (const event of paymentEventsOf(ledger, result)) {
      if (event.name === "dividendPaid") this.#add({ account: event.account, asset: event.payAsset }, event.amount);
      // X116: the account is cold, so the payment waits as a debt.
      if (event.name === "owing") this.#add(event, -event.amount);
    }
    const owners = [...this.#touched].filter((id) => this.#owners.has(id));
    for (const id of owners) {
      const error = this.#findOwnerError(ledger, id);
      if (error !== undefined) return error;
    }
    return owners.length === 0 ? undefined : this.#findColdError(ledger);
  }

  #apply(sender: AccountId, slots: readonly Operation[], codes: readonly number[]): string | undefined {
    this.#senders.add(sender);
    this.#touched.add(sender);
    for (const { first, long } of operationRunsOf(slots)) {
      if (codes[first] !== 0) continue;
      const { kind, account, asset, amount } = slots[first] as Operation;
      if (long?.module === rent.id && long.operation === rent.operations.evict.number) this.#noteListed(long.payload);
      else if (long?.module === rent.id && long.operation === rent.operations.revive.number) {
        const leaf = rent.operations.revive.decode(long.payload, 0) as ProvenLeaf;
        if (this.#revived.has(`${leaf.segment}/${leaf.index}`)) return `a leaf of ${leaf.account} was revived twice (CS4)`;
        this.#revived.add(`${leaf.segment}/${leaf.index}`);
        this.#touched.add(leaf.account);
      } else if (kind === OPERATION_KINDS.transfer) {
        this.#add({ account: sender, asset }, -amount);
        this.#add({ account, asset }, amount);
      } else if (kind !== OPERATION_KINDS.openAccount && long?.module !== rent.id) {
        this.#unmodelled.add(sender);
        if (!isLongKind(kind)) this.#unmodelled.add(account);
      }
    }
    return undefined;
  }

  #add(key: AccountKey, amount: bigint): void {
    this.#changes.set(nameOf(key), (this.#changes.get(nameOf(key)) ?? 0n) + amount);
    this.#touched.add(key.account);
  }

  #noteListed(payload: Uint8Array): void {
    const list = rent.operations.evict.decode(payload, 0)?.accounts ?? new Uint8Array(0);
    for (let at = 0; at < list.length; at += ACCOUNT_KEY.bytes) {
      const { account, asset } = ACCOUNT_KEY.decode(list, at) as AccountKey;
      const owner = this.#owners.get(account) ?? { assets: new Set(), leaves: [], nextNonce: 0 };
      this.#owners.set(account, owner);
      owner.assets.add(asset);
      this.#touched.add(account);
    }
  }

  #findOwnerError(ledger: Ledger, account: AccountId): string | undefined {
    const owner = this.#owners.get(account) as Owner;
    const known = new Set(owner.leaves.map(({ segment, index }) => segment + index));
    owner.leaves = leavesOf(ledger, account);
    const { nextNonce } = ask(ledger, "cold", { account, from: 2 ** 32 - 1 });
    const hot = ledger.query("account", { account, asset: this.#feeAsset }).nonces;
    if (nextNonce < owner.nextNonce || (hot !== undefined && (hot.used.at(-1) ?? hot.base - 1) + 1 !== nextNonce))
      return `${account} can use a nonce again (CS2)`;
    owner.nextNonce = nextNonce;
    for (const asset of owner.assets) {
      const key = { account, asset };
      const leaves = owner.leaves.filter((leaf) => leaf.asset === asset);
      const { today, lease } = ask(ledger, "lease", key);
      const isEvicted = leaves.some(({ segment, index }) => !known.has(segment + index));
      if (isEvicted && (this.#lapseDays.get(nameOf(key)) ?? 0) > today && !this.#unmodelled.has(account))
        return `${nameOf(key)} was evicted before it lapsed (CS2)`;
      this.#lapseDays.set(nameOf(key), lease?.lapseDay ?? 0);
      if (this.#unmodelled.has(account) || (asset === this.#feeAsset && this.#senders.has(account)) || isSystem(account)) continue;
      const owned = leaves.reduce((sum, { amount }) => sum + amount, postedOf(ledger, key));
      const modelled = postedOf(this.#first, key) + (this.#changes.get(nameOf(key)) ?? 0n);
      if (owned !== modelled) return `${nameOf(key)} owns ${owned} hot and cold, and ${modelled} in the model without eviction (CS12)`;
    }
    return undefined;
  }

  #findColdError(ledger: Ledger): string | undefined {
    const leaves = [...this.#owners.values()].flatMap((owner) => owner.leaves);
    const { evicted, revived } = ask(ledger, "status", {});
    if (leaves.length !== evicted - revived) return `${evicted - revived} leaves are unspent, and the node shows ${leaves.length} (CS6)`;
    if (this.#unmodelled.has(COLD_ACCOUNT)) return undefined;
    for (const asset of new Set([...this.#owners.values()].flatMap(({ assets }) => [...assets]))) {
      const key = { account: COLD_ACCOUNT, asset };
      const held = postedOf(ledger, key) - (this.#changes.get(nameOf(key)) ?? 0n);
      const owed = leaves.reduce((sum, leaf) => sum + (leaf.asset === asset ? leaf.amount : 0n), 0n);
      if (held !== owed) return `COLD_ACCOUNT holds ${held} of asset ${asset}, and its unspent leaves add up to ${owed} (CS12)`;
    }
    return undefined;
  }
}

/** The ids of the kernel and of modules begin with the text "sealstone". */
const isSystem = (account: string): boolean => account.startsWith("7365616c73746f6e65");

function postedOf(ledger: Ledger, key: AccountKey): bigint {
  const { record } = ledger.query("account", key);
  return record === undefined ? 0n : record.creditsPosted - record.debitsPosted;
}

function operationsOf({ bytes, sealed }: ParsedTransaction, opened: ExecutableBlock["opened"][number] | undefined): readonly Operation[] {
  if (sealed !== undefined) return (opened?.ok === true ? decodeContent(opened.message)?.operations : undefined) ?? [];
  const decoded = signedTransactionCodec.decode(bytes);
  return decoded.ok ? decoded.value.payload.operations : [];
}
