/** The accounts of a simulated ledger and their balances at genesis. All keys derive from the scenario's seed. Some accounts are very
 *  rich or very poor, so that the workload reaches the rare result codes (CW4). */

import { sha256 } from "../../crypto/hashes.ts";
import type { Switches } from "../../ledger/modules/legacy.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import { type ChainParameters, FIRST_RULES_PARAMETERS, type Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { consortium, NO_MONEY } from "../../types/modules/consortium.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";

/** Ed25519 key derivation and signing. */
export interface Ed25519Keys {
  publicKeyOf(secretKey: Uint8Array): Uint8Array;
  sign(secretKey: Uint8Array, message: Uint8Array): Uint8Array;
  /** CM1: if present, `actorOf` keeps one actor for each account here, so that the clients of several modules share its nonces. */
  readonly actors?: Map<AccountId, Actor>;
}

export interface Actor {
  readonly account: AccountId;
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** The account's next unused nonce. */
  nonce: number;
}

export interface Client {
  readonly index: number;
  /** Sends transactions that should succeed. */
  readonly main: Actor;
  /** Sends transactions that should fail or be refused. Its nonces may have gaps. */
  readonly wild: Actor;
  /** Can pay for one transaction and no more. */
  readonly poor: Actor;
  /** Has no account at all. */
  readonly stranger: Actor;
}

/** A client's accounts for sealed transactions, separate from those for open ones. */
export interface Sealer {
  /** Sends transactions that should succeed. */
  readonly main: Actor;
  /** Sends transactions that should fail, in any order. */
  readonly wild: Actor;
  /** Can pay for one high-fee transaction but not for two. */
  readonly thin: Actor;
  readonly stranger: Actor;
}

/** A searcher sends private transactions to builders. */
export interface Searcher {
  /** Sends transactions that should succeed. */
  readonly main: Actor;
  /** Sends transactions that should fail, in any order. */
  readonly wild: Actor;
}

export interface GenesisHooks {
  /** Returns undefined if the scenario does not use the module. The result depends on the arguments alone. */
  genesis?(context: { readonly scenario: Scenario; readonly ed25519: Ed25519Keys }): ModuleGenesis | undefined;
}

/** What a module's workload needs at genesis. */
export interface ModuleGenesis {
  /** Accounts that get FUNDS of FEE_ASSET and of SECOND_ASSET. */
  readonly spenders?: readonly Pick<Actor, "account">[];
  /** Accounts that get FUNDS of FEE_ASSET only. */
  readonly feePayers?: readonly Actor[];
  /** The module's own fields of genesis. The plans of all modules become one. */
  readonly sections?: Partial<Genesis>;
}

export interface Cast {
  readonly clients: readonly Client[];
  /** One per client, or none if the scenario does not seal. */
  readonly sealers: readonly Sealer[];
  /** One for each builder of the scenario. */
  readonly builders: readonly Actor[];
  /** One for each builder. */
  readonly searchers: readonly Searcher[];
  /** Issuer of the fee asset. Its debits are close to overflowing. */
  readonly mint: Actor;
  /** Issuer of the other assets. */
  readonly issuer: Actor;
  /** Two holders of RARE_ASSET that pass 2^127 back and forth, to provoke overflows. */
  readonly whales: readonly [Actor, Actor];
  /** Owns nearly all of the fee asset and never signs. */
  readonly vault: AccountId;
}

export const FEE_ASSET = 1;
export const SECOND_ASSET = 2;
/** Only the whales and the issuer hold it. */
export const RARE_ASSET = 3;
/** The fees that the chain of a simulated ledger must have. */
export const WORKLOAD_FEES = { feeAsset: FEE_ASSET, feePerTransaction: 2, feePerOperation: 1 } as const;
export const feeOf = (operationCount: number): number => WORKLOAD_FEES.feePerTransaction + WORKLOAD_FEES.feePerOperation * operationCount;

/** The deposits and fee burn of a chain that starts under the latest rules. */
export const WORKLOAD_DEPOSITS = { rules: LATEST_RULES, accountDeposit: 5n, assetDeposit: 40n, feeBurnPercent: 30 } as const;

