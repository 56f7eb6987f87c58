/** A chain without money at genesis, the model of its contract, and the witnesses and the relayer between them. `check` is CU14. */

import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { PlannedModule } from "../../../../types/modules/upgrade_plan.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import { type CustodyState, custody, type SignedRecord } from "../api.ts";
import { type Draft, type DraftInput, draftRepair } from "../commands/earlier/draft.ts";
import { linkSteps } from "../crypto/hashes.ts";
import { positivePartOf, uncoveredOf } from "../wire/books.ts";
import { type ContractVersion, encodeEntries, type LogEntry, type LogHead, netOf } from "../wire/log.ts";
import { type CustodySettings, parametersOf } from "../wire/parameters.ts";
import type { RepairList } from "../wire/repair_list.ts";
import { addressBytesOf, type EvmAddress, quorumOf, type Witness } from "../wire/terms.ts";
import type { Deployment } from "../wire/typed_data.ts";
import { approvalSequenceOf, reportSequenceOf } from "../wire/votes.ts";
import { type ChainOptions, CustodyChain, DOLLAR, FEE_ASSET, idOf } from "./chain.ts";
import { ContractModel, type Refusal, sumOf } from "./contract.ts";
import { messageOf, openOf, stateOf, voidsOf } from "./reads.ts";
import { reportOf, signaturesOf, voidSignaturesOf } from "./witness.ts";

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

export interface FixtureOptions extends Partial<ChainOptions> {
  readonly settings?: Partial<CustodySettings>;
  /** Of the module. Default: the latest. */
  readonly version?: number;
  /** Default: the latest that the module's version can use. */
  readonly contractVersion?: ContractVersion;
  /** Genesis activates them beside custody. */
  readonly others?: readonly PlannedModule[];
}

/** The last version with lists, at the last revision at which its repair vetoes the operations of other modules. */
export const CLAWBACK = { version: 2, revision: 2 } as const;

/** What the operators choose in a repair. */
export type Choices = Partial<Omit<DraftInput, "now">>;

export class CustodyFixture {
  readonly chain: CustodyChain;
  contract: ContractModel;
  settings: CustodySettings;
  /** That of the next plan. */
  version: number;
  /** Where the log began. */
  readonly #first: Deployment;
  /** By id: the module's log when the withdrawal was made, until a repair has ended. */
  readonly #madeAt = new Map<string, LogHead>();

