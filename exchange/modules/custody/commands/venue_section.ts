/** The section `custody` of a venue file: the contract that backs an asset, and its programs. CU5: the asset has no balance in the
 *  genesis. CU112: some witnesses run beside the watchers. */

import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import { defineSection, type SectionScope, type VenueProgram } from "../../../venue_file/venue.ts";
import { custody } from "../api.ts";
import { parseAddress } from "../crypto/address.ts";
import { type CustodySettings, parametersOf } from "../wire/parameters.ts";
import { type EvmAddress, HOSTED_WITNESSES_MAX, independentWitnessesMinOf, WITNESSES_MAX, type Witness } from "../wire/terms.ts";
import { parseEtherPrice } from "./evm/fee_quote.ts";

/** The accounts of `independentWitnesses` have this name, and a number. */
export const INDEPENDENT = "independent-witness";
const VENUE = "venue";
const KEY_FILE = "evm.key";
const URL_FILE = "evm.url";
const SECOND_URL_FILE = "evm2.url";
const WATCHERS_DEFAULT = 2;
const AMOUNT_BITS = 96;
/** A program's number is added, since several may share a host. */
const METRICS_PORTS = { witness: 9_400, relayer: 9_420, watcher: 9_440 } as const;

// An editor's YAML takes an address without quotes for a number.
const address = field.scalar("an EVM address", { type: ["string", "number"] }, (given) => parseAddress(given, "it"));

const etherPrice = field.scalar("a price or an EVM address", { type: ["string", "number"] }, (given) => {
  const price = parseEtherPrice(given);
  return "feed" in price ? price.feed : formatUnits(price.units, price.decimals);
});

const schema = field
  .keys({
    asset: field.symbol.optional().describe("The asset that the token backs. It must have the token's decimals. By default the fee asset."),
    evmChainId: field.whole(1, Number.MAX_SAFE_INTEGER).optional().describe("The id of the EVM chain, such as 1 for Ethereum. Required."),
    contract: address.optional().describe("The address that `sealstone custody deploy` has printed. Required."),
    token: address.optional().describe("The token's address. The chain then refuses a withdrawal to it."),
    witnesses: field
      .list(address, { min: 1, max: WITNESSES_MAX })
      .optional()
      .describe(
        "The witnesses beside the validators, one for each, up to ten. Their accounts are witness-1, witness-2 and so on. Required.",
      ),
    independentWitnesses: field
      .list(address, { min: 0, max: WITNESSES_MAX })
      .prefault([])
      .describe(`The contract's other witnesses, at least a third of all. ${INDEPENDENT}-1 runs on the first of watcherHosts, and so on.`),
    dailyLimit: field.amount.prefault(1_000_000).describe("The contract's daily limit, which is also the largest withdrawal."),
    withdrawalFee: field.amount.prefault(1).describe("What each withdrawal pays beside its amount, for the relayer's gas."),
    withdrawalFeeMax: field.amount.optional().describe("With it, the fee follows the cost of gas from withdrawalFee up to this."),
    etherPrice: etherPrice.optional().describe("For withdrawalFeeMax: one ether in the asset, or the address of a Chainlink feed of that."),
    feeAccount: field.accountName.prefault(VENUE).describe("The account that gets that fee."),
    relayers: field.whole(0, WITNESSES_MAX).prefault(1).describe("How many programs have the contract pay signed withdrawals."),
    watchers: field
      .whole(0, WITNESSES_MAX)
      .optional()
      .describe(
        `How many programs pause the contract if they see a forged withdrawal. By default one for each of their hosts, or ${WATCHERS_DEFAULT}.`,
      ),
    watcherHosts: field
      .list(field.text, { min: 0, max: WITNESSES_MAX })
      .prefault([])
      .describe(
        "A host for each watcher and its full node. A new network with hosts needs them, so that no break-in takes a witness and all watchers.",
      ),
  })
  .describe("Deposits from an EVM chain, and withdrawals to it.");