/** The builder's part of the fee for one operation on such a chain. */
export const FEE_FOR_BUILDER = feeOf(1) - Math.ceil((feeOf(1) * WORKLOAD_DEPOSITS.feeBurnPercent) / 100);

/** The minimum bond on a chain that takes builders. */
export const BUILDER_BOND_MIN = 1_000n;

/** OG8: the scenario's chain has no money, and only its members send. */
export const isConsortiumRun = ({ modules }: Pick<Scenario, "modules">): boolean =>
  modules?.genesis.some(({ name }) => name === consortium.name) === true;

/** The chain parameters that the scenario's workload relies on. */
export function chainParametersOf(scenario: Pick<Scenario, "protocol" | "sealing" | "builders" | "modules">): ChainParameters {
  const { protocol, sealing, builders } = scenario;
  const { deltaMsMin, deltaMsMax, heartbeatMs, newRulesFromHeight } = protocol;
  return {
    deltaMsMin,
    deltaMsMax,
    heartbeatMs,
    ...WORKLOAD_FEES,
    sealingSuite: sealing === undefined ? SEALING_SUITES.none : SEALING_SUITES.tdh2Ristretto255,
    keygenWindowMs: sealing?.keygenWindowMs ?? 2_000,
    builderBondMin: builders === undefined ? 0n : BUILDER_BOND_MIN,
    ...(newRulesFromHeight === undefined ? WORKLOAD_DEPOSITS : FIRST_RULES_PARAMETERS),
    ...(isConsortiumRun(scenario) && NO_MONEY.parameters),
  };
}

/** What each client's main and wild account own of FEE_ASSET and SECOND_ASSET at genesis. */
export const FUNDS = 10n ** 12n;
/** What a thin account owns of FEE_ASSET. */
const THIN_FUNDS = 1_000n;
const RANGE = 2n ** 128n;
/** The mint can debit this much before it overflows: enough for one small fee, but not for two. */
const MINT_ROOM = BigInt(2 * feeOf(1) - 1);
export const WHALE_AMOUNT = RANGE / 2n;

/** The assets, balances and module sections of the scenario's genesis. Deterministic. The chain's fees must be WORKLOAD_FEES. */
export function workloadGenesis(options: {
  readonly scenario: Scenario;
  readonly ed25519: Ed25519Keys;
  readonly modules: readonly GenesisHooks[];
}): Pick<Genesis, "assets" | "balances"> & Partial<Genesis> {
  if (options.scenario.application === "null") return { assets: [], balances: [] };
  const cast = createCast(options);
  const assets = [
    { asset: FEE_ASSET, decimals: 2, issuer: cast.mint.account },
    { asset: SECOND_ASSET, decimals: 0, issuer: cast.issuer.account },
    { asset: RARE_ASSET, decimals: 18, issuer: cast.issuer.account },
  ];
  const parts = options.modules.flatMap((each) => each.genesis?.(options) ?? []);
  const spenders = [
    ...[...cast.clients, ...cast.sealers, ...cast.searchers].flatMap(({ main, wild }) => [main, wild]),
    ...parts.flatMap((part) => part.spenders ?? []),
  ];
  // Several modules may ask for the venue's keys.
  const feePayers = new Map(parts.flatMap((part) => part.feePayers ?? []).map((actor) => [actor.account, actor]));
  const rich = [cast.issuer, ...cast.whales, ...spenders, ...cast.builders, ...squattersOf(options), ...feePayers.values()];
  const balances = [
    ...rich.map(({ account }) => ({ account, asset: FEE_ASSET, amount: FUNDS })),
    ...cast.clients.map(({ poor }) => ({ account: poor.account, asset: FEE_ASSET, amount: BigInt(feeOf(1)) })),
    ...cast.sealers.map(({ thin }) => ({ account: thin.account, asset: FEE_ASSET, amount: THIN_FUNDS })),
    ...spenders.map(({ account }) => ({ account, asset: SECOND_ASSET, amount: FUNDS })),
    { account: cast.whales[0].account, asset: RARE_ASSET, amount: WHALE_AMOUNT },
    { account: cast.whales[1].account, asset: RARE_ASSET, amount: 1n },
  ];
  let issued = 0n;
  for (const { asset, amount } of balances) if (asset === FEE_ASSET) issued += amount;
  balances.push({ account: cast.vault, asset: FEE_ASSET, amount: RANGE - 1n - MINT_ROOM - issued });
  const sections = parts.reduce<Partial<Genesis>>((all, part) => Object.assign(all, part.sections), {});
  // A longer list of markets begins with the shorter ones.
  const listings = parts.flatMap((part) => part.sections?.listings ?? []).sort((a, b) => a.markets.length - b.markets.length);
  if (listings.length > 0) Object.assign(sections, { listings: listings.at(-1) });
  const planned = parts.flatMap((part) => part.sections?.plan?.modules ?? []).sort((left, right) => left.id - right.id);
  const { members } = options.scenario;
  const money = isConsortiumRun(options.scenario)
    ? { assets: NO_MONEY.assets, balances: [], members: members?.parameters }
    : { assets, balances };
  return { ...money, ...sections, ...(sections.plan && { plan: { ...sections.plan, modules: planned } }) };
}

