/** Genesis from its JSON, as files and nodes give it. The chain id is the hash of all of it, so who knows the chain id can take the
 *  rest from anybody: a genesis that hashes to another id is refused. Only `members.epochRules2FromHeight` is outside the hash, and no client relies on it. */

import "./codecs.ts";

import { chainIdOf, validatorSetContext } from "../crypto/hashes.ts";
import {
  areParametersOfOneFormat,
  FEE_LEVELS_MAX,
  FIRST_RULES_PARAMETERS,
  GENESIS_ASSETS_MAX,
  GENESIS_BALANCES_MAX,
  type Genesis,
  type GenesisOrigin,
  genesisCodec,
} from "../types/genesis.ts";
import { type AccountId, type ChainId, Epoch, Height, type StateRoot, TimestampMs } from "../types/ids.ts";
import { VALIDATORS_MAX } from "../types/limits.ts";
import type { FeeLevel, MarketParameters } from "../types/markets/markets.ts";
import type { MembersParameters } from "../types/members/members.ts";
import { protocolRulesOf } from "../types/protocol_rules.ts";
import type { Validator, ValidatorSetContext } from "../types/votes/validator_set.ts";
import { amountOf, bytesOf, hashOf, integerOf, type JsonObject, listOf, objectOf, textOf } from "./json.ts";

/** A chain to deal with: what is signed names its id, what is certified is signed by its validators. */
export interface GenesisAnswer {
  readonly chainId: ChainId;
  readonly genesis: Genesis;
}

/** The validators that certificates of this genesis' epoch are checked against. */
export function validatorsOf({ epoch, validators }: Genesis): ValidatorSetContext {
  return validatorSetContext({ epoch, validators });
}

/** Undefined when a field is missing or out of range, or when the codec would not take it. */
export function genesisOf(json: unknown): Genesis | undefined {
  const answer = objectOf(json);
  const genesis = answer === undefined ? undefined : withOrigin(read(answer), answer.origin);
  if (genesis === undefined || !areParametersOfOneFormat(genesis.parameters)) return undefined;
  return genesisCodec.decode(genesisCodec.encode(genesis)).ok ? genesis : undefined;
}

/** `{ chainId, genesis }`; refused when the genesis has another id than the answer says. */
export function genesisAnswerOf(json: unknown): GenesisAnswer | undefined {
  const answer = objectOf(json);
  const chainId = hashOf<ChainId>(answer?.chainId);
  const genesis = genesisOf(answer?.genesis);
  return genesis === undefined || chainId === undefined || chainIdOf(genesis) !== chainId ? undefined : { chainId, genesis };
}

const UINT32_MAX = 2 ** 32 - 1;
const NAME_CHARACTERS_MAX = 64;

function read(answer: JsonObject): Genesis | undefined {
  const name = nameOf(answer.name);
  const application = nameOf(answer.application);
  const timeMs = integerOf(answer.timeMs);
  const epoch = integerOf(answer.epoch);
  const parameters = parametersOf(objectOf(answer.parameters));
  const validators = listOf(answer.validators, validatorOf, VALIDATORS_MAX);
  const assets = listOf(answer.assets, assetOf, GENESIS_ASSETS_MAX);
  const balances = listOf(answer.balances, balanceOf, GENESIS_BALANCES_MAX);
  if (name === undefined || application === undefined || timeMs === undefined || epoch === undefined) return undefined;
  if (parameters === undefined || validators === undefined || assets === undefined || balances === undefined) return undefined;
  const members = answer.members === undefined ? undefined : membersOf(objectOf(answer.members));
  if (answer.members !== undefined && members === undefined) return undefined;
  const genesis = {
    ...{ name, application, timeMs: TimestampMs.of(timeMs), epoch: Epoch.of(epoch), parameters, validators, assets, balances },
    ...(members === undefined ? {} : { members }),
  };
  if (answer.markets === undefined) return genesis;
  const markets = marketsOf(objectOf(answer.markets));
  return markets && { ...genesis, markets };
}

function membersOf(json: JsonObject | undefined): MembersParameters | undefined {
  const [epochMsMin, answerMs, absentMs] = [integerOf(json?.epochMsMin), integerOf(json?.answerMs), integerOf(json?.absentMs)];
  const [voiceMs, seatsMax] = [integerOf(json?.voiceMs), uint(json?.seatsMax, VALIDATORS_MAX)];
  if (epochMsMin === undefined || answerMs === undefined || absentMs === undefined) return undefined;
  const [evidenceMs, jailMs, absenceHeights] = [integerOf(json?.evidenceMs), integerOf(json?.jailMs), integerOf(json?.absenceHeights)];
  const [finePercent, bondMin] = [uint(json?.finePercent, 100), amountOf(json?.bondMin)];
  if (voiceMs === undefined || seatsMax === undefined || finePercent === undefined) return undefined;
  if (evidenceMs === undefined || jailMs === undefined || absenceHeights === undefined) return undefined;
  const epochRules2FromHeight = integerOf(json?.epochRules2FromHeight);
  if (json?.epochRules2FromHeight !== undefined && epochRules2FromHeight === undefined) return undefined;
  const hashed = { epochMsMin, answerMs, absentMs, voiceMs, seatsMax, evidenceMs, jailMs, finePercent, absenceHeights };
  const figures = epochRules2FromHeight === undefined ? hashed : { ...hashed, epochRules2FromHeight };
  if (json?.bondMin === undefined) return figures;
  return bondMin === undefined ? undefined : { ...figures, bondMin };
}

