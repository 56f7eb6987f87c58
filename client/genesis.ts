/** Reads a genesis from its JSON, as files and nodes give it. The chain id is its hash, so a client that knows the chain id can take the genesis
 *  from anybody. Only `members.epochRules2FromHeight` and a plan with fast finality alone are outside the hash, and no client relies on
 *  them. */

import "./codecs.ts";

import { chainIdOf, validatorSetContext } from "../crypto/hashes.ts";
import {
  areParametersOfOneFormat,
  FEE_LEVELS_MAX,
  FIRST_RULES_PARAMETERS,
  GENESIS_BALANCES_MAX,
  type Genesis,
  genesisCodec,
} from "../types/genesis.ts";
import type { ChainId, Epoch, StateRoot } from "../types/ids.ts";
import { GENESIS_ASSETS_MAX, VALIDATORS_MAX } from "../types/limits.ts";
import { LISTED_MARKETS_MAX } from "../types/markets/parameters.ts";
import { PARAMETERS_BYTES_MAX, PLAN_MODULES_MAX } from "../types/modules/limits.ts";
import { protocolRulesOf } from "../types/protocol_rules.ts";
import { genesisRoute } from "../types/rpc/chain.ts";
import { count, height, timestamp } from "../types/rpc/values.ts";
import { t } from "../types/schema/index.ts";
import type { ValidatorSetContext } from "../types/votes/validator_set.ts";
import { objectOf } from "./json.ts";

const name = t.matching(/^[ -~]{1,64}$/);
const percent = t.integer(0, 100);
const ppm = t.integer(-1_000_000, 1_000_000);

const parameters = t.object({
  deltaMsMin: t.u32,
  deltaMsMax: t.u32,
  heartbeatMs: t.u32,
  feeAsset: t.u32,
  feePerTransaction: t.u32,
  feePerOperation: t.u32,
  sealingSuite: t.u8,
  keygenWindowMs: t.u32,
  builderBondMin: t.u128,
});
/** A chain that starts with protocol version 1 has none of these parameters. */
const laterParameters = t.object({ rules: count, accountDeposit: t.u128, assetDeposit: t.u128, feeBurnPercent: percent });
const validator = t.object({
  blsPublicKey: t.hex(48),
  blsPossession: t.hex(96),
  ed25519PublicKey: t.hash,
  sealingPublicKey: t.hex(32),
  weight: count,
});
const members = t.object({
  epochMsMin: count,
  answerMs: count,
  absentMs: count,
  voiceMs: count,
  seatsMax: t.integer(0, VALIDATORS_MAX),
  evidenceMs: count,
  jailMs: count,
  finePercent: percent,
  absenceHeights: count,
  epochRules2FromHeight: t.optional(count),
  bondMin: t.optional(t.u128),
});
const feeLevels = t.list(t.object({ fromUnits: count, takerPpm: ppm, makerPpm: ppm }), FEE_LEVELS_MAX);
const plannedModule = t.object({ id: t.u8, version: t.u16, declaration: t.hash, parameters: t.hex(PARAMETERS_BYTES_MAX) });

const genesisJson = t.object({
  name,
  application: name,
  timeMs: timestamp,
  epoch: t.integer<Epoch>(),
  parameters,
  validators: t.list(validator, VALIDATORS_MAX),
  assets: t.list(t.object({ asset: t.u32, decimals: t.u8, issuer: t.account }), GENESIS_ASSETS_MAX),
  balances: t.list(t.object({ account: t.account, asset: t.u32, amount: t.u128 }), GENESIS_BALANCES_MAX),
  members: t.optional(members),
  markets: t.optional(t.object({ venue: t.account, subaccountFee: t.u128, orderUnitsMin: t.u32, bandPpm: t.u32, feeLevels })),
  listings: t.optional(
    t.object({
      assets: t.list(t.object({ asset: t.u32, grainDigits: t.u8, unit: count }), GENESIS_ASSETS_MAX),
      markets: t.list(t.object({ base: t.u32, quote: t.u32, lot: count, tickValue: count }), LISTED_MARKETS_MAX),
    }),
  ),
  origin: t.optional(t.object({ chainId: t.id<ChainId>(), height, stateRoot: t.id<StateRoot>() })),
  plan: t.optional(t.object({ name, sequence: t.u32, height: count, modules: t.list(plannedModule, PLAN_MODULES_MAX) })),
});

/** A chain's id, which every signature covers, and its genesis, which names the first validators. */
export interface GenesisAnswer {
  readonly chainId: ChainId;
  readonly genesis: Genesis;
}

/** The validators that certificates of this genesis' epoch are checked against. */
export function validatorsOf({ epoch, validators }: Genesis): ValidatorSetContext {
  return validatorSetContext({ epoch, validators });
}

/** Undefined if a field is missing, out of range or not encodable. */
export function genesisOf(json: unknown): Genesis | undefined {
  const fields = genesisJson.read(json);
  const later = laterParametersOf(objectOf(json)?.parameters);
  if (fields === undefined || later === undefined || !fields.validators.every(hasWholeKeys)) return undefined;
  const genesis = { ...fields, parameters: { ...fields.parameters, ...later } };
  return areParametersOfOneFormat(genesis.parameters) && genesisCodec.decode(genesisCodec.encode(genesis)).ok ? genesis : undefined;
}

/** Reads `{ chainId, genesis }`. Undefined also if the genesis does not hash to that id. */
export function genesisAnswerOf(json: unknown): GenesisAnswer | undefined {
  const response = genesisRoute.response.read(json);
  const genesis = genesisOf(response?.genesis);
  return genesis !== undefined && chainIdOf(genesis) === response?.chainId ? { chainId: response.chainId, genesis } : undefined;
}

const hasWholeKeys = ({ blsPublicKey, blsPossession, sealingPublicKey }: Genesis["validators"][number]): boolean =>
  blsPublicKey.length === 48 && blsPossession.length === 96 && sealingPublicKey.length === 32;

function laterParametersOf(json: unknown): Pick<Genesis["parameters"], keyof typeof FIRST_RULES_PARAMETERS> | undefined {
  if (objectOf(json)?.rules === undefined) return FIRST_RULES_PARAMETERS;
  const later = laterParameters.read(json);
  const rules = later && protocolRulesOf(later.rules);
  return later && rules && { ...later, rules };
}