export const section = defineSection({
  key: "custody",
  schema,
  example: `# Real dollars: a contract on an EVM chain holds a token such as USDC, and only deposits create USD.
# Deploy it with "sealstone custody deploy".
# custody:
#   evmChainId: 1
#   contract: 0x...
#   token: 0x...
#   witnesses: [0x..., 0x..., 0x..., 0x...] # one for each validator
#   independentWitnesses: [0x..., 0x...] # beside the watchers; at least a third of all
#   watcherHosts: [203.0.113.5, 203.0.113.6] # apart from the validators
#   dailyLimit: 1000000 USD # the contract's; "sealstone custody status" checks it
#   withdrawalFee: 1 USD
`,
  issuedAssetOf: ({ asset }, feeAsset) => asset ?? feeAsset,
  resolve(given, scope) {
    const asset = at(["asset"], () => scope.asset(given.asset ?? scope.feeAsset.symbol));
    const lacking = (key: string): never => refuse([key], 'is required; deploy the contract first, with "sealstone custody deploy"');
    const { evmChainId = lacking("evmChainId"), contract = lacking("contract"), witnesses = lacking("witnesses") } = given;
    const withdrawalMax = at(["dailyLimit"], () => field.unitsOf(given.dailyLimit, asset, AMOUNT_BITS));
    if (withdrawalMax === 0n) refuse(["dailyLimit"], "must be above 0, or nobody could withdraw");
    const { withdrawalFeeMax, independentWitnesses } = given;
    const details: CustodySettings = {
      asset: asset.asset,
      decimals: asset.decimals,
      evmChainId,
      contract,
      withdrawalFee: at(["withdrawalFee"], () => field.unitsOf(given.withdrawalFee, asset, AMOUNT_BITS)),
      withdrawalFeeMax:
        withdrawalFeeMax === undefined ? undefined : at(["withdrawalFeeMax"], () => field.unitsOf(withdrawalFeeMax, asset, AMOUNT_BITS)),
      token: given.token,
      feeAccount: at(["feeAccount"], () => scope.account(given.feeAccount, { name: VENUE })),
      withdrawalMax,
      witnesses: witnessesOf({ witnesses, independentWitnesses, contract }, scope),
    };
    if ((details.withdrawalFeeMax ?? details.withdrawalFee) < details.withdrawalFee)
      refuse(["withdrawalFeeMax"], "must be at least withdrawalFee");
    if (withdrawalFeeMax !== undefined && given.etherPrice === undefined)
      refuse(["withdrawalFeeMax"], "needs etherPrice, by which the witnesses price gas");
    const { relayers, watcherHosts, watchers = watcherHosts.length || WATCHERS_DEFAULT } = given;
    if (watchers < watcherHosts.length) refuse(["watchers"], `leaves some of the ${watcherHosts.length} watcherHosts without one`);
    const isShared = watchers > 0 && watcherHosts.length === 0;
    if (isShared && scope.hasHosts && !scope.isRunning && !scope.hasEarlierDefaults)
      refuse(
        ["watcherHosts"],
        "is required with hosts, or one break-in takes a witness and its watcher; name a host that runs no validator",
      );
    if (watcherHosts.length < independentWitnesses.length)
      refuse(["independentWitnesses"], `each runs on one of watcherHosts, but that lists only ${watcherHosts.length}`);
    const programs = programsOf(details, { hosted: witnesses.length, relayers, watchers, watcherHosts, price: given.etherPrice });
    const message = findQuorumRisk({ hosted: witnesses.length, independent: independentWitnesses.length });
    const warnings = message === undefined ? [] : [{ path: ["independentWitnesses"], message }];
    const steps = [
      `Each witness, relayer and watcher has the empty files ${KEY_FILE} and ${URL_FILE}, and cannot start before you fill them: with its EVM key, and with the URL of its own EVM node. Relayers and watchers need ether.`,
      `Put the URL of a second, independent EVM provider into each witness's ${SECOND_URL_FILE}. It then reports only what both show.`,
      ...(isShared ? [SHARED_HOSTS] : []),
      ...(given.token === undefined ? ["Set custody.token, so that the chain refuses a withdrawal to the token's own address."] : []),
      ...(asset === scope.feeAsset ? [fundingStepOf(asset.symbol)] : []),
    ];
    return { details, parameters: plannedModuleOf(custody, parametersOf(details)).parameters, programs, steps, warnings };
  },
});

/** CU84: watchers run apart from the witnesses. */
const SHARED_HOSTS =
  "Warning: the watchers share the witnesses' hosts, so one break-in can take both. Before real money, set custody.watcherHosts.";

