/** Custody in a simulated cluster: four witnesses without accounts, one of them with a lying provider, customers, a relayer, and the model
 *  of the contract. The asset is the module's own, since the workload's fee asset has an issuer. */

import { actorsFrom, type Clients, clientsOf, newestLedgerOf } from "../../../../chaos/modules/clients.ts";
import { choicesOf, type WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { Height, ZERO_HASH } from "../../../../types/ids.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import { type CustodyState, custody } from "../api.ts";
import { firstLogHashOf, linkSteps } from "../crypto/hashes.ts";
import type { CustodySettings } from "../wire/parameters.ts";
import { addressBytesOf, type EvmAddress, quorumOf, type Witness } from "../wire/terms.ts";
import { approvalSequenceOf } from "../wire/votes.ts";
import { ContractModel, signatureOf, sumOf } from "./contract.ts";
import { messageOf, openOf, stateOf, voidsOf } from "./reads.ts";
import { type Message, reportOf, signaturesOf, voidSignaturesOf } from "./witness.ts";

/** No other client registers it. */
export const ASSET = 0xc0_57_0d;
/** The module begins with a repair. In version 2, its list charges this to an account without money. In version 3, forged payments
 *  exceed the limit by this. */
export const DEBT = 9n;
const DOLLAR = 1_000_000n;
const PAUSE_US_MAX = 400_000;

const addressOf = ({ account }: Actor): EvmAddress => `0x${account.slice(0, 40)}`;
const witnessOf = (actor: Actor): Witness => ({ account: actor.account, address: addressOf(actor) });

export function castOf(keys: WorkloadKeys) {
  const [venue, ...customers] = actorsFrom(keys, "custody customers", 4);
  return {
    witnesses: actorsFrom(keys, "custody witnesses", 4),
    liar: 3,
    customers,
    venue,
    debtor: actorsFrom(keys, "custody debtor", 1)[0],
  };
}

export function settingsOf(keys: WorkloadKeys): CustodySettings {
  const { witnesses, venue } = castOf(keys);
  const terms = { withdrawalFee: DOLLAR, feeAccount: venue.account, withdrawalMax: 1_000n * DOLLAR };
  const deployment = { evmChainId: 31_337, contract: addressOf(venue) };
  // CU105: a raise to version 3 that met the repair would be dropped.
  const isRaised = choicesOf(keys.scenario.modules).some(({ name, version }) => name === custody.name && version === custody.version);
  const repair = isRaised ? undefined : { number: 1, count: 0, logHash: firstLogHashOf(deployment) };
  return { asset: ASSET, decimals: 6, ...deployment, ...terms, repair, witnesses: witnesses.map(witnessOf) };
}

/** Undefined on real processes, whose ledgers a client cannot read. */
export function startCustodyWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  if (context.nodes === undefined) return undefined;
  const { violations } = new Participants(context);
  return { outstanding: () => violations };
}

class Participants {
  readonly violations: string[] = [];
  readonly #context: WorkloadContext;
  readonly #clients: Clients;
  #deployed: ContractModel | undefined;
  readonly #repair: ReturnType<typeof linkSteps>;
  /** Those with a transaction that has no outcome yet. */
  readonly #busy = new Set<Actor>();

