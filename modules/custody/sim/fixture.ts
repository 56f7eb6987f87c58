/** A chain without money at genesis, the model of its contract, and the witnesses and the relayer between them. `check` is CU14. */

import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { rowsOf } from "../../../simulator/modules/reading.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { assert } from "../../../types/assert.ts";
import type { AccountId } from "../../../types/ids.ts";
import { type CustodyState, custody, type SignedRecord } from "../api.ts";
import type { LogEntry, LogHead } from "../wire/log.ts";
import { type CustodySettings, parametersOf } from "../wire/parameters.ts";
import { addressBytesOf, type EvmAddress, type Witness } from "../wire/terms.ts";
import { type ChainOptions, CustodyChain, DOLLAR, FEE_ASSET, idOf } from "./chain.ts";
import { ContractModel, type Refusal, sumOf } from "./contract.ts";
import { messageOf, openOf, stateOf } from "./reads.ts";
import { reportOf, signaturesOf } from "./witness.ts";

export const addressNamed = (name: string): EvmAddress => `0x${idOf(name).slice(0, 40)}`;
export const witnessNamed = (name: string): Witness => ({ account: idOf(name), address: addressNamed(name) });
/** It gets the fees of withdrawals, and submits plans. */
export const VENUE = idOf("venue");

export const SETTINGS: CustodySettings = {
  asset: FEE_ASSET,
  decimals: 6,
  evmChainId: 31_337,
  contract: addressNamed("contract"),
  withdrawalFee: DOLLAR,
  feeAccount: VENUE,
  withdrawalMax: 1_000_000n * DOLLAR,
  witnesses: [1, 2, 3, 4].map((number) => witnessNamed(`witness ${number}`)),
};

export class CustodyFixture {
  readonly chain: CustodyChain;
  readonly contract: ContractModel;
  settings: CustodySettings;
  /** By id: the module's log when the withdrawal was made, until a repair. */
  readonly #madeAt = new Map<string, LogHead>();

  constructor({ settings, ...options }: Partial<ChainOptions> & { readonly settings?: Partial<CustodySettings> } = {}) {
    this.settings = { ...SETTINGS, ...settings };
    this.chain = new CustodyChain({ modules: [plannedModuleOf(custody, parametersOf(this.settings))], ...options });
    this.contract = new ContractModel(this.settings, addressesOf(this.settings.witnesses));
  }

  get state(): CustodyState {
    return stateOf(this.chain.ledger) as CustodyState;
  }

  get open(): readonly SignedRecord[] {
    return openOf(this.chain.ledger);
  }

  /** Whether the module has applied an entry that the contract does not have. */
  get hasDiverged(): boolean {
    return !this.#isTrue(this.state);
  }

  /** The witness reports what its provider shows, by default the truth. Undefined: it has nothing to send. */
  report(witness: Witness, seen: readonly LogEntry[] = this.contract.log.slice(0, this.contract.finalized)): string | undefined {
    const message = reportOf(this.chain.ledger, witness, seen);
    return message && this.chain.send(witness.account, message.slots, message.nonce);
  }

  /** Finalizes the contract's log, and lets all witnesses report until that changes nothing. */
  catchUp(): void {
    this.contract.finalize();
    for (let before = -1; before < this.state.count; ) {
      before = this.state.count;
      for (const witness of this.settings.witnesses) this.report(witness);
    }
  }

  deposit(account: AccountId, amount: bigint): void {
    this.contract.deposit(account, amount);
    this.catchUp();
  }

  withdraw(account: AccountId, amount: bigint, to = addressNamed(account)): string {
    const { count, logHash, lastWithdrawal } = this.state;
    const result = this.chain.send(account, slotsOf(custody, "withdraw", { to: addressBytesOf(to), amount }));
    for (const { id, number } of this.open) if (number > lastWithdrawal) this.#madeAt.set(id, { count, logHash });
    return result;
  }

  /** Each of them signs all that it has not signed, in one block. */
  sign(witnesses = this.settings.witnesses): void {
    const { chain } = this;
    const all = witnesses.flatMap((each) =>
      signaturesOf(chain.ledger, each).map(({ slots, nonce }) => chain.sign(each.account, slots, nonce)),
    );
    if (all.length > 0) for (const { code } of chain.execute(all).receipts) assert(code === 0, "CU5: a first signature is free");
  }

  request(record: SignedRecord): "ok" | Refusal {
    const signatures = record.signatures.map(({ signature }) => signature);
    return this.contract.request(messageOf(record), signatures);
  }

  pay(id: string): "ok" | Refusal {
    const result = this.contract.pay(id);
    const head = this.#madeAt.get(id);
    assert(result !== "ok" || head === undefined || this.#isTrue(head), "CU8: what was withdrawn on a false log waits for the repair");
    return result;
  }

  /** Signs, requests and pays all open withdrawals, and reports the payments. Returns the result of each. */
  relay(): readonly ("ok" | Refusal)[] {
    this.sign();
    const results = this.open.map((record) => {
      const requested = this.request(record);
      return requested === "ok" || this.contract.pending.has(record.id) ? this.pay(record.id) : requested;
    });
    this.catchUp();
    return results;
  }

  /** Returns why the plan was dropped, if it was. */
  plan(change: Partial<CustodySettings>): string | undefined {
    const settings = { ...this.settings, ...change };
    const dropped = this.chain.upgrade(VENUE, [plannedModuleOf(custody, parametersOf(settings))]);
    if (dropped === undefined) this.settings = settings;
    return dropped;
  }

  setWitnesses(witnesses: readonly Witness[]): void {
    this.plan({ witnesses });
    this.contract.setWitnesses(addressesOf(witnesses));
  }

  /** CU13: takes the log back to where it agrees with the contract's, and covers the deficit that the module then shows. */
  repair(): void {
    const before = this.state;
    const agreed = rowsOf(this.chain.ledger, custody, "entries").filter(({ entry, logHash }) => this.contract.hashes[entry] === logHash);
    const count = Math.max(0, ...agreed.map(({ entry }) => entry));
    this.plan({ repair: { number: before.repairs + 1, count, logHash: this.contract.hashes[count] as string } });
    assert(!this.hasDiverged, "CU13: a repair leaves a true log");
    this.#madeAt.clear();
    this.cover();
  }

  /** The venue pays into the contract what the module's deficit exceeds its earlier payments by. */
  cover(): void {
    const { owed, unmatched } = this.state;
    const { balance, log } = this.contract;
    const covered = balance - sumOf(log, "deposit") + sumOf(log, "payment");
    if (owed + unmatched > covered) this.contract.cover(owed + unmatched - covered);
  }

  /** CU14. Throws unless it holds. */
  check(): void {
    if (this.hasDiverged) return;
    const { count, deposited, paid, supply, waiting, unpaid } = this.state;
    const { log, balance } = this.contract;
    const applied = log.slice(0, count).filter(({ amount }) => amount < 2n ** 96n);
    assert(deposited === sumOf(applied, "deposit") && paid === sumOf(applied, "payment"), "CU3: each entry is applied once");
    const later = log.slice(count);
    const held = balance - sumOf(later, "deposit") + sumOf(later, "payment");
    assert(held >= supply + waiting + unpaid, `CU14: the contract's ${held} cover ${supply} + ${waiting} + ${unpaid}`);
  }

  #isTrue({ count, logHash }: LogHead): boolean {
    return this.contract.hashes[count] === logHash;
  }
}

const addressesOf = (witnesses: readonly Witness[]): readonly EvmAddress[] => witnesses.map(({ address }) => address);
