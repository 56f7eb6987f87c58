/** Genesis: everything that all validators of a chain start from. Its hash is the chain id, so a chain keeps the format that it was
 *  created with:
 *  3: the chain starts under protocol rules 1 (R15). 4: it starts under later rules.
 *  5: one of these, plus the parameters of a changing validator set.
 *  6: one of the others, plus markets.
 *  7: the chain starts with the state of another chain.
 *  8: one of the others, plus an upgrade plan for height 0.
 *  9: one of the others, plus markets that are open from the start.
 *
 *  No format holds `members.epochRules2FromHeight` (E41), so a running chain can set it and keep its id. A plan that only switches fast
 *  finality on is encoded, but left out of the chain id (FF15). */

import { assert } from "./assert.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "./codec.ts";
import { type AccountId, type ChainId, Epoch, Height, type StateRoot, TimestampMs } from "./ids.ts";
import { GENESIS_ASSETS_MAX, VALIDATORS_MAX, WEIGHT_MAX } from "./limits.ts";
import { type FeeLevel, LISTED_MARKETS_MAX, type Listings, type MarketParameters } from "./markets/parameters.ts";
import type { MembersParameters } from "./members/members.ts";
import { PLAN_BYTES_MAX, type UpgradePlan, upgradePlanCodec } from "./modules/upgrade_plan.ts";
import { FIRST_RULES, hasDepositsAndBurning, type ProtocolRules, protocolRulesOf } from "./protocol_rules.ts";
import { type Validator, validatorType } from "./votes/validator_set.ts";

export const GENESIS_BALANCES_MAX = 65_536;

export interface GenesisAsset {
  readonly asset: number;
  /** Digits after the point, for display. */
  readonly decimals: number;
  readonly issuer: AccountId;
}

export interface GenesisBalance {
  readonly account: AccountId;
  readonly asset: number;
  readonly amount: bigint;
}

/** Parameters that all validators must share. Times in ms; an amount is a bigint. */
export interface ChainParameters {
  /** Bounds of the adaptive message delay Δ. */
  readonly deltaMsMin: number;
  readonly deltaMsMax: number;
  /** An idle chain makes a block this often. */
  readonly heartbeatMs: number;
  /** Fee of a transaction and of each of its operations, in the smallest unit of `feeAsset`. */
  readonly feeAsset: number;
  readonly feePerTransaction: number;
  readonly feePerOperation: number;
  /** Suite of sealed transactions, a number of SEALING_SUITES; 0: this chain takes none. */
  readonly sealingSuite: number;
  /** How long the distributed key generation waits for unresponsive validators, in ms of block time. */
  readonly keygenWindowMs: number;
  /** The minimum bond of a builder, in the smallest unit of `feeAsset`; 0 disables builders. */
  readonly builderBondMin: bigint;
  /** The protocol rules of the first block (R15). */
  readonly rules: ProtocolRules;
  /** Held back while an account or an asset is open, in the smallest unit of `feeAsset`. */
  readonly accountDeposit: bigint;
  readonly assetDeposit: bigint;
  /** The percentage of each fee that is burned. */
  readonly feeBurnPercent: number;
}

/** The values implied by a genesis of format 3, which lacks these fields. */
export const FIRST_RULES_PARAMETERS = {
  rules: FIRST_RULES,
  accountDeposit: 0n,
  assetDeposit: 0n,
  feeBurnPercent: 0,
} as const satisfies Partial<ChainParameters>;

/** The state that a successor chain starts with: another chain's state after its last block (E16). */
export interface GenesisOrigin {
  readonly chainId: ChainId;
  readonly height: Height;
  readonly stateRoot: StateRoot;
}