  constructor(context: WorkloadContext) {
    const { witnesses, liar, customers, venue, debtor } = castOf(context);
    this.#context = context;
    this.#clients = clientsOf(context, custody, { neverExpires: true });
    const steps = [{ action: "charge", account: debtor.account, fund: 0, amount: DEBT, id: ZERO_HASH, slots: new Uint8Array(0) }] as const;
    this.#repair = linkSteps({ chainId: ZERO_HASH, progress: 1, deficitMax: 0n, unbacked: 0n, openings: [], steps });
    this.#repeat((ledger, atUs) => {
      const { approval, linked } = this.#repair;
      const recoveries = linked.flatMap((step) => slotsOf(custody, "recover", step));
      const slots = [...slotsOf(custody, "confirm", approval), ...recoveries, ...slotsOf(custody, "reopen", {})];
      const { isUnderRepair, version } = stateOf(ledger) ?? {};
      if (isUnderRepair && version !== 2) this.#send(venue, { slots: slotsOf(custody, "reopen", {}), nonce: undefined }, atUs);
      else if (isUnderRepair && rowsOf(ledger, custody, "ballots").length >= quorumOf(witnesses.length))
        this.#send(venue, { slots, nonce: undefined }, atUs);
    });
    this.#repeat((ledger) => this.#evmBlock(ledger, customers));
    for (const [index, actor] of witnesses.entries()) this.#repeat((ledger, atUs) => this.#witness(ledger, actor, index === liar, atUs));
    for (const actor of customers) this.#repeat((ledger, atUs) => this.#customer(ledger, actor, atUs));
  }

  /** A chain that begins in version 1 has the first contract. */
  #contractOf(ledger: Ledger): ContractModel {
    if (this.#deployed !== undefined) return this.#deployed;
    const { version } = stateOf(ledger) ?? {};
    const witnesses = castOf(this.#context).witnesses.map(addressOf);
    this.#deployed = new ContractModel(settingsOf(this.#context), witnesses, { version: version === 1 ? 1 : 2 });
    if (version === custody.version) this.#steal(this.#deployed);
    return this.#deployed;
  }

  /** CU101: a part of the deposit after the theft is withheld. The venue then covers all that was stolen. */
  #steal(contract: ContractModel): void {
    const { customers, debtor } = castOf(this.#context);
    const { withdrawalMax, witnesses } = settingsOf(this.#context);
    contract.deposit(debtor.account, 2n * withdrawalMax);
    for (const [index, amount] of [withdrawalMax, DEBT].entries()) {
      const record = { id: `${index + 1}`.repeat(64), to: addressOf(debtor), amount, count: 0, logHash: contract.hashes[0] as string };
      contract.request(
        record,
        witnesses.map(({ address }) => signatureOf(address, record)),
      );
      contract.pay(record.id);
    }
    for (const { account } of customers) contract.deposit(account, 5n * DOLLAR);
    contract.cover(withdrawalMax + DEBT);
    contract.finalize();
  }

  #repeat(act: (ledger: Ledger, atUs: number) => void): void {
    this.#clients.repeat(0, PAUSE_US_MAX, (atUs) => {
      const ledger = newestLedgerOf(this.#context);
      if (ledger !== undefined && stateOf(ledger) !== undefined) act(ledger, atUs);
    });
  }

  #evmBlock(ledger: Ledger, customers: readonly Actor[]): void {
    const { stream } = this.#clients;
    const contract = this.#contractOf(ledger);
    if (stream.chance(0.1)) contract.reorganise(contract.finalized);
    if (stream.chance(0.7)) contract.finalize();
    if (stream.chance(0.6)) contract.deposit(stream.pick(customers).account, BigInt(stream.between(5, 100)) * DOLLAR);
    for (const id of [...contract.pending.keys()]) contract.pay(id);
    for (const { id, signatures } of voidsOf(ledger))
      contract.void(
        id,
        signatures.map(({ signature }) => signature),
      );
    for (const record of openOf(ledger)) {
      const signatures = record.signatures.map(({ signature }) => signature);
      contract.request(messageOf(record), signatures);
    }
    const state = stateOf(ledger) as CustodyState;
    const { count, logHash, supply, waiting, unpaid } = state;
    const applied = contract.log.slice(0, count);
    const booked = sumOf(applied, "deposit") + sumOf(applied, "cover") - sumOf(applied, "payment");
    // Only the theft leaves a deficit, and its cover ends that.
    const isCovered = booked + (state.covered === 0n ? state.unmatched : 0n) >= supply + waiting + unpaid;
    if (this.violations.length === 0 && (contract.hashes[count] !== logHash || !isCovered))
      this.violations.push(`a contract that backs custody's books at entry ${count} (CU14)`);
  }

  #witness(ledger: Ledger, actor: Actor, isLiedTo: boolean, atUs: number): void {
    const { stream } = this.#clients;
    const contract = this.#contractOf(ledger);
    const { approval } = this.#repair;
    const hasVoted = rowsOf(ledger, custody, "ballots").some(({ witness }) => witness === actor.account);
    if (stateOf(ledger)?.version === 2 && stateOf(ledger)?.isUnderRepair && !stateOf(ledger)?.isApproved && !hasVoted)
      return this.#send(
        actor,
        { slots: slotsOf(custody, "approve", approval), nonce: FREE_NONCE_MIN + approvalSequenceOf(approval.progress) },
        atUs,
      );
    const seen = contract.log.slice(0, contract.finalized);
    if (isLiedTo && stream.chance(0.3)) seen.push({ kind: "deposit", subject: actor.account, amount: 1_000n * DOLLAR });
    const messages = [
      reportOf(ledger, witnessOf(actor), seen, { first: contract.deployment }) ?? [],
      signaturesOf(ledger, witnessOf(actor)),
      voidSignaturesOf(ledger, witnessOf(actor)),
    ].flat();
    // Only the one that is lied to has money to change its votes.
    const payable = messages.filter(({ nonce }) => isLiedTo || nonce !== undefined);
    if (payable.length > 0) this.#send(actor, stream.pick(payable), atUs);
  }

  #customer(ledger: Ledger, actor: Actor, atUs: number): void {
    const { account } = actor;
    const balance = ledger.query("account", { account, asset: ASSET }).record?.available;
    if (rowsOf(ledger, custody, "credits").some((row) => row.account === account)) {
      const opening = balance === undefined ? [operation("openAccount", { account, asset: ASSET })] : [];
      return this.#send(actor, { slots: [...opening, ...slotsOf(custody, "retry", { account })], nonce: undefined }, atUs);
    }
    const { canVoid, version, lastWithdrawal = 0 } = stateOf(ledger) ?? {};
    const isCancelled = (id: string): boolean => voidsOf(ledger).some((each) => each.id === id);
    const regretted = openOf(ledger).find((each) => each.account === account && each.number % 3 === 1 && !isCancelled(each.id));
    if (canVoid && regretted !== undefined)
      return this.#send(actor, { slots: slotsOf(custody, "cancel", regretted), nonce: undefined }, atUs);
    if (balance === undefined || !this.#clients.stream.chance(0.2)) return;
    const withdrawal = { to: addressBytesOf(addressOf(actor)), amount: (balance * BigInt(this.#clients.stream.between(1, 11))) / 10n };
    const name = version === 1 || lastWithdrawal % 2 === 1 ? "withdraw" : "withdrawWithin";
    this.#send(actor, { slots: slotsOf(custody, name, { ...withdrawal, feeMax: DOLLAR }), nonce: undefined }, atUs);
  }

  #send(actor: Actor, { slots, nonce }: Message, atUs: number): void {
    const { workload } = this.#context;
    if (this.#busy.has(actor)) return;
    this.#busy.add(actor);
    const expiryHeight = Height.of(workload.simulatedClient.finalHeight + 300);
    const composed = this.#clients.compose(actor, slots, nonce === undefined ? {} : { nonce, feeMax: 0n, expiryHeight });
    const onDone = (): void => void this.#busy.delete(actor);
    workload.simulatedClient.send(
      { client: this.#clients.numberOf(actor), ...composed, ...(nonce !== undefined && { refusalsMax: 1 }), onDone },
      atUs,
    );
  }
}