function withOrigin(genesis: Genesis | undefined, given: unknown): Genesis | undefined {
  if (genesis === undefined || given === undefined) return genesis;
  const json = objectOf(given);
  const [chainId, height, stateRoot] = [hashOf<ChainId>(json?.chainId), integerOf(json?.height), hashOf<StateRoot>(json?.stateRoot)];
  if (chainId === undefined || height === undefined || stateRoot === undefined) return undefined;
  const origin: GenesisOrigin = { chainId, height: Height.of(height), stateRoot };
  return { ...genesis, origin };
}

function marketsOf(json: JsonObject | undefined): MarketParameters | undefined {
  const venue = hashOf<AccountId>(json?.venue);
  const subaccountFee = amountOf(json?.subaccountFee);
  const orderUnitsMin = uint(json?.orderUnitsMin, UINT32_MAX);
  const bandPpm = uint(json?.bandPpm, UINT32_MAX);
  const feeLevels = listOf(json?.feeLevels, feeLevelOf, FEE_LEVELS_MAX);
  if (venue === undefined || subaccountFee === undefined || feeLevels === undefined) return undefined;
  return orderUnitsMin === undefined || bandPpm === undefined ? undefined : { venue, subaccountFee, orderUnitsMin, bandPpm, feeLevels };
}

function feeLevelOf(item: unknown): FeeLevel | undefined {
  const json = objectOf(item);
  const fromUnits = integerOf(json?.fromUnits);
  const [takerPpm, makerPpm] = [ppmOf(json?.takerPpm), ppmOf(json?.makerPpm)];
  return fromUnits === undefined || takerPpm === undefined || makerPpm === undefined ? undefined : { fromUnits, takerPpm, makerPpm };
}

/** Millionths, from −100 to 100 %. */
const ppmOf = (value: unknown): number | undefined =>
  typeof value === "number" && Number.isInteger(value) && Math.abs(value) <= 1_000_000 ? value : undefined;

function nameOf(value: unknown): string | undefined {
  const text = textOf(value);
  return text !== undefined && text.length <= NAME_CHARACTERS_MAX && /^[ -~]+$/.test(text) ? text : undefined;
}

function uint(value: unknown, max: number): number | undefined {
  const integer = integerOf(value);
  return integer !== undefined && integer <= max ? integer : undefined;
}

/** NaN marks what is missing, so that one look at all numbers is enough. */
function parametersOf(json: JsonObject | undefined): Genesis["parameters"] | undefined {
  const field = (name: keyof Genesis["parameters"], max = UINT32_MAX): number => uint(json?.[name], max) ?? Number.NaN;
  const builderBondMin = amountOf(json?.builderBondMin);
  const later = laterParametersOf(json);
  if (builderBondMin === undefined || later === undefined) return undefined;
  const parameters = {
    deltaMsMin: field("deltaMsMin"),
    deltaMsMax: field("deltaMsMax"),
    heartbeatMs: field("heartbeatMs"),
    feeAsset: field("feeAsset"),
    feePerTransaction: field("feePerTransaction"),
    feePerOperation: field("feePerOperation"),
    sealingSuite: field("sealingSuite", 255),
    keygenWindowMs: field("keygenWindowMs"),
    builderBondMin,
    ...later,
  };
  return Object.values(parameters).some(Number.isNaN) ? undefined : parameters;
}

type LaterParameters = Pick<Genesis["parameters"], keyof typeof FIRST_RULES_PARAMETERS>;

/** A chain that begins with the first rules of the protocol names none of these. */
function laterParametersOf(json: JsonObject | undefined): LaterParameters | undefined {
  if (json?.rules === undefined) return FIRST_RULES_PARAMETERS;
  const rules = protocolRulesOf(integerOf(json.rules) ?? 0);
  const accountDeposit = amountOf(json.accountDeposit);
  const assetDeposit = amountOf(json.assetDeposit);
  const feeBurnPercent = uint(json.feeBurnPercent, 100);
  if (rules === undefined || accountDeposit === undefined || assetDeposit === undefined || feeBurnPercent === undefined) return undefined;
  return { rules, accountDeposit, assetDeposit, feeBurnPercent };
}

function validatorOf(item: unknown): Validator | undefined {
  const json = objectOf(item);
  const exact = (value: unknown, length: number): Uint8Array | undefined => {
    const bytes = bytesOf(value, length);
    return bytes?.length === length ? bytes : undefined;
  };
  const blsPublicKey = exact(json?.blsPublicKey, 48);
  const blsPossession = exact(json?.blsPossession, 96);
  const sealingPublicKey = exact(json?.sealingPublicKey, 32);
  const ed25519PublicKey = hashOf<string>(json?.ed25519PublicKey);
  const weight = integerOf(json?.weight);
  if (blsPublicKey === undefined || blsPossession === undefined || sealingPublicKey === undefined) return undefined;
  if (ed25519PublicKey === undefined || weight === undefined) return undefined;
  return { blsPublicKey, blsPossession, ed25519PublicKey, sealingPublicKey, weight };
}

function assetOf(item: unknown): Genesis["assets"][number] | undefined {
  const json = objectOf(item);
  const asset = uint(json?.asset, UINT32_MAX);
  const decimals = uint(json?.decimals, 255);
  const issuer = hashOf<AccountId>(json?.issuer);
  return asset === undefined || decimals === undefined || issuer === undefined ? undefined : { asset, decimals, issuer };
}

function balanceOf(item: unknown): Genesis["balances"][number] | undefined {
  const json = objectOf(item);
  const account = hashOf<AccountId>(json?.account);
  const asset = uint(json?.asset, UINT32_MAX);
  const amount = amountOf(json?.amount);
  return account === undefined || asset === undefined || amount === undefined ? undefined : { account, asset, amount };
}