export interface Genesis {
  /** Printable ASCII, 1 to 64 characters. */
  readonly name: string;
  /** "ledger" or "null": which application executes. */
  readonly application: string;
  readonly timeMs: TimestampMs;
  readonly epoch: Epoch;
  readonly parameters: ChainParameters;
  readonly validators: readonly Validator[];
  readonly assets: readonly GenesisAsset[];
  readonly balances: readonly GenesisBalance[];
  /** If set, there are no `balances`, and `assets` only lists those that the first chain began with. */
  readonly origin?: GenesisOrigin | undefined;
  /** Undefined: the chain begins without markets. */
  readonly markets?: MarketParameters | undefined;
  /** Only with `markets`. Undefined: the venue opens all markets later. */
  readonly listings?: Listings | undefined;
  /** Parameters of a changing validator set (E13). Undefined if the set is fixed. */
  readonly members?: MembersParameters | undefined;
  /** UP8: the declared modules that the chain begins with. Its sequence and height are 0. */
  readonly plan?: UpgradePlan | undefined;
  /** CN1: nodes are closed by default. Only the file has this mark: it is not encoded, so the chain id does not cover it. */
  readonly private?: boolean | undefined;
}

const text = ssz.byteList(64);
const encodeText = (value: string): Uint8Array => Uint8Array.from(value, (character) => character.charCodeAt(0));
const decodeText = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
const PRINTABLE = /^[ -~]{1,64}$/;

const parameterFields = {
  deltaMsMin: ssz.uint32,
  deltaMsMax: ssz.uint32,
  heartbeatMs: ssz.uint32,
  feeAsset: ssz.uint32,
  feePerTransaction: ssz.uint32,
  feePerOperation: ssz.uint32,
  sealingSuite: ssz.uint8,
  keygenWindowMs: ssz.uint32,
  builderBondMin: ssz.uint128,
};
const laterParameterFields = { rules: ssz.uint8, accountDeposit: ssz.uint128, assetDeposit: ssz.uint128, feeBurnPercent: ssz.uint8 };

const headFields = { name: text, application: text, timeMs: ssz.uint64, epoch: ssz.uint64 };
const listFields = {
  validators: ssz.list(validatorType, VALIDATORS_MAX),
  assets: ssz.list(ssz.container({ asset: ssz.uint32, decimals: ssz.uint8, issuer: ssz.bytes(32) }, "GenesisAsset"), GENESIS_ASSETS_MAX),
  balances: ssz.list(
    ssz.container({ account: ssz.bytes(32), asset: ssz.uint32, amount: ssz.uint128 }, "GenesisBalance"),
    GENESIS_BALANCES_MAX,
  ),
};

const firstType = ssz.container({ ...headFields, parameters: ssz.container(parameterFields, "ChainParameters"), ...listFields }, "Genesis");
const laterType = ssz.container(
  { ...headFields, parameters: ssz.container({ ...parameterFields, ...laterParameterFields }, "ChainParameters"), ...listFields },
  "Genesis",
);

const GENESIS_BYTES_MAX = 8 * 1024 * 1024;

type FieldsSsz = Omit<ReturnType<typeof firstType.defaultValue>, "parameters">;

const fieldsToSsz = ({ name, application, timeMs, epoch, validators, assets, balances }: Genesis): FieldsSsz => ({
  name: encodeText(name),
  application: encodeText(application),
  timeMs,
  epoch,
  validators: validators.map((validator) => ({ ...validator, ed25519PublicKey: hashToBytes(validator.ed25519PublicKey) })),
  assets: assets.map((asset) => ({ ...asset, issuer: hashToBytes(asset.issuer) })),
  balances: balances.map((balance) => ({ ...balance, account: hashToBytes(balance.account) })),
});

function fromFields(value: FieldsSsz, parameters: ChainParameters): Genesis | undefined {
  const name = decodeText(value.name);
  const application = decodeText(value.application);
  if (!PRINTABLE.test(name) || !PRINTABLE.test(application) || value.validators.length === 0) return undefined;
  if (value.validators.some(({ weight }) => weight < 1 || weight > WEIGHT_MAX)) return undefined;
  return {
    name,
    application,
    timeMs: TimestampMs.of(value.timeMs),
    epoch: Epoch.of(value.epoch),
    parameters,
    validators: value.validators.map((validator) => ({ ...validator, ed25519PublicKey: hashFromBytes(validator.ed25519PublicKey) })),
    assets: value.assets.map((asset) => ({ ...asset, issuer: hashFromBytes<AccountId>(asset.issuer) })),
    balances: value.balances.map((balance) => ({ ...balance, account: hashFromBytes<AccountId>(balance.account) })),
  };
}