/** L28: what the configuration of a simulated validator activates. */
export function switchesOf(scenario: Scenario): Switches {
  const { members } = scenario;
  return isConsortiumRun(scenario) ? {} : { members: members && { fromHeight: members.fromHeight ?? 0, parameters: members.parameters } };
}

/** The Ed25519 secret keys of the scenario's validators. */
export const validatorKeysOf = (scenario: Scenario): readonly Uint8Array[] => keySeedsOf(scenario, "ed25519");

/** A secret for each validator. No two clusters of a scenario share one. */
export function keySeedsOf({ weights, cluster }: Scenario, use: "bls" | "ed25519" | "sealing"): readonly Uint8Array[] {
  const prefix = cluster === undefined ? "sealstone/simulator" : `sealstone/simulator/cluster-${cluster}`;
  return weights.map((_, index) => sha256(asciiBytes(`${prefix}/${use}/${index}`)));
}

/** The secret keys of the scenario's builders. */
export function builderKeysOf({ seed, builders = [] }: Scenario): readonly Uint8Array[] {
  const stream = createStream(seed, "builders' keys");
  return builders.map(() => stream.bytes(32));
}

/** Creates all accounts of the workload from the scenario's seed. */
export function createCast(options: { readonly scenario: Scenario; readonly ed25519: Ed25519Keys }): Cast {
  const { scenario, ed25519 } = options;
  const openStream = createStream(scenario.seed, "workload keys");
  const sealedStream = createStream(scenario.seed, "sealed workload keys");
  const actor = (stream = openStream): Actor => actorOf(ed25519, stream.bytes(32));
  const shared = { mint: actor(), issuer: actor(), whales: [actor(), actor()] as const, vault: actor().account };
  const clients = Array.from({ length: scenario.workload.clients }, (_, index) => ({
    index,
    main: actor(),
    wild: actor(),
    poor: actor(),
    stranger: actor(),
  }));
  const sealers = clients.slice(0, scenario.sealing === undefined ? 0 : clients.length).map(() => ({
    main: actor(sealedStream),
    wild: actor(sealedStream),
    thin: actor(sealedStream),
    stranger: actor(sealedStream),
  }));
  const builders = builderKeysOf(scenario).map((key) => actorOf(ed25519, key));
  const searcherStream = createStream(scenario.seed, "searchers' keys");
  const searchers = builders.map(() => ({ main: actor(searcherStream), wild: actor(searcherStream) }));
  return { ...shared, clients, sealers, builders, searchers };
}

/** The accounts of the scenario's squatter, which own FUNDS of FEE_ASSET. */
export function squattersOf({ scenario, ed25519 }: { readonly scenario: Scenario; readonly ed25519: Ed25519Keys }): readonly Actor[] {
  const stream = createStream(scenario.seed, "squatter's keys");
  return Array.from({ length: scenario.workload.squatter?.accounts ?? 0 }, () => actorOf(ed25519, stream.bytes(32)));
}

export function actorOf(ed25519: Ed25519Keys, secretKey: Uint8Array): Actor {
  const account = toHex<AccountId>(ed25519.publicKeyOf(secretKey));
  const actor = ed25519.actors?.get(account) ?? { account, sign: (message: Uint8Array) => ed25519.sign(secretKey, message), nonce: 0 };
  ed25519.actors?.set(account, actor);
  return actor;
}
