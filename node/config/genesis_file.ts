/** Genesis as readable JSON: hashes and keys in hex, amounts as decimal strings. The chain id is the hash of the canonical
 *  encoding, not of this text, so layout and key order of the file do not matter. */

import { writeFile } from "node:fs/promises";
import * as z from "zod";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { fromHex, toHex, tryFromHex } from "../../types/bytes.ts";
import {
  areParametersOfOneFormat,
  type ChainParameters,
  FEE_LEVELS_MAX,
  FIRST_RULES_PARAMETERS,
  GENESIS_BALANCES_MAX,
  type Genesis,
  type GenesisOrigin,
  genesisCodec,
} from "../../types/genesis.ts";
import { type AccountId, Epoch, TimestampMs } from "../../types/ids.ts";
import { GENESIS_ASSETS_MAX, VALIDATORS_MAX, WEIGHT_MAX } from "../../types/limits.ts";
import { LISTED_MARKETS_MAX, type MarketParameters } from "../../types/markets/parameters.ts";
import {
  ACTIVE_MAX,
  ACTIVE_MIN,
  DEFAULT_MEMBERS_PARAMETERS,
  MEMBERS_SPAN_MS_MAX,
  type MembersParameters,
} from "../../types/members/members.ts";
import { hasNoMoney } from "../../types/modules/consortium.ts";
import { MODULE_ID_MAX, MODULE_VERSION_MAX, PARAMETERS_BYTES_MAX, PLAN_MODULES_MAX } from "../../types/modules/limits.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { FIRST_RULES, hasDepositsAndBurning, LATEST_RULES, type ProtocolRules } from "../../types/protocol_rules.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { withImpliedMoney, withoutImpliedMoney } from "./genesis_consortium.ts";
import { readLargeJsonFile, type Warn } from "./json_file.ts";
import { amountBelow } from "./whole_number.ts";