/** Format 3. */
export const firstGenesisCodec: Codec<Genesis> = defineCodec({
  name: "Genesis",
  version: 3,
  type: firstType,
  bytesMax: GENESIS_BYTES_MAX,
  toSsz: (genesis: Genesis) => ({ ...fieldsToSsz(genesis), parameters: genesis.parameters }),
  fromSsz: (value) => fromFields(value, { ...value.parameters, ...FIRST_RULES_PARAMETERS }),
});

/** Format 4. */
export const laterGenesisCodec: Codec<Genesis> = defineCodec({
  name: "LaterGenesis",
  version: 4,
  type: laterType,
  bytesMax: GENESIS_BYTES_MAX,
  toSsz: (genesis: Genesis) => ({ ...fieldsToSsz(genesis), parameters: genesis.parameters }),
  fromSsz: (value) => {
    const rules = protocolRulesOf(value.parameters.rules);
    if (rules === undefined || !hasDepositsAndBurning(rules) || value.parameters.feeBurnPercent > 100) return undefined;
    return fromFields(value, { ...value.parameters, rules });
  },
});

/** Can these parameters be encoded? Format 3 has no fields for what came after rules 1. */
export function areParametersOfOneFormat(parameters: Omit<ChainParameters, "sealingSuite">): boolean {
  const { rules, accountDeposit, assetDeposit, feeBurnPercent } = parameters;
  return hasDepositsAndBurning(rules) || (accountDeposit === 0n && assetDeposit === 0n && feeBurnPercent === 0);
}

const plainGenesisCodec: Omit<Codec<Genesis>, "name" | "version" | "bytesMax"> = {
  encode(genesis) {
    assert(areParametersOfOneFormat(genesis.parameters), "deposits and burnt fees need later rules than the first");
    return (hasDepositsAndBurning(genesis.parameters.rules) ? laterGenesisCodec : firstGenesisCodec).encode(genesis);
  },
  decode: (bytes) => (bytes[0] === firstGenesisCodec.version ? firstGenesisCodec : laterGenesisCodec).decode(bytes),
};

export const FEE_LEVELS_MAX = 16;
/** Rates are written as their distance from −100 %. */
const PPM = 1_000_000;

const marketsType = ssz.container(
  {
    venue: ssz.bytes(32),
    subaccountFee: ssz.uint128,
    orderUnitsMin: ssz.uint32,
    bandPpm: ssz.uint32,
    feeLevels: ssz.list(ssz.container({ fromUnits: ssz.uint64, takerPpm: ssz.uint32, makerPpm: ssz.uint32 }, "FeeLevel"), FEE_LEVELS_MAX),
  },
  "MarketParameters",
);
type MarketsSsz = ReturnType<typeof marketsType.defaultValue>;

const marketsToSsz = (markets: MarketParameters): MarketsSsz => ({
  ...markets,
  venue: hashToBytes(markets.venue),
  feeLevels: markets.feeLevels.map((level) => ({ ...level, takerPpm: level.takerPpm + PPM, makerPpm: level.makerPpm + PPM })),
});

const marketsFromSsz = (value: MarketsSsz): MarketParameters => ({
  ...value,
  venue: hashFromBytes<AccountId>(value.venue),
  feeLevels: value.feeLevels.map((level): FeeLevel => ({ ...level, takerPpm: level.takerPpm - PPM, makerPpm: level.makerPpm - PPM })),
});

/** The parameters that all validators of a running chain must configure identically before markets are activated. Their hash is in the
 *  state. */
