/** A chain with perpetuals in the caller's process, for the comparison, the scenarios and the crash: the real ledger without validators,
 *  signatures or transaction fees. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { encodeTransaction } from "../../../../chaos/workload/transaction_bytes.ts";
import { chainIdOf, hashTransaction, sha256 } from "../../../../crypto/hashes.ts";
import { withLatestMarkets } from "../../../../crypto/planned_markets.ts";
import { withRevision } from "../../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger, type Ledger } from "../../../../ledger/ledger.ts";
import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import { strictAudit } from "../../../../ledger/modules/ledger_audit.ts";
import type { PairHasher } from "../../../../ledger/tables/pair_hasher.ts";
import { state as buildersState } from "../../../../modules/builders/state/index.ts";
import { REVISION_STATES } from "../../../../modules/revision/state/index.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../../../types/application.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../../../types/ids.ts";
import { type Admission, DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { atVersion } from "../../../../types/modules/versions.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { encodeContent, type SealedEnvelope } from "../../../../types/sealing/envelope.ts";
import type { KeyId } from "../../../../types/sealing/sealing.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { MARKET_LIMITS, type MarketLimits } from "../../markets/limits.ts";
import { marketsWithLimits } from "../../markets/state/index.ts";
import { oracles } from "../../oracles/api.ts";
import { state as oraclesState } from "../../oracles/state/index.ts";
import { encodePrices, encodeReporters, type FeedPrice } from "../../oracles/wire/feeds.ts";
import { venue } from "../../venue/api.ts";
import { state as venueState } from "../../venue/state/index.ts";
import { margin } from "../api.ts";
import { MARGIN_LIMITS, type MarginLimits } from "../limits.ts";
import { marginWithLimits } from "../state/index.ts";
import { DEFAULT_CONTRACT_FEES, formatContractList, type ListedContract } from "../wire/contracts.ts";
import type { MarginKind } from "../wire/query_outputs.ts";
import { nextMarginOf, signedPlanOf, VALIDATOR_KEY } from "./fixture.ts";

export const personOf = (name: string): AccountId => toHex<AccountId>(sha256(asciiBytes(name)));
/** The venue's only key. It needs no announcements. */
export const VENUE = personOf("venue");
export const GUARDIAN = personOf("guardian");
/** A feed is valid with three of them. */
export const REPORTERS = [0, 1, 2, 3].map((index) => personOf(`reporter ${index}`));

export interface ChainSetting {
  /** Each gets a fortune in every asset. */
  readonly people: readonly AccountId[];
  /** The first pays for subaccounts. */
  readonly assets: readonly (Admission & { readonly decimals: number })[];
  /** As in "BTC/USD:2,ETH/USD:2:10%". */
  readonly feeds: string;
  readonly contracts: readonly ListedContract[];
  readonly fees?: { readonly takerPpm: number; readonly makerPpm: number; readonly rebatePpm: number };
  /** Portfolio margin unless given. Segregated margin needs revision 3. */
  readonly margin?: MarginKind;
  readonly limits?: MarginLimits;
  readonly marketLimits?: MarketLimits;
  /** 0 unless given. */
  readonly revision?: number;
  /** Of margin; the latest unless given. */
  readonly version?: number;
  /** Modules that need margin. */
  readonly later?: readonly { readonly state: ModuleState; readonly parameters: Values }[];
}

export interface Sending {
  readonly sender: AccountId;
  readonly operations: readonly Operation[];
}

export interface BlockPlan {
  readonly afterMs: number;
  readonly sealed?: readonly Sending[];
  /** The groups of a bundle, which the first of the people builds. It must have registered as a builder. */
  readonly groups?: readonly (readonly Sending[])[];
  readonly open?: readonly Sending[];
}

/** The start of an hour. */
const START_MS = 1_760_126_400_000;
const FORTUNE = 10n ** 24n;
const LATE = Height.of(2 ** 40);
const PROPOSER = VALIDATOR_KEY as AccountId;
const NO_SIGNATURE = new Uint8Array(64);

export class Chain {
  ledger: Ledger;
  timeMs = START_MS;
  readonly #genesis: Genesis;
  readonly #states: readonly ModuleState[];
  readonly #markets: ModuleState;
  readonly #builder: AccountId;
  readonly #nonces = new Map<AccountId, number>();
  #reportedMs = 0;

  constructor(setting: ChainSetting) {
    this.#genesis = withRevision(genesisOf(setting), setting.revision ?? LATEST_REVISION);
    this.#states = [marginWithLimits(setting.limits ?? MARGIN_LIMITS), ...(setting.later ?? []).map(({ state }) => state)];
    this.#markets = marketsWithLimits(setting.marketLimits ?? MARKET_LIMITS);
    this.#builder = setting.people[0] as AccountId;
    this.ledger = this.#open(this.#states, pairHasher);
  }

  /** Another ledger of this chain at genesis, with models from margin on. Its roots would mean nothing, so it hashes no tree. */
  openTwin(...models: readonly ModuleState[]): Ledger {
    return this.#open(models, { name: "none", hashPairs: () => undefined });
  }

  #open(states: readonly ModuleState[], hasher: PairHasher): Ledger {
    const genesis = this.#genesis;
    return createLedger({
      audit: strictAudit,
      genesis,
      chainId: chainIdOf(genesis),
      hasher,
      modules: [...REVISION_STATES, this.#markets, buildersState, venueState, oraclesState, ...states],
    });
  }

