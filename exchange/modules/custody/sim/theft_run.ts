/** CU29: a seeded theft on a venue, and the recovery by the steps of exchange/docs/venue/custody-version-2.md, while the thieves go on acting. Then
 *  everybody withdraws everything. Each honest customer must get its money, less at most its gain since the false entry. */

import { createStream, type Stream } from "../../../../chaos/trace/streams.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { positivePartOf, smallerOf, uncoveredOf } from "../wire/books.ts";
import { DOLLAR } from "./chain.ts";
import { COIN, COIN_PRICE, Exchange, GUARDIAN } from "./exchange.ts";
import { addressesOf, addressNamed, CLAWBACK, VENUE, witnessNamed } from "./fixture.ts";
import { Actors, BLACKLISTED, HONEST, STAKE, THIEF, THIEVES } from "./theft_actors.ts";

const CAUSES = ["lyingProvider", "reorganisation", "stolenKeys"] as const;
/** What an account may spend in a run on the fees of transactions and trades, or leave in its balance. */
const COSTS_MAX = 3n * DOLLAR;
const LISTS_MAX = 4;
const HOUR_MS = 3_600_000;

export interface TheftOutcome {
  readonly cause: (typeof CAUSES)[number];
  readonly falseMoney: bigint;
  readonly forged: bigint;
  /** What the thieves have got out beyond their stakes, without forged payments. */
  readonly loot: bigint;
  readonly customersLoss: bigint;
  readonly venueLoss: bigint;
  /** The names of custody's events. */
  readonly seen: ReadonlySet<string>;
}

/** Throws at the first violation. */
export const runTheft = (seed: number): TheftOutcome => new Theft(seed).run();

class Theft {
  readonly #stream: Stream;
  readonly #cause: TheftOutcome["cause"];
  readonly #exchange: Exchange;
  readonly #actors: Actors;