export const marketParametersCodec: Codec<MarketParameters> = defineCodec({
  name: "MarketParameters",
  version: 1,
  type: marketsType,
  bytesMax: 1_024,
  toSsz: marketsToSsz,
  fromSsz: marketsFromSsz,
});

const membersType = ssz.container(
  {
    epochMsMin: ssz.uint64,
    answerMs: ssz.uint64,
    absentMs: ssz.uint64,
    voiceMs: ssz.uint64,
    seatsMax: ssz.uint16,
    evidenceMs: ssz.uint64,
    jailMs: ssz.uint64,
    finePercent: ssz.uint8,
    absenceHeights: ssz.uint64,
    bondMin: ssz.uint128,
  },
  "MembersParameters",
);

/** Format 5. */
export const membersGenesisCodec: Codec<Genesis> = defineCodec({
  name: "MembersGenesis",
  version: 5,
  type: ssz.container({ genesis: ssz.byteList(GENESIS_BYTES_MAX), members: membersType }, "MembersGenesis"),
  bytesMax: GENESIS_BYTES_MAX,
  toSsz({ members, ...genesis }: Genesis) {
    assert(members !== undefined, "this format is for chains whose validator set can change");
    return { genesis: plainGenesisCodec.encode(genesis), members: { ...members, bondMin: members.bondMin ?? 0n } };
  },
  fromSsz(value) {
    const plain = plainGenesisCodec.decode(value.genesis);
    const { bondMin, ...byVotes } = value.members;
    return plain.ok && byVotes.finePercent <= 100 ? { ...plain.value, members: bondMin === 0n ? byVotes : value.members } : undefined;
  },
});

const unmarkedGenesisCodec: typeof plainGenesisCodec = {
  encode: (genesis) => (genesis.members === undefined ? plainGenesisCodec : membersGenesisCodec).encode(genesis),
  decode: (bytes) => (bytes[0] === membersGenesisCodec.version ? membersGenesisCodec : plainGenesisCodec).decode(bytes),
};

/** Format 6. */
export const marketsGenesisCodec: Codec<Genesis> = defineCodec({
  name: "MarketsGenesis",
  version: 6,
  type: ssz.container({ genesis: ssz.byteList(GENESIS_BYTES_MAX), markets: marketsType }, "MarketsGenesis"),
  bytesMax: GENESIS_BYTES_MAX,
  toSsz({ markets, ...genesis }: Genesis) {
    assert(markets !== undefined, "this format is for chains that begin with markets");
    return { genesis: unmarkedGenesisCodec.encode(genesis), markets: marketsToSsz(markets) };
  },
  fromSsz(value) {
    const plain = unmarkedGenesisCodec.decode(value.genesis);
    return plain.ok ? { ...plain.value, markets: marketsFromSsz(value.markets) } : undefined;
  },
});

const freshGenesisCodec: typeof plainGenesisCodec = {
  encode: (genesis) => (genesis.markets === undefined ? unmarkedGenesisCodec : marketsGenesisCodec).encode(genesis),
  decode: (bytes) => (bytes[0] === marketsGenesisCodec.version ? marketsGenesisCodec : unmarkedGenesisCodec).decode(bytes),
};

/** Format 7. */
export const successorGenesisCodec: Codec<Genesis> = defineCodec({
  name: "SuccessorGenesis",
  version: 7,
  type: ssz.container(
    { genesis: ssz.byteList(GENESIS_BYTES_MAX), chainId: ssz.bytes(32), height: ssz.uint64, stateRoot: ssz.bytes(32) },
    "SuccessorGenesis",
  ),
  bytesMax: GENESIS_BYTES_MAX,
  toSsz({ origin, ...genesis }: Genesis) {
    assert(origin !== undefined, "this format is for chains that begin with the state of another one");
    const { chainId, height, stateRoot } = origin;
    return { genesis: freshGenesisCodec.encode(genesis), chainId: hashToBytes(chainId), height, stateRoot: hashToBytes(stateRoot) };
  },
  fromSsz({ genesis, chainId, height, stateRoot }) {
    const fresh = freshGenesisCodec.decode(genesis);
    const origin: GenesisOrigin = { chainId: hashFromBytes(chainId), height: Height.of(height), stateRoot: hashFromBytes(stateRoot) };
    return fresh.ok ? { ...fresh.value, origin } : undefined;
  },
});

