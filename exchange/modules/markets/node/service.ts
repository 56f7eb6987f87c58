/** What a node knows and keeps of the markets while it runs. The history listens from the first replayed block on. */

import { messageOf } from "../../../../command/failure.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import type { Activation } from "../../../../ledger/modules/legacy.ts";
import type { ModulesReader } from "../../../../ledger/modules/reader.ts";
import { type Asked, type Kept, openKeeper } from "../../../../node/history/keeper.ts";
import { createProofWaits, type ProofWaits } from "../../../../node/history/receipts/proof_waits.ts";
import { activeSince } from "../../../../node/history/recording.ts";
import type { CertifiedState, ModuleService, ServiceContext } from "../../../../node/modules/service.ts";
import { asciiBytes, concatBytes, toHex } from "../../../../types/bytes.ts";
import { marketParametersCodec } from "../../../../types/genesis.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import type { MarketsPlan } from "../../../../types/markets/markets_plan.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import type { FastChoice } from "../../../../types/rpc/values.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { markets as api } from "../api.ts";
import type { FrozenMarkets } from "../state/frozen_markets.ts";
import { hashMarketParameters } from "../state/genesis_markets.ts";
import { frozenMarketsOf, marketsOf } from "../state/index.ts";
import type { AccountHistory } from "./account_history.ts";
import { DepthLog } from "./depth_log.ts";
import { namesIn } from "./event_scan.ts";
import { history as keeper, type MarketsKeeper, type NotedBlock } from "./keeper.ts";
import type { MarketHistory } from "./market_history.ts";
import { OwnerEvents } from "./owner_events.ts";

/** What a block counts in a queue beside its events, and what each name does. */
const BLOCK_BYTES = 2_048;
const NAME_BYTES = 128;
/** X61: enough for a client to read a book and subscribe, or to reconnect. The levels take at most 10 MB, or one block's. */
const DEPTH_LIMITS = { heightsMax: 4_096, levelsMax: 2 ** 18 };

export interface MarketsService extends ModuleService {
  /** X8: what genesis or the configuration says. Validators compare it, because nothing else makes their configurations agree. */
  readonly configuredPlan: MarketsPlan | undefined;
  /** The same, or what an upgrade plan says. Undefined: as far as is known, the chain never has markets. */
  readonly plan: MarketsPlan | undefined;
  /** Undefined while the chain has no markets. */
  readonly current: CurrentMarkets | undefined;
  /** Undefined while the chain has no receipt history (X59). It begins with the markets, or with the first module of an upgrade plan. */
  readonly receipts: ReceiptHistory | undefined;
  readonly waitForProof: ProofWaits["wait"];
}

export interface ReceiptHistory {
  /** Undefined: this node keeps none. */
  readonly history: Asked<MarketHistory> | undefined;
  readonly certified: (choice: FastChoice) => CertifiedState | undefined;
}

export interface CurrentMarkets extends ReceiptHistory {
  /** The state after the last executed block. */
  readonly reader: MarketsReader;
  /** The time of that block. */
  readonly timeMs: number;
  /** What an account can spend, in the smallest unit. */
  readonly availableOf: (key: { readonly account: AccountId; readonly asset: number }) => bigint;
  readonly depth: DepthLog;
  readonly byOwner: OwnerEvents;
  /** Undefined: this node keeps no history. */
  readonly accounts: Asked<AccountHistory> | undefined;
  /** The history for event streams, which cannot await it. */
  readonly streamed: Pick<MarketHistory, "first" | "eventsAt"> | undefined;
  /** Undefined: no header has named a state with markets since the start. */
  readonly certified: (choice: FastChoice) => (CertifiedState & { readonly markets: FrozenMarkets }) | undefined;
}

type Switch = Activation<MarketParameters> | undefined;

const planOf = ({ fromHeight, parameters }: NonNullable<Switch>): MarketsPlan => ({
  fromHeight,
  parametersHash: hashMarketParameters(parameters),
});

/** The files are opened as soon as the chain has a receipt history or is about to get one. Events and receipts share one Merkle tree, so the
 *  receipts are recorded here too, also before the markets begin. */