  /** Continues with a new ledger, restored from a snapshot. Returns false if that fails. */
  restore(): boolean {
    const snapshot = this.ledger.snapshot();
    this.ledger = this.#open(this.#states, pairHasher);
    return this.ledger.restore(snapshot);
  }

  /** Reports for the next block that make these the indices. They are dated `aheadMs` after the last block. */
  reports(prices: readonly FeedPrice[], aheadMs: number): readonly Sending[] {
    if (prices.length === 0) return [];
    this.#reportedMs = Math.max(this.#reportedMs + 1, this.timeMs + aheadMs);
    const operations = slotsOf(oracles, "report", { timeMs: this.#reportedMs, prices: encodePrices(prices) });
    return REPORTERS.slice(1).map((sender) => ({ sender, operations }));
  }

  /** For the next block: a plan that raises margin to its next version in the block after it. */
  raising(): Sending {
    const { ledger } = this;
    const plan = {
      name: "raise",
      sequence: ledger.modules.upgrades.nextSequence,
      height: ledger.height + 2,
      modules: [nextMarginOf(ledger)],
    };
    return { sender: VENUE, operations: signedPlanOf(ledger, plan) };
  }

  blockOf({ afterMs, sealed = [], groups = [], open = [] }: BlockPlan): ExecutableBlock {
    const lane = sealed.map((each) => this.#seal(each));
    const bundle = groups.length === 0 ? undefined : groups.map((group) => group.map((each) => this.#sign(each)));
    return {
      rules: this.#genesis.parameters.rules,
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(this.timeMs + afterMs),
      transactions: [...lane, ...open.map((each) => this.#sign(each))],
      opened: sealed.map(({ operations }) => ({ ok: true, message: encodeContent({ operations }) })),
      built: bundle && { builder: this.#builder, value: 0n, proposer: PROPOSER, failed: false },
      bundle,
    };
  }

  execute(block: ExecutableBlock): ExecutionResult {
    this.timeMs = block.timeMs;
    return this.ledger.execute(block);
  }

  #sign({ sender, operations }: Sending): ParsedTransaction {
    const nonce = this.#nonces.get(sender) ?? 0;
    this.#nonces.set(sender, nonce + 1);
    const payload = { chainId: this.ledger.chainId, sender, nonce, expiryHeight: LATE, feeMax: 0n, operations };
    const bytes = encodeTransaction(payload, () => NO_SIGNATURE);
    return { hash: hashTransaction(bytes), bytes, sender, nonce, expiryHeight: LATE, operationCount: operations.length };
  }

  #seal(sending: Sending): ParsedTransaction {
    const { hash, nonce, operationCount } = this.#sign(sending);
    const { sender } = sending;
    const bytes = new Uint8Array(0);
    const terms = { chainId: this.ledger.chainId, sender, nonce, gasLimit: operationCount, fee: 0, expiryHeight: LATE };
    const keyId = "5a".repeat(32) as KeyId;
    const sealed: SealedEnvelope = { ...terms, suite: 1, keyId, sizeClass: 1, sealedHash: "", signature: NO_SIGNATURE, sealed: bytes };
    return { hash, bytes, sender, nonce, expiryHeight: LATE, operationCount, sealed };
  }
}

function genesisOf({
  people,
  assets,
  feeds,
  contracts,
  fees = DEFAULT_CONTRACT_FEES,
  later = [],
  version = margin.version,
  margin: kind = "portfolio",
}: ChainSetting): Genesis {
  const keys = { blsPublicKey: new Uint8Array(48), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  const timing = { deltaMsMin: 1, deltaMsMax: 2, heartbeatMs: 1, keygenWindowMs: 1_000 };
  const costs = { feeAsset: assets[0]?.asset ?? 0, feePerTransaction: 0, feePerOperation: 0, builderBondMin: 10n };
  const modules = [
    plannedModuleOf(venue, { keys: encodeKeys([VENUE]), threshold: 1, guardian: GUARDIAN, delayMs: 0 }),
    plannedModuleOf(oracles, { reporters: encodeReporters(REPORTERS), feeds }),
    plannedModuleOf(atVersion(margin, version), { contracts: formatContractList(contracts), ...fees, margin: kind }),
    ...later.map(({ state, parameters }) => plannedModuleOf(state.api, parameters)),
  ];
  return withLatestMarkets<Genesis>({
    name: "margin",
    application: "ledger",
    timeMs: TimestampMs.of(START_MS),
    epoch: Epoch.ZERO,
    parameters: { ...FIRST_RULES_PARAMETERS, ...timing, ...costs, sealingSuite: 1 },
    validators: [{ ...keys, ed25519PublicKey: PROPOSER, weight: 1 }],
    assets: assets.map(({ asset, decimals }) => ({ asset, decimals, issuer: personOf("issuer") })),
    balances: [VENUE, GUARDIAN, ...REPORTERS, ...people].flatMap((account) =>
      assets.map(({ asset }) => ({ account, asset, amount: FORTUNE })),
    ),
    markets: { ...DEFAULT_MARKET_FIGURES, feeLevels: DEFAULT_MARKET_FIGURES.feeLevels.slice(0, 1), venue: VENUE, subaccountFee: 1n },
    listings: { assets: assets.map(({ asset, grainDigits, unit }) => ({ asset, grainDigits, unit })), markets: [] },
    plan: { name: "genesis", sequence: 0, height: 0, modules },
  });
}