const unplannedGenesisCodec: typeof plainGenesisCodec = {
  encode: (genesis) => (genesis.origin === undefined ? freshGenesisCodec : successorGenesisCodec).encode(genesis),
  decode: (bytes) => (bytes[0] === successorGenesisCodec.version ? successorGenesisCodec : freshGenesisCodec).decode(bytes),
};

/** Format 8. */
export const plannedGenesisCodec: Codec<Genesis> = defineCodec({
  name: "PlannedGenesis",
  version: 8,
  type: ssz.container({ genesis: ssz.byteList(GENESIS_BYTES_MAX), plan: ssz.byteList(PLAN_BYTES_MAX) }, "PlannedGenesis"),
  bytesMax: GENESIS_BYTES_MAX,
  toSsz({ plan, ...genesis }: Genesis) {
    assert(plan !== undefined, "this format is for chains that begin with an upgrade plan");
    return { genesis: unplannedGenesisCodec.encode(genesis), plan: upgradePlanCodec.encode(plan) };
  },
  fromSsz(value) {
    const genesis = unplannedGenesisCodec.decode(value.genesis);
    const plan = upgradePlanCodec.decode(value.plan);
    return genesis.ok && plan.ok && plan.value.sequence === 0 && plan.value.height === 0
      ? { ...genesis.value, plan: plan.value }
      : undefined;
  },
});

const unlistedGenesisCodec: typeof plainGenesisCodec = {
  encode: (genesis) => (genesis.plan === undefined ? unplannedGenesisCodec : plannedGenesisCodec).encode(genesis),
  decode: (bytes) => (bytes[0] === plannedGenesisCodec.version ? plannedGenesisCodec : unplannedGenesisCodec).decode(bytes),
};

const admissionType = ssz.container({ asset: ssz.uint32, grainDigits: ssz.uint8, unit: ssz.uint64 }, "Admission");
const listingType = ssz.container({ base: ssz.uint32, quote: ssz.uint32, lot: ssz.uint64, tickValue: ssz.uint64 }, "Listing");
const listingsFields = { assets: ssz.list(admissionType, GENESIS_ASSETS_MAX), markets: ssz.list(listingType, LISTED_MARKETS_MAX) };

/** Format 9. */
export const listedGenesisCodec: Codec<Genesis> = defineCodec({
  name: "ListedGenesis",
  version: 9,
  type: ssz.container({ genesis: ssz.byteList(GENESIS_BYTES_MAX), ...listingsFields }, "ListedGenesis"),
  bytesMax: GENESIS_BYTES_MAX,
  toSsz({ listings, ...genesis }: Genesis) {
    assert(listings !== undefined, "this format is for chains that begin with open markets");
    return { genesis: unlistedGenesisCodec.encode(genesis), assets: [...listings.assets], markets: [...listings.markets] };
  },
  fromSsz({ genesis, ...listings }) {
    const unlisted = unlistedGenesisCodec.decode(genesis);
    return unlisted.ok ? { ...unlisted.value, listings } : undefined;
  },
});

export const genesisCodec: Codec<Genesis> = {
  name: firstGenesisCodec.name,
  version: listedGenesisCodec.version,
  bytesMax: GENESIS_BYTES_MAX,
  encode: (genesis) => (genesis.listings === undefined ? unlistedGenesisCodec : listedGenesisCodec).encode(genesis),
  decode: (bytes) => (bytes[0] === listedGenesisCodec.version ? listedGenesisCodec : unlistedGenesisCodec).decode(bytes),
};