export function startMarkets(context: ServiceContext): MarketsService {
  const { genesis, ledger, log } = context;
  const configured = context.configured as Switch;
  const activation = configured ?? (genesis.markets && { fromHeight: 0, parameters: genesis.markets });
  const configuredPlan = activation && planOf(activation);
  if (configured !== undefined)
    log.info(
      { fromHeight: configured.fromHeight, parameters: configuredPlan?.parametersHash },
      "this chain gets markets; all nodes must say the same",
    );
  const depth = new DepthLog(ledger, DEPTH_LIMITS);
  const waits = createProofWaits(context);
  let isSettled = !context.keepsHistory;
  let kept: ReturnType<typeof openHistory>;
  let traders: CurrentMarkets["accounts"] | null = null;
  let lastNames: NotedBlock["names"] = new Map();
  let edge: NotedBlock["edge"];
  const byOwner = new OwnerEvents(() => kept?.call);
  const availableOf: CurrentMarkets["availableOf"] = (key) => ledger.query("account", key).record?.available ?? 0n;

  function openIfDue(): typeof kept {
    if (isSettled) return kept;
    isSettled = activation !== undefined || ledger.query("historyEdge") !== undefined || ledger.modules.upgrades.pending !== undefined;
    if (isSettled) kept = openHistory(context, historyChainId(context.chainId, configured));
    return kept;
  }

  /** A chain that only has receipts needs no index of accounts. */
  function accountsIfDue() {
    if (traders === null && marketsOf(ledger) !== undefined) traders = openAccounts(openIfDue());
    return traders ?? undefined;
  }

  openIfDue();
  return {
    beforeBlock() {
      edge = openIfDue() && ledger.query("historyEdge");
    },
    onExecuted(block, { events }) {
      const { height, timeMs } = block;
      const reader = marketsOf(ledger);
      const bytes = events?.bytes ?? new Uint8Array(0);
      const names = namesIn(bytes, (slot) => reader?.subaccountAt(slot));
      lastNames = names;
      const since = edge && activeSince([...(activation ? [activation] : []), ...ledger.modules.active]);
      kept?.tell(BLOCK_BYTES + bytes.length + NAME_BYTES * names.size).note({ height, since, timeMs, events, names, edge });
      if (reader === undefined) return;
      depth.note(block, reader);
      if (events !== undefined) byOwner.note({ height, timeMs, events: bytes }, { subaccountAt: (slot) => names.get(slot) });
      for (const halt of reader.halts()) log.warn({ height, ...halt }, "a check failed, so this market is halted");
    },
    beforeSnapshot: () => kept?.call.sync(),
    get gaps() {
      return kept?.gaps ?? [];
    },
    onFinal() {
      accountsIfDue();
      kept?.tell(0).noteFinal();
      waits.noteFinal();
    },
    waitForProof: waits.wait,
    changedAccounts: () => [...lastNames.values()].flatMap((name) => name?.owner ?? []),
    stop() {
      isSettled = true;
      waits.stop();
      traders = undefined;
      kept?.call.stop();
    },
    configuredPlan,
    get plan() {
      return configuredPlan ?? upgradePlanOf(ledger.modules);
    },
    get bytes() {
      return kept?.bytes ?? 0;
    },
    get receipts() {
      return ledger.query("historyEdge") && { history: openIfDue()?.ask, certified: context.certified };
    },
    get current() {
      const reader = marketsOf(ledger);
      const certified = (choice: FastChoice) => withMarkets(context.certified(choice));
      const histories = { history: openIfDue()?.ask, accounts: accountsIfDue(), streamed: kept?.call };
      return reader && { reader, timeMs: ledger.query("timeMs"), availableOf, depth, byOwner, certified, ...histories };
    },
  };
}

function withMarkets(state: CertifiedState | undefined): ReturnType<CurrentMarkets["certified"]> {
  const markets = state && frozenMarketsOf(state.frozen);
  return state && markets && { ...state, markets };
}

/** The markets that an upgrade plan has activated, or that the pending one will. */
function upgradePlanOf({ active, upgrades: { pending } }: ModulesReader): MarketsPlan | undefined {
  const planned = (pending?.modules ?? []).map((each) => ({ planned: each, fromHeight: pending?.height ?? 0 }));
  const found = [...active, ...planned].find((each) => each.planned.id === api.id);
  const decoded = found && marketParametersCodec.decode(found.planned.parameters);
  return found && decoded?.ok === true ? planOf({ fromHeight: found.fromHeight, parameters: decoded.value }) : undefined;
}

/** Returns undefined if the files cannot be made: a validator works without the history. */
function openHistory(context: ServiceContext, chainId: ChainId): Kept<MarketsKeeper> | undefined {
  try {
    return openKeeper(keeper, chainId, context);
  } catch (error) {
    context.log.warn({ reason: messageOf(error) }, "no history of the markets is kept: its files cannot be made");
    return undefined;
  }
}

function openAccounts(kept: Kept<MarketsKeeper> | undefined): CurrentMarkets["accounts"] {
  if (kept?.call.openAccounts() !== true) return undefined;
  const { orders, accountTrades: trades, sentOrder } = kept.ask;
  return { orders, trades, sentOrder };
}

/** X8: other markets in the configuration make another chain, whose history is not kept. */
function historyChainId(chainId: ChainId, configured: Switch): ChainId {
  if (configured === undefined) return chainId;
  const { fromHeight, parameters } = configured;
  return toHex<ChainId>(sha256(concatBytes([asciiBytes(`${chainId}/${fromHeight}/`), marketParametersCodec.encode(parameters)])));
}