const fundingStepOf = (symbol: string): string =>
  `Nobody has ${symbol} yet. Use "sealstone custody deposit" for each account that pays fees: reporters, signers, the guardian and the venue. A witness pays only to change a vote.`;

/** CU112: undefined if the validators' hosts hold no quorum. */
export function findQuorumRisk({ hosted, independent }: Readonly<Record<"hosted" | "independent", number>>): string | undefined {
  const kept = Math.min(hosted, HOSTED_WITNESSES_MAX);
  if (independent >= independentWitnessesMinOf(hosted)) return undefined;
  const risk = "the witnesses on the validators' hosts are a quorum, so a break-in there can credit false deposits and sign payments";
  const remedy = `run ${independentWitnessesMinOf(kept)} on the watchers' hosts${kept < hosted ? `, and only ${kept} beside validators` : ""}`;
  return `${risk}. Before real money, ${remedy} (exchange/docs/venue/custody.md#independent-witnesses)`;
}

type Lists = Readonly<Record<"witnesses" | "independentWitnesses", readonly EvmAddress[]>>;

function witnessesOf({ contract, ...lists }: Lists & { readonly contract: EvmAddress }, scope: SectionScope): readonly Witness[] {
  const seen = new Set<EvmAddress>();
  const listed = (key: keyof Lists, role: string): readonly Witness[] =>
    lists[key].map((each, index) => {
      if (seen.has(each)) refuse([key, index], "is listed twice");
      if (each === contract) refuse([key, index], "is the contract's own address");
      if (seen.add(each).size > WITNESSES_MAX)
        refuse([key], `a contract has at most ${WITNESSES_MAX} witnesses; keep ${HOSTED_WITNESSES_MAX} beside validators`);
      const name = `${role}-${index + 1}`;
      return { account: at([key, index], () => scope.account(name, { name, seedFile: `${name}/account.seed` })), address: each };
    });
  return [...listed("witnesses", "witness"), ...listed("independentWitnesses", INDEPENDENT)];
}

interface Programs {
  /** So many of the witnesses come first, and run beside the validators. */
  readonly hosted: number;
  readonly relayers: number;
  readonly watchers: number;
  readonly watcherHosts: readonly string[];
  readonly price: string | undefined;
}

function programsOf(
  { witnesses, contract, evmChainId }: CustodySettings,
  { hosted, relayers, watchers, watcherHosts, price }: Programs,
): readonly VenueProgram[] {
  const programOf = (name: keyof typeof METRICS_PORTS, index: number, words: readonly string[]): VenueProgram => ({
    account: `${name}-${index + 1}`,
    isKeyless: name !== "witness",
    files: {},
    secrets: [KEY_FILE, URL_FILE, ...(name === "witness" ? [SECOND_URL_FILE] : [])],
    host: name === "watcher" ? watcherHosts[index] : undefined,
    evmAddress: name === "witness" ? witnesses[index]?.address : undefined,
    peers: ["viem"],
    metricsPort: METRICS_PORTS[name] + index + 1,
    argumentsIn: (folder, chainId) => [
      ...["custody", ...words, "--chain", chainId],
      ...["--evm-key-file", `${folder}/${KEY_FILE}`, "--evm-url-file", `${folder}/${URL_FILE}`],
      ...(name === "witness" ? ["--second-evm-url-file", `${folder}/${SECOND_URL_FILE}`] : []),
    ],
  });
  const numbered = (name: keyof typeof METRICS_PORTS, count: number, words: readonly string[]): VenueProgram[] =>
    Array.from({ length: count }, (_, index) => programOf(name, index, words));
  const witnessing = numbered("witness", witnesses.length, ["witness", ...(price === undefined ? [] : ["--ether-price", price])]);
  return [
    ...witnessing.slice(0, hosted),
    ...numbered("relayer", relayers, ["relay"]),
    // CU11: it must know the contract even if it starts while its node is down.
    ...numbered("watcher", watchers, ["watch", "--contract", contract, "--evm-chain-id", `${evmChainId}`]),
    ...witnessing.slice(hosted).map((each, index) => ({
      ...each,
      account: `${INDEPENDENT}-${index + 1}`,
      host: watcherHosts[index],
      beside: `watcher-${index + 1}`,
    })),
  ];
}