export const hex = (bytes: number) => {
  const error = `must be ${bytes} bytes as ${2 * bytes} lower-case hex digits`;
  return z.string({ error }).refine((text) => tryFromHex(text)?.length === bytes, { error });
};
export const integer = (min: number, max: number) => {
  const error = `must be a whole number from ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
};
const UINT32_MAX = 2 ** 32 - 1;
const uint32 = integer(0, UINT32_MAX);
const amount = amountBelow(128);
/** The name's bytes go into the chain id, so each character must be exactly one byte. */
const nameError = "must be 1 to 64 printable ASCII characters: letters without accents, digits, spaces and punctuation";
export const chainName = z.string({ error: nameError }).regex(/^[ -~]{1,64}$/, { error: nameError });

/** Unknown fields are errors: ignoring one that a later release added would give a different chain id. */
export const strict = <Shape extends z.core.$ZodLooseShape>(shape: Shape) =>
  z.strictObject(shape, {
    error: (issue) => {
      const allowed = Object.keys(shape).join(", ");
      if (issue.code !== "unrecognized_keys") return `must be an object with: ${allowed}`;
      const unknown = issue.keys.map((key) => JSON.stringify(key)).join(", ");
      return `unknown ${unknown}; allowed here: ${allowed}. If a later release made this file, start that release: this one reads genesis 3 to 9`;
    },
  });

/** The public description of one validator. The `genesis` command assembles a set of these. */
export const validatorSchema = strict({
  blsPublicKey: hex(48).describe("The BLS key that signs votes."),
  blsPossession: hex(96).describe("The proof of possession of that key."),
  ed25519PublicKey: hex(32).describe("The key that identifies the validator to its peers. It is also its account."),
  sealingPublicKey: hex(32).describe("The key to which the validator's shares are encrypted during DKG."),
  weight: integer(1, WEIGHT_MAX).describe("The voting weight. The encrypted mempool needs equal weights."),
});

export type ValidatorJson = z.output<typeof validatorSchema>;

export const application = z
  .enum(["ledger", "null"], { error: 'must be "ledger" or "null"' })
  .describe("What executes transactions. `null` only orders opaque bytes.");
export const timeMs = integer(0, Number.MAX_SAFE_INTEGER).describe("The time of genesis, in ms since 1970. A template defaults to now.");
export const parameterFields = {
  deltaMsMin: integer(1, 600_000).describe("The lower bound of the adaptive message delay, from which view timeouts are derived."),
  deltaMsMax: integer(1, 600_000).describe("The upper bound of that delay."),
  heartbeatMs: integer(10, 86_400_000).describe("An idle chain makes a block this often."),
  feeAsset: uint32.describe("The asset in which fees, deposits and bonds are paid."),
  feePerTransaction: uint32.describe("The fee of a transaction, in the smallest unit of the fee asset."),
  feePerOperation: uint32.describe("The additional fee of each operation, in the same unit."),
  sealingSuite: integer(0, 1).describe(
    "1 enables the encrypted mempool (sealed transactions), and 0 disables it. The application `null` has 0.",
  ),
  keygenWindowMs: integer(100, 3_600_000).describe("How long the DKG waits for unresponsive validators, in block time."),
  builderBondMin: amount.describe("The minimum bond of a builder. 0 disables builders."),
};
const rulesError = `must be a whole number from ${FIRST_RULES} to ${LATEST_RULES}; a chain of later rules needs a later release`;
export const laterParameterFields = {
  rules: z
    .int({ error: rulesError })
    .min(FIRST_RULES, { error: rulesError })
    .max(LATEST_RULES, { error: rulesError })
    .transform((rules) => rules as ProtocolRules)
    .describe("The version of the protocol rules at the first block. Deposits and fee burning need rules 2."),
  accountDeposit: amount.describe("The deposit for opening an account. One in the fee asset takes twice that."),
  assetDeposit: amount.describe("The deposit for registering an asset."),
  feeBurnPercent: integer(0, 100).describe("The percentage of each fee that is burned."),
};
export const deltaRule = ({ deltaMsMin, deltaMsMax }: Pick<ChainParameters, "deltaMsMin" | "deltaMsMax">) => deltaMsMin <= deltaMsMax;
export const deltaError = { error: "deltaMsMin must not exceed deltaMsMax" };
export const formatError = { error: "accountDeposit, assetDeposit and feeBurnPercent need rules 2" };
/** A chain that begins with protocol rules 1 has none of the later parameters. */
const parametersSchema = strict({ ...parameterFields, ...z.strictObject(laterParameterFields).partial().shape })
  .transform((chosen) => ({ ...FIRST_RULES_PARAMETERS, ...definedOf(chosen) }) as ChainParameters)
  .refine(deltaRule, deltaError)
  .refine(areParametersOfOneFormat, formatError);

/** The default chain parameters. Fees, their non-refundable part and deposits assume an asset with about six decimals: opening an account
 *  is cheap, and filling a ledger table is expensive, even for an attacker who builds and proposes the blocks (L23, L25). */
export const DEFAULT_PARAMETERS: ChainParameters = {
  deltaMsMin: 50,
  deltaMsMax: 10_000,
  heartbeatMs: 1_000,
  feeAsset: 0,
  feePerTransaction: 10,
  feePerOperation: 1,
  sealingSuite: SEALING_SUITES.none,
  keygenWindowMs: 10_000,
  builderBondMin: 0n,
  rules: LATEST_RULES,
  accountDeposit: 1_000n,
  assetDeposit: 500_000n,
  feeBurnPercent: 50,
};

export const assetFields = {
  asset: uint32.describe("The number of the asset."),
  decimals: integer(0, 38).describe("Digits after the decimal point. With 6, one unit is 1000000 smallest units."),
  issuer: hex(32).describe("The account that can issue any amount of the asset."),
};
export const ASSETS_ABOUT = "The assets that exist from the start. A ledger needs at least its fee asset.";
export const balanceFields = {
  account: hex(32).describe("The owner."),
  asset: uint32.describe("The number of an asset in `assets`."),
  amount: amount.describe("The balance, in the smallest unit of the asset."),
};
export const BALANCES_ABOUT = "The accounts that are open and funded from the start.";

const PPM = 1_000_000;
const ppm = integer(-PPM, PPM);
export const marketsFields = {
  venue: hex(32).describe("The account that admits assets and opens markets. Its subaccount 0 receives the trading fees."),
  subaccountFee: amount.describe("The fee for opening a subaccount, in the fee asset. It must be above 0."),
  orderUnitsMin: uint32.describe("The minimum value of a new order, in units of the quote asset."),
  bandPpm: integer(1, PPM - 1).describe("How far a taker may trade from the first price that it matches, in millionths."),
  feeLevels: z
    .array(
      strict({
        fromUnits: integer(0, Number.MAX_SAFE_INTEGER).describe(
          "The 30-day volume from which this tier applies, in units of the quote asset.",
        ),
        takerPpm: ppm.describe("The taker fee, in millionths of the traded value."),
        makerPpm: ppm.describe("The maker fee, in millionths. A negative one is a rebate."),
      }),
    )
    .min(1)
    .max(FEE_LEVELS_MAX)
    .describe("The fee tiers, in ascending order of volume. The first begins at 0."),
};
/** The file must state every value: with defaults, a later release could read it as a different chain. */
export const marketsSchema = strict(marketsFields);

export function marketsFromJson(json: z.output<typeof marketsSchema>): MarketParameters {
  return { ...json, venue: json.venue as AccountId };
}

const grains = integer(0, 2 ** 52 - 1);
const admission = strict({
  asset: uint32.describe("The number of an asset in `assets`."),
  grainDigits: integer(0, 38).describe("The markets count the asset in grains of 10 to this power of its smallest units."),
  unit: grains.describe("The grains in which `orderUnitsMin` and `fromUnits` count. With 0, no prices can be quoted in the asset."),
});
const listing = strict({
  base: uint32.describe("The asset that is traded."),
  quote: uint32.describe("The asset that prices are in."),
  lot: grains.describe("The grains of the base asset in a lot."),
  tickValue: grains.describe("The grains of the quote asset that a lot is worth at a price of one tick."),
});
const listingsSchema = strict({
  assets: z.array(admission).max(GENESIS_ASSETS_MAX).describe("The admitted assets."),
  markets: z.array(listing).max(LISTED_MARKETS_MAX).describe("The markets, which are numbered from 1 in this order."),
});

const timeSpan = integer(1, MEMBERS_SPAN_MS_MAX);
export const membersFields = {
  epochMsMin: timeSpan.describe("The minimum duration of an epoch. The validator set changes only between epochs."),
  answerMs: timeSpan.describe("The time that the next validator set has to prove that it is ready."),
  absentMs: timeSpan.describe("How long a member is left out of the set after downtime or a missing readiness proof."),
  voiceMs: timeSpan.describe("The lifetime of an admission vote."),
  seatsMax: integer(ACTIVE_MIN, ACTIVE_MAX).describe("The maximum number of active validators."),
  evidenceMs: timeSpan
    .default(DEFAULT_MEMBERS_PARAMETERS.evidenceMs)
    .describe("How long after its epoch evidence of double signing is accepted."),
  jailMs: timeSpan.default(DEFAULT_MEMBERS_PARAMETERS.jailMs).describe("How long a slashed member is jailed and cannot apply again."),
  finePercent: integer(0, 100).default(DEFAULT_MEMBERS_PARAMETERS.finePercent).describe("The percentage of the bond that slashing takes."),
  // Leaders that missed their turns during a halt are skipped for a few hundred heights afterwards.
  absenceHeights: integer(1_024, 2 ** 40)
    .default(DEFAULT_MEMBERS_PARAMETERS.absenceHeights)
    .describe("For how many heights a validator may miss its turns as leader before it counts as absent."),
  bondMin: amount
    .refine((least) => least > 0n, { error: "must be above 0; leave it out where the validators vote on members" })
    .optional()
    .describe("The minimum bond for becoming a validator, in the fee asset. Without it, the validators vote on admission."),
  epochRules2FromHeight: integer(1, Number.MAX_SAFE_INTEGER)
    .optional()
    .describe("The first height under epoch rules 2. The chain id does not cover it, so a running chain can set it."),
};

export const membersSchema = strict(membersFields);

const parametersError = `must be at most ${PARAMETERS_BYTES_MAX} bytes in lower-case hex`;
const plannedModule = strict({
  id: integer(1, MODULE_ID_MAX).describe("The module's id."),
  version: integer(1, MODULE_VERSION_MAX).describe("The version that is activated."),
  declaration: hex(32).describe("The hash of that version's declaration."),
  parameters: z
    .string({ error: parametersError })
    .refine((text) => (tryFromHex(text)?.length ?? Infinity) <= PARAMETERS_BYTES_MAX, { error: parametersError })
    .describe("The module's encoded parameters, in hex."),
});
const zero = z.literal(0, { error: "must be 0 in a genesis" });
/** UP8: the upgrade plan that activates modules from genesis on. */
export const planSchema = strict({
  name: chainName.describe("A label for the plan."),
  sequence: zero.describe("The number of the plan."),
  height: zero.describe("The activation height."),
  modules: z
    .array(plannedModule)
    .max(PLAN_MODULES_MAX)
    .refine((modules) => modules.every(({ id }, index) => id > (modules[index - 1]?.id ?? 0)), { error: "must ascend by id" })
    .describe("The modules to activate, in ascending order of id."),
});

export const planFromJson = (json: z.output<typeof planSchema>): UpgradePlan => ({
  ...json,
  modules: json.modules.map((module) => ({ ...module, parameters: fromHex(module.parameters) })),
});

const planToJson = ({ name, modules }: UpgradePlan): z.input<typeof planSchema> => ({
  name,
  sequence: 0,
  height: 0,
  modules: modules.map((module) => ({ ...module, parameters: toHex(module.parameters) })),
});

export const genesisSchema = strict({
  name: chainName.describe("The name of the chain: 1 to 64 printable ASCII characters."),
  application,
  timeMs,
  epoch: integer(0, Number.MAX_SAFE_INTEGER).describe("The number of the first epoch."),
  parameters: parametersSchema.describe("Timing, fees and optional features."),
  validators: z
    .array(validatorSchema)
    .min(1)
    .max(VALIDATORS_MAX)
    .describe("The first validator set, as `sealstone validator keygen` prints each entry. A validator's position is its index."),
  assets: z.array(strict(assetFields)).max(GENESIS_ASSETS_MAX).describe(ASSETS_ABOUT),
  balances: z.array(strict(balanceFields)).max(GENESIS_BALANCES_MAX).describe(BALANCES_ABOUT),
  origin: strict({
    chainId: hex(32).describe("The id of the earlier chain."),
    height: integer(1, Number.MAX_SAFE_INTEGER).describe("Its last height."),
    stateRoot: hex(32).describe("Its state root after that height."),
  })
    .optional()
    .describe("The chain whose final state this one starts with. `sealstone genesis --from-store` sets it."),
  markets: marketsSchema.optional().describe("Enables order books."),
  listings: listingsSchema.optional().describe("The markets that are open from the start. `markets.list` of a template sets it."),
  members: membersSchema.optional().describe("Enables validator set changes and slashing. In a template, `{}` takes all defaults."),
  plan: planSchema
    .optional()
    .describe(
      "Modules that are active from the start. `sealstone genesis --application` sets it. The chain id does not cover a plan that only switches fast finality on.",
    ),
  private: z
    .boolean({ error: "must be true or false" })
    .optional()
    .describe("Closes every node unless it has `open`. `createReplicaNetwork` sets it. The chain id does not cover it."),
});

/** `genesisSchema`, which a consortium's file satisfies once it has the keys that it leaves out. */
export const genesisFileSchema = z.preprocess(withImpliedMoney, genesisSchema);

/** Reads and checks a genesis file. Throws CommandFailure "usage" naming every mistake by its path. */
export async function readGenesis(path: string, warn?: Warn): Promise<Genesis> {
  return genesisOfJson(await readLargeJsonFile(path, "genesis", genesisFileSchema, warn), path);
}

export function genesisOfJson({ markets, plan, ...json }: z.output<typeof genesisSchema>, path: string): Genesis {
  const genesis: Genesis = {
    ...json,
    ...(markets === undefined ? {} : { markets: marketsFromJson(markets) }),
    ...(plan === undefined ? {} : { plan: planFromJson(plan) }),
    timeMs: TimestampMs.of(json.timeMs),
    epoch: Epoch.of(json.epoch),
    origin: json.origin as GenesisOrigin | undefined,
    validators: json.validators.map(validatorFromJson),
    assets: json.assets.map((asset) => ({ ...asset, issuer: asset.issuer as AccountId })),
    balances: json.balances.map((balance) => ({ ...balance, account: balance.account as AccountId })),
  };
  const decoded = genesisCodec.decode(genesisCodec.encode(genesis));
  if (!decoded.ok) throw new CommandFailure("usage", `genesis ${path} has no canonical encoding (${decoded.reason})`);
  requireDistinctKeys(path, genesis);
  // The encoding holds neither every field of `members` (E41) nor `private` (CN1).
  return { ...decoded.value, ...definedOf({ members: genesis.members, private: genesis.private }) };
}

export function validatorFromJson(json: ValidatorJson): Genesis["validators"][number] {
  return {
    ...json,
    blsPublicKey: fromHex(json.blsPublicKey),
    blsPossession: fromHex(json.blsPossession),
    sealingPublicKey: fromHex(json.sealingPublicKey),
  };
}

function membersToJson({ bondMin, ...figures }: MembersParameters) {
  return bondMin === undefined ? figures : { ...figures, bondMin: bondMin.toString() };
}

/** The JSON value that `readGenesis` reads back to an equal genesis. */
export function genesisToJson({ markets, listings, members, plan, ...genesis }: Genesis): z.input<typeof genesisSchema> {
  return {
    ...genesis,
    ...(markets === undefined ? {} : { markets: marketsToJson(markets) }),
    ...(listings === undefined ? {} : { listings: { assets: [...listings.assets], markets: [...listings.markets] } }),
    ...(members === undefined ? {} : { members: membersToJson(members) }),
    ...(plan === undefined ? {} : { plan: planToJson(plan) }),
    application: genesis.application === "null" ? "null" : "ledger",
    parameters: parametersToJson(genesis.parameters),
    validators: genesis.validators.map((validator) => ({
      ...validator,
      blsPublicKey: toHex(validator.blsPublicKey),
      blsPossession: toHex(validator.blsPossession),
      sealingPublicKey: toHex(validator.sealingPublicKey),
    })),
    assets: genesis.assets.map((asset) => ({ ...asset })),
    balances: genesis.balances.map((balance) => ({ ...balance, amount: balance.amount.toString() })),
  };
}

export function marketsToJson({ subaccountFee, feeLevels, ...markets }: MarketParameters): z.input<typeof marketsSchema> {
  return { ...markets, subaccountFee: subaccountFee.toString(), feeLevels: feeLevels.map((level) => ({ ...level })) };
}

function parametersToJson(parameters: ChainParameters): z.input<typeof parametersSchema> {
  const { rules, accountDeposit, assetDeposit, feeBurnPercent, ...first } = parameters;
  const json = { ...first, builderBondMin: first.builderBondMin.toString() };
  if (!hasDepositsAndBurning(rules)) return json;
  return { ...json, rules, accountDeposit: accountDeposit.toString(), assetDeposit: assetDeposit.toString(), feeBurnPercent };
}

/** OG1: a consortium's file says nothing of money. */
export const genesisToFile = (genesis: Genesis): object =>
  isConsortium(genesis) && hasNoMoney(genesis) ? withoutImpliedMoney(genesisToJson(genesis)) : genesisToJson(genesis);

/** Writes `genesis` as readable JSON, replacing what was there. */
export async function writeGenesis(path: string, genesis: Genesis): Promise<void> {
  try {
    await writeFile(path, `${JSON.stringify(genesisToFile(genesis), undefined, 2)}\n`);
  } catch (cause) {
    throw new CommandFailure("environment", `genesis ${path} cannot be written (${messageOf(cause)})`, { cause });
  }
}

export function definedOf<T extends object>(value: T): { [K in keyof T]?: Exclude<T[K], undefined> } {
  return Object.fromEntries(Object.entries(value).filter(([, item]) => item !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };
}

/** Two validators with one key would look like one validator that equivocates. */
function requireDistinctKeys(path: string, genesis: Genesis): void {
  const seen = new Map<string, number>();
  for (const [index, validator] of genesis.validators.entries()) {
    for (const key of [toHex(validator.blsPublicKey), validator.ed25519PublicKey]) {
      const other = seen.get(key);
      if (other !== undefined) {
        throw new CommandFailure("usage", `genesis ${path}: validators[${index}] and validators[${other}] share a key; each needs its own`);
      }
      seen.set(key, index);
    }
  }
}