  constructor({
    settings,
    version = custody.version,
    contractVersion = version === 1 ? 1 : 2,
    others = [],
    ...options
  }: FixtureOptions = {}) {
    this.settings = { ...SETTINGS, ...settings };
    this.version = version;
    this.#first = this.settings;
    this.chain = new CustodyChain({ modules: [...others, this.#planned(this.settings)], ...options });
    this.contract = new ContractModel(this.settings, addressesOf(this.settings.witnesses), { version: contractVersion });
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
    const message = reportOf(this.chain.ledger, witness, seen, { first: this.#first });
    return message && this.chain.send(witness.account, message.slots, message.nonce);
  }

  /** These witnesses report entries that follow the module's log, whether that is true or not. */
  mislead(entries: readonly LogEntry[], witnesses = this.settings.witnesses): void {
    const { count, logHash } = this.state;
    const slots = slotsOf(custody, "report", { count, logHash, entries: encodeEntries(entries) });
    for (const { account } of witnesses) this.chain.send(account, slots, FREE_NONCE_MIN + reportSequenceOf(count + entries.length));
  }

  /** Finalizes the contract's log, and lets all witnesses report until that changes nothing. */
  catchUp(): void {
    this.contract.finalize();
    for (let before = -1; before < this.state.count;) {
      before = this.state.count;
      for (const witness of this.settings.witnesses) this.report(witness);
    }
  }

  deposit(account: AccountId, amount: bigint): void {
    this.contract.deposit(account, amount);
    this.catchUp();
  }

  send<Name extends keyof typeof custody.operations>(
    sender: AccountId,
    name: Name,
    input: Values<(typeof custody.operations)[Name]["fields"]>,
  ): string {
    return this.chain.send(sender, slotsOf(custody, name, input));
  }

  withdraw(account: AccountId, amount: bigint, to = addressNamed(account)): string {
    const { count, logHash, lastWithdrawal, withdrawalFeeMax: feeMax } = this.state;
    const input = { to: addressBytesOf(to), amount };
    const result = feeMax === 0n ? this.send(account, "withdraw", input) : this.send(account, "withdrawWithin", { ...input, feeMax });
    for (const { id, number } of this.open) if (number > lastWithdrawal) this.#madeAt.set(id, { count, logHash });
    return result;
  }

  /** Each of them signs all that it has not signed, in one block. */
  sign(witnesses = this.settings.witnesses): void {
    const { chain } = this;
    const all = witnesses.flatMap((each) =>
      [...signaturesOf(chain.ledger, each), ...voidSignaturesOf(chain.ledger, each)].map(({ slots, nonce }) =>
        chain.sign(each.account, slots, nonce),
      ),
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

  /** Sends the voids that witnesses have signed to the contract. */
  sendVoids(): void {
    for (const { id, signatures } of voidsOf(this.chain.ledger))
      this.contract.void(
        id,
        signatures.map(({ signature }) => signature),
      );
  }

  /** Signs, requests and pays all open withdrawals, voids the cancelled ones among the rest, and reports that. Returns each result. */
  relay(): readonly ("ok" | Refusal)[] {
    this.sign();
    const results = this.open.map((record) => {
      const requested = this.request(record);
      return requested === "ok" || this.contract.pending.has(record.id) ? this.pay(record.id) : requested;
    });
    this.sendVoids();
    this.catchUp();
    return results;
  }

  /** Returns why the plan was dropped, if it was. */
  plan(change: Partial<CustodySettings>): string | undefined {
    const settings = { ...this.settings, ...change };
    const dropped = this.chain.upgrade(VENUE, [this.#planned(settings)]);
    if (dropped === undefined) this.settings = settings;
    return dropped;
  }

  setWitnesses(witnesses: readonly Witness[]): void {
    this.plan({ witnesses });
    this.contract.setWitnesses(addressesOf(witnesses));
  }

  /** Moves the funds to a second contract, and lets the module follow. */
  move(contract: EvmAddress): string | undefined {
    this.contract = this.contract.moveTo({ ...this.settings, contract }, addressesOf(this.settings.witnesses));
    this.catchUp();
    return this.plan({ contract });
  }

  /** CU13: a plan takes the log back to where it agrees with the contract's. */
  beginRepair(change: Partial<CustodySettings> = {}): void {
    const { ledger } = this.chain;
    const kept = [
      ...rowsOf(ledger, custody, "entries"),
      ...rowsOf(ledger, custody, "journal").map((row) => ({ ...row, logHash: row.entryHash })),
    ];
    const count = Math.max(0, ...kept.map(({ entry, logHash }) => (this.#isTrue({ count: entry, logHash }) ? entry : 0)));
    this.plan({ ...change, repair: { number: this.state.repairs + 1, count, logHash: this.contract.hashes[count] as string } });
    assert(!this.hasDiverged, "CU13: a repair leaves a true log");
  }

  /** CU25: applies the true entries. If records are held and the undone entries could still follow, the venue makes a deposit. */
  separateLogs(): void {
    this.catchUp();
    const { logHash, heldCount } = this.state;
    if (heldCount > 0 && rowsOf(this.chain.ledger, custody, "undone").some((row) => row.logHash === logHash))
      this.deposit(VENUE, 5n * DOLLAR);
  }

  /** `custody repair draft`. */
  draft({ before = this.chain.ledgerAt(this.state.sinceHeight - 1), ...choices }: Choices = {}): Draft {
    return draftRepair({ before, now: this.chain.ledger, prices: [], ...choices });
  }

  /** `custody repair approve` by a quorum, for free. */
  approve(
    list: RepairList,
    witnesses: readonly Witness[] = this.settings.witnesses.slice(0, quorumOf(this.settings.witnesses.length)),
  ): readonly string[] {
    const slots = slotsOf(custody, "approve", linkSteps(list).approval);
    return witnesses.map(({ account }) => this.chain.send(account, slots, FREE_NONCE_MIN + approvalSequenceOf(list.progress)));
  }

  /** Approves the list, and does what `custody repair apply` does. `meanwhile` runs before each step. Returns the result of `reopen`. */
  apply(list: RepairList, meanwhile?: () => void): string {
    this.approve(list);
    this.send(VENUE, "confirm", linkSteps(list).approval);
    for (const key of list.openings) this.chain.send(VENUE, [operation("openAccount", key)]);
    for (const step of linkSteps(list).linked) {
      meanwhile?.();
      const result = this.send(VENUE, "recover", step);
      assert(result === "ok", `CU25: a step of the approved list succeeds, and is not ${result}`);
    }
    return this.reopen();
  }

  reopen(): string {
    const result = this.send(VENUE, "reopen", {});
    if (result !== "ok") return result;
    this.#madeAt.clear();
    return this.state.heldCount > 0 ? this.reopen() : result;
  }

  /** A whole repair. The venue covers the deficit, after the list of version 2. */
  repair(): void {
    this.beginRepair();
    if (this.version === 1) this.#madeAt.clear();
    else if (this.version === 2) {
      this.separateLogs();
      this.apply(this.draft().list);
    } else this.catchUp();
    this.cover();
    if (this.state.isUnderRepair) assert(this.reopen() === "ok", "CU26: a repair ends once its deficit is covered");
  }

  /** The venue covers all but `left` of the deficit, in the way that contract and module allow. Returns what that costs it. */
  cover(left = 0n): bigint {
    const { contract, version } = this;
    const transferred = version === 1 ? contract.balance - sumOf(contract.log, "deposit") + sumOf(contract.log, "payment") : 0n;
    const amount = positivePartOf(uncoveredOf(this.state) - transferred - left);
    if (version === 1 || contract.version === 2) contract.cover(amount);
    else if (amount > 0n) {
      this.deposit(VENUE, amount + contract.tokenFee);
      this.send(VENUE, "cover", { amount });
    }
    if (version > 1) this.catchUp();
    return amount;
  }

  /** CU14, and CU16's rule that no withdrawal is both paid and refunded, which would break it. Throws unless it holds.
   *  Version 3 may lack `deficit`, which is 0 whenever a record has just become payable (CU100). */
  check(deficit = this.version < 3 ? 0n : uncoveredOf(this.state)): void {
    if (this.hasDiverged || this.state.isUnderRepair) return;
    const { count, deposited, paid, supply, waiting, unpaid } = this.state;
    const { log, balance } = this.contract;
    // The first contract's move is no payment. Its id is a padded address.
    const applied = log
      .slice(0, count)
      .filter(({ kind, amount, subject }) => amount < 2n ** 96n && !(kind === "payment" && /^0{24}/.test(subject)));
    assert(deposited === sumOf(applied, "deposit") && paid === sumOf(applied, "payment"), "CU3: each entry is applied once");
    const held = log.slice(count).reduce((rest, entry) => rest - netOf(entry), balance);
    assert(held + deficit >= supply + waiting + unpaid, `CU14: the contract's ${held} cover ${supply} + ${waiting} + ${unpaid}`);
  }

  #planned(settings: CustodySettings): PlannedModule {
    return plannedModuleOf(atVersion(custody, this.version), parametersOf(settings));
  }

  #isTrue({ count, logHash }: LogHead): boolean {
    return this.contract.hashes[count] === logHash;
  }
}

export const addressesOf = (witnesses: readonly Witness[]): readonly EvmAddress[] => witnesses.map(({ address }) => address);
