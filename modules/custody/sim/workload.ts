/** Custody in a simulated cluster: four witnesses without accounts, one of them with a lying provider, customers, a relayer, and the model
 *  of the contract. The asset is the module's own, since the workload's fee asset has an issuer. */

import type { Ledger } from "../../../ledger/ledger.ts";
import { newestLedgerOf } from "../../../simulator/modules/clients.ts";
import type { WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { createStream, type Stream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf } from "../../../simulator/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../simulator/workload/module_workload.ts";
import { compose, operation } from "../../../simulator/workload/sending.ts";
import { Height } from "../../../types/ids.ts";
import { custody } from "../api.ts";
import type { CustodySettings } from "../wire/parameters.ts";
import { addressBytesOf, type EvmAddress, type Witness } from "../wire/terms.ts";
import { ContractModel, sumOf } from "./contract.ts";
import { messageOf, openOf, rowsIn, stateOf } from "./reads.ts";
import { type Message, reportOf, signaturesOf } from "./witness.ts";

/** No other client registers it. */
const ASSET = 0xc0_57_0d;
const DOLLAR = 1_000_000n;
/** Above the numbers of all other clients. */
const CLIENT = 26_000;
const PAUSE_US_MAX = 400_000;
const LATE = Height.of(10_000_000);

const addressOf = ({ account }: Actor): EvmAddress => `0x${account.slice(0, 40)}`;
const witnessOf = (actor: Actor): Witness => ({ account: actor.account, address: addressOf(actor) });

export function castOf({ scenario, ed25519 }: WorkloadKeys) {
  const stream = createStream(scenario.seed, "custody keys");
  const actor = (): Actor => actorOf(ed25519, stream.bytes(32));
  return { witnesses: [actor(), actor(), actor(), actor()], liar: 3, customers: [actor(), actor(), actor()], venue: actor() };
}

export function settingsOf(keys: WorkloadKeys): CustodySettings {
  const { witnesses, venue } = castOf(keys);
  const terms = { withdrawalFee: DOLLAR, feeAccount: venue.account, withdrawalMax: 1_000n * DOLLAR };
  return { asset: ASSET, decimals: 6, evmChainId: 31_337, contract: addressOf(venue), ...terms, witnesses: witnesses.map(witnessOf) };
}

/** Undefined on real processes, whose ledgers a client cannot read. */
export function startCustodyWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  if (context.nodes === undefined) return undefined;
  const clients = new Clients(context);
  return { outstanding: () => clients.violations };
}

class Clients {
  readonly violations: string[] = [];
  readonly #context: WorkloadContext;
  readonly #stream: Stream;
  readonly #contract: ContractModel;
  /** Those with a transaction that has no outcome yet. */
  readonly #busy = new Set<Actor>();

  constructor(context: WorkloadContext) {
    const { witnesses, liar, customers } = castOf(context);
    this.#context = context;
    this.#stream = createStream(context.scenario.seed, "custody");
    this.#contract = new ContractModel(settingsOf(context), witnesses.map(addressOf));
    this.#repeat(0, (ledger) => this.#evmBlock(ledger, customers));
    for (const [index, actor] of witnesses.entries()) this.#repeat(0, (ledger, atUs) => this.#witness(ledger, actor, index === liar, atUs));
    for (const actor of customers) this.#repeat(0, (ledger, atUs) => this.#customer(ledger, actor, atUs));
  }

  #repeat(fromUs: number, act: (ledger: Ledger, atUs: number) => void): void {
    const atUs = fromUs + this.#stream.between(1, PAUSE_US_MAX);
    if (atUs >= this.#context.endsAtUs()) return;
    this.#context.workload.simulatedClient.later(atUs, () => {
      this.#repeat(atUs, act);
      const ledger = newestLedgerOf(this.#context);
      if (ledger !== undefined && stateOf(ledger) !== undefined) act(ledger, atUs);
    });
  }

  #evmBlock(ledger: Ledger, customers: readonly Actor[]): void {
    const [stream, contract] = [this.#stream, this.#contract];
    if (stream.chance(0.1)) contract.reorganise(contract.finalized);
    if (stream.chance(0.7)) contract.finalize();
    if (stream.chance(0.6)) contract.deposit(stream.pick(customers).account, BigInt(stream.between(5, 100)) * DOLLAR);
    for (const id of [...contract.pending.keys()]) contract.pay(id);
    for (const record of openOf(ledger)) {
      const signatures = record.signatures.map(({ signature }) => signature);
      contract.request(messageOf(record), signatures);
    }
    const { count = 0, logHash, supply = 0n, waiting = 0n, unpaid = 0n } = stateOf(ledger) ?? {};
    const applied = contract.log.slice(0, count);
    const isCovered = sumOf(applied, "deposit") - sumOf(applied, "payment") >= supply + waiting + unpaid;
    if (this.violations.length === 0 && (contract.hashes[count] !== logHash || !isCovered))
      this.violations.push(`a contract that backs custody's books at entry ${count} (CU14)`);
  }

  #witness(ledger: Ledger, actor: Actor, isLiedTo: boolean, atUs: number): void {
    const [stream, contract] = [this.#stream, this.#contract];
    const seen = contract.log.slice(0, contract.finalized);
    if (isLiedTo && stream.chance(0.3)) seen.push({ kind: "deposit", subject: actor.account, amount: 1_000n * DOLLAR });
    const messages = [reportOf(ledger, witnessOf(actor), seen) ?? [], signaturesOf(ledger, witnessOf(actor))].flat();
    // Only the one that is lied to has money to change its votes.
    const payable = messages.filter(({ nonce }) => isLiedTo || nonce !== undefined);
    if (payable.length > 0) this.#send(actor, stream.pick(payable), atUs);
  }

  #customer(ledger: Ledger, actor: Actor, atUs: number): void {
    const { account } = actor;
    const balance = ledger.query("account", { account, asset: ASSET }).record?.available;
    if (rowsIn(ledger, "credits").some((row) => row.account === account)) {
      const opening = balance === undefined ? [operation("openAccount", { account, asset: ASSET })] : [];
      return this.#send(actor, { slots: [...opening, ...slotsOf(custody, "retry", { account })], nonce: undefined }, atUs);
    }
    if (balance === undefined || !this.#stream.chance(0.2)) return;
    const withdrawal = { to: addressBytesOf(addressOf(actor)), amount: (balance * BigInt(this.#stream.between(1, 11))) / 10n };
    this.#send(actor, { slots: slotsOf(custody, "withdraw", withdrawal), nonce: undefined }, atUs);
  }

  #send(actor: Actor, { slots, nonce }: Message, atUs: number): void {
    const { workload } = this.#context;
    if (this.#busy.has(actor)) return;
    this.#busy.add(actor);
    const expiryHeight = Height.of(workload.simulatedClient.finalHeight + 300);
    const composed = compose(workload, actor, slots, nonce === undefined ? { expiryHeight: LATE } : { nonce, feeMax: 0n, expiryHeight });
    const onDone = (): void => void this.#busy.delete(actor);
    workload.simulatedClient.send({ client: CLIENT, ...composed, ...(nonce !== undefined && { refusalsMax: 1 }), onDone }, atUs);
  }
}