  constructor(seed: number) {
    const stream = createStream(seed, "custody theft");
    this.#stream = stream;
    this.#cause = CAUSES[seed % CAUSES.length] as TheftOutcome["cause"];
    // A chain that begins in version 1 has the first contract.
    this.#exchange = new Exchange([...HONEST, ...THIEVES], {
      version: seed % 4 === 0 ? 1 : CLAWBACK.version,
      revision: Math.min(stream.pick(REVISIONS), CLAWBACK.revision),
    });
    this.#exchange.contract.blacklist.add(BLACKLISTED);
    this.#actors = new Actors(this.#exchange, stream);
  }

  run(): TheftOutcome {
    const exchange = this.#exchange;
    for (let step = 0; step < 8; step++) this.#actors.honestStep();
    exchange.version = CLAWBACK.version;
    exchange.plan({});
    exchange.catchUp();
    this.#actors.gains.clear();
    const falseMoney = this.#steal();
    this.#contain();
    const gains = new Map(this.#actors.gains);
    this.#takeBack();
    this.#leave();
    return { cause: this.#cause, falseMoney, seen: exchange.chain.seen, ...this.#verify(gains) };
  }

  #steal(): bigint {
    const exchange = this.#exchange;
    const { contract, settings } = exchange;
    const amount = this.#stream.pick([800n, 20_000n, 1_000_000_000n]) * DOLLAR;
    const trueCount = contract.log.length;
    if (this.#cause === "stolenKeys") this.#actors.stolen = settings.witnesses.slice(1);
    if (this.#cause === "reorganisation") exchange.deposit(THIEF, amount);
    else this.#actors.lie(settings.witnesses.slice(1), amount);
    this.#act(40);
    if (this.#cause === "reorganisation") {
      const again = contract.reorganise(trueCount).filter(({ kind, subject }) => kind === "deposit" && subject !== THIEF);
      for (const deposit of this.#stream.shuffled(again)) contract.deposit(deposit.subject, deposit.amount);
    }
    assert(exchange.hasDiverged, "the theft has made the module's log false");
    return amount;
  }

  /** The page's steps up to the plan. */
  #contain(): void {
    const exchange = this.#exchange;
    const { contract, settings } = exchange;
    assert(exchange.send(GUARDIAN, "stop", {}) === "ok", "CU21: the guardian stops credits");
    const { count } = exchange.state;
    this.#actors.lie(settings.witnesses, DOLLAR);
    this.#act(3);
    exchange.haltMarkets();
    const isStolen = this.#cause === "stolenKeys";
    const witnesses = isStolen ? [5, 6, 7, 8].map((number) => witnessNamed(`witness ${number}`)) : settings.witnesses;
    if (isStolen && contract.version === 2) contract.replaceWitnesses(addressesOf(witnesses));
    else contract.setWitnesses(addressesOf(witnesses));
    this.#act(3);
    assert(exchange.state.count === count, "CU21: nothing is credited after a stop");
    // The operators may first take stolen keys for a lying provider.
    exchange.beginRepair();
    this.#actors.reopenEarly();
    exchange.plan({ witnesses });
    exchange.separateLogs();
  }

  /** Applies several lists. The venue then covers all of the deficit but what is safely held. */
  #takeBack(): void {
    const exchange = this.#exchange;
    const suspects = this.#stream.pick([[], THIEVES]);
    const before = exchange.chain.ledgerAt(exchange.state.sinceHeight - 1);
    for (let lists = 0; lists < LISTS_MAX && exchange.state.isUnderRepair; lists++) {
      const { list, held } = exchange.draft({ before, prices: [COIN_PRICE], suspects });
      exchange.apply(list, () => this.#act(uncoveredOf(exchange.state) > 0n ? 1 : 0));
      exchange.pass(0);
      if (held === 0n) break;
    }
    const last = exchange.state.isUnderRepair ? exchange.draft({ before, prices: [COIN_PRICE], suspects }) : undefined;
    const deficitAllowed = last === undefined ? 0n : last.held - last.atRisk;
    if (exchange.state.isUnderRepair) exchange.apply(exchange.draft({ before, prices: [COIN_PRICE], suspects, deficitAllowed }).list);
    exchange.cover(deficitAllowed);
    if (exchange.state.isUnderRepair) assert(exchange.reopen() === "ok", "CU26: a repair ends once its deficit is covered");
  }

  /** The thieves withdraw first. */
  #leave(): void {
    const exchange = this.#exchange;
    exchange.contract.passDelay();
    if (exchange.contract.version === 1 || this.#stream.chance(0.2)) exchange.move(addressNamed("successor"));
    for (const account of THIEVES) this.#withdrawAll(account);
    // Profit is released and lenders are paid by now, so another repair collects what was held.
    exchange.pass(9 * HOUR_MS);
    for (const account of THIEVES) this.#withdrawAll(account);
    if (exchange.state.owed > 0n) exchange.repair();
    for (const account of HONEST) this.#actors.cancelAll(account);
    exchange.relay();
    for (const account of [...THIEVES, ...HONEST]) this.#withdrawAll(account);
    exchange.send(VENUE, "reclaim", {});
    exchange.check();
    assert(exchange.state.unpaid === 0n, "CU16: each withdrawal is paid or refunded in the end");
  }

  #withdrawAll(account: AccountId): void {
    const exchange = this.#exchange;
    const { withdrawalFee, withdrawalMax } = exchange.settings;
    exchange.gather(account);
    const amount = smallerOf((exchange.chain.balanceOf(account) ?? 0n) - withdrawalFee - DOLLAR / 10n, withdrawalMax);
    if (amount > 0n) this.#actors.withdraw(account, amount);
    exchange.relay();
  }

  #verify(gains: ReadonlyMap<AccountId, bigint>) {
    const { worth, forged } = this.#actors;
    const costs = COSTS_MAX * BigInt(worth.size);
    let customersLoss = 0n;
    let customersGain = 0n;
    for (const account of HONEST) {
      const loss = (worth.get(account) ?? 0n) - this.#proceedsOf(account);
      const gain = positivePartOf(gains.get(account) ?? 0n);
      assert(loss <= gain + COSTS_MAX, `CU29: a customer's loss of ${loss} is within its gain of ${gain}`);
      customersLoss += loss;
      customersGain += gain;
    }
    const loot = THIEVES.reduce((sum, account) => sum + this.#proceedsOf(account) - STAKE, 0n);
    const { covered, burnt, reclaimed } = this.#exchange.state;
    const venueLoss = covered + burnt - reclaimed - this.#proceedsOf(VENUE);
    assert(loot <= customersGain, `CU29: the thieves' ${loot} are within the honest gains of ${customersGain}`);
    const fees = BigInt(this.#exchange.state.lastWithdrawal) * this.#exchange.settings.withdrawalFee;
    assert(venueLoss <= forged + fees + costs, `CU29: the venue's loss of ${venueLoss} is the forged ${forged}, and fees`);
    assert(venueLoss >= -costs, `CU27: the venue does not gain ${-venueLoss} by a repair`);
    return { forged, loot, customersLoss, venueLoss };
  }

  /** What the contract has paid for the account's withdrawals, and the value of its coins. */
  #proceedsOf(account: AccountId): bigint {
    const { contract, chain } = this.#exchange;
    const payments = contract.log.filter(({ kind, subject }) => kind === "payment" && this.#actors.owners.get(subject) === account);
    return payments.reduce((sum, { amount }) => sum + amount, (chain.balanceOf(account, COIN) ?? 0n) * COIN_PRICE.value);
  }

  #act(steps: number): void {
    for (let step = 0; step < steps; step++) {
      if (this.#stream.chance(0.6)) this.#actors.thiefStep();
      else this.#actors.honestStep();
    }
  }
}
