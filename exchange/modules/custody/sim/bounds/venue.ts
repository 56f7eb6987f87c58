/** CU131: the first state of every plan: an exchange with all declared modules, whose only dollars are custody's. */

import type { SimulatedModule } from "../../../../../chaos/module_sim.ts";
import { declaredOf } from "../../../../../chaos/modules/declared.ts";
import { plannedModuleOf } from "../../../../../crypto/table_proof.ts";
import { combinedModulesOf } from "../../../../../simulator/combined/seeds.ts";
import type { ExecutionResult } from "../../../../../types/application.ts";
import { assert } from "../../../../../types/assert.ts";
import { type CustodyState, custody } from "../../api.ts";
import type { CustodySettings } from "../../wire/parameters.ts";
import { addressBytesOf, independentWitnessesMinOf, type Witness } from "../../wire/terms.ts";
import { DOLLAR, idOf } from "../chain.ts";
import { ContractModel, type ContractTerms } from "../contract.ts";
import { Exchange } from "../exchange.ts";
import { addressesOf, addressNamed, type FixtureOptions, VENUE, witnessNamed } from "../fixture.ts";
import { openPlaces, PARAMETERS, withProvenBridge } from "./places.ts";
import { PEOPLE, type Person } from "./steps.ts";

export const LIMIT = 1_000n * DOLLAR;
export const TERMS: ContractTerms = { dailyLimit: LIMIT, payDelayMs: 1_200_000 };
export const VALIDATORS = 4;
export const VENUE_WALLET = addressNamed("the venue's wallet");
/** 0.5.0 has this revision, version 2 of the module, and no independent witnesses. */
const RELEASED = { revision: 2, version: 2 };
/** `Exchange` activates these itself. */
const OF_EXCHANGE = ["venue", "oracles", "margin", "lending", "rent", custody.name];

const byPerson = <Value>(make: (name: string) => Value) =>
  Object.fromEntries(PEOPLE.map((person) => [person, make(person)])) as Readonly<Record<Person, Value>>;
export const ACCOUNTS = byPerson(idOf);
export const WALLETS = byPerson(addressNamed);

export const witnessesNamed = (name: string, count: number): readonly Witness[] =>
  Array.from({ length: count }, (_, at) => witnessNamed(`${name} ${at + 1}`));

const states = new WeakMap<ExecutionResult, CustodyState>();

export class Venue extends Exchange {
  /** The validators' witnesses come first. */
  readonly first: CustodySettings;
  /** The entries of the first state. */
  readonly firstCount: number;

  constructor(modules: readonly SimulatedModule[], revision: number) {
    const isReleased = revision <= RELEASED.revision;
    const independent = witnessesNamed("watcher", isReleased ? 0 : independentWitnessesMinOf(VALIDATORS));
    const settings = { witnesses: [...witnessesNamed("witness", VALIDATORS), ...independent], withdrawalMax: LIMIT };
    const version = isReleased ? RELEASED.version : custody.version;
    super(Object.values(ACCOUNTS), { ...othersOf(modules), settings, version, revision, isModelled: false, isAudited: false });
    this.first = this.settings;
    // A witness pays to change a vote.
    for (const { account } of settings.witnesses) this.contract.deposit(account, 5n * DOLLAR);
    for (const person of PEOPLE) this.contract.deposit(ACCOUNTS[person], 1_500n * DOLLAR);
    this.deposit(VENUE, 100n * DOLLAR);
    for (const person of PEOPLE) {
      const result = this.send(ACCOUNTS[person], "setExit", { address: addressBytesOf(WALLETS[person]) });
      assert(result === "ok", `an exit address is set, and not ${result}`);
    }
    openPlaces(this, Object.values(ACCOUNTS));
    this.firstCount = this.contract.log.length;
    this.chain.save();
  }

  /** Read once for each block. */
  override get state(): CustodyState {
    const { last } = this.chain;
    if (last === undefined) return super.state;
    const state = states.get(last) ?? super.state;
    states.set(last, state);
    return state;
  }

  /** Goes back to the first state, with a full bucket. */
  rewind(): void {
    const deposits = this.contract.log.slice(0, this.firstCount);
    this.settings = this.first;
    this.chain.rewind();
    this.contract = new ContractModel(this.first, addressesOf(this.first.witnesses), { version: 2, terms: TERMS });
    for (const { subject, amount, address } of deposits) this.contract.deposit(subject, amount, address);
  }
}

/** Each in its newest version, with the parameters of its own simulations unless a place needs others. */
function othersOf(modules: readonly SimulatedModule[]): FixtureOptions {
  const newest = new Map(declaredOf(combinedModulesOf(modules)).map((module) => [module.state.api.name, module]));
  const others = [...newest].filter(([name]) => !OF_EXCHANGE.includes(name));
  return {
    states: others.map(([, { state }]) => withProvenBridge(state)),
    others: others.map(([name, { state, parameters }]) => plannedModuleOf(state.api, PARAMETERS[name] ?? parameters)),
  };
}
