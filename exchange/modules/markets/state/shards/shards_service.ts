/** What declared modules may know and do about shards (SH4, SH13). Nothing here costs work, so a chain without shards keeps its results. */

import { copyWords } from "../../../../../ledger/bank/amounts.ts";
import type { DeclaredModules } from "../../../../../ledger/modules/callbacks.ts";
import { isModuleAccount } from "../../../../../ledger/modules/module_bank.ts";
import { ID_WORDS } from "../../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../../ledger/tables/record_table.ts";
import { PAYLOAD } from "../../../../../ledger/transactions/transaction_bytes.ts";
import { MARKET_CODES as CODES } from "../../../../../types/markets/codes.ts";
import { AGENT_RIGHTS } from "../../../../../types/markets/market_operation.ts";
import { HUB } from "../../../../../types/markets/root_limits.ts";
import { OPERATION_CODES } from "../../../../../types/transactions/result_codes.ts";
import { ALL_MARKETS, type Sharding } from "../../../../types/markets/markets.ts";
import { LISTENER } from "../listener.ts";
import { AGENT, MARKET, MARKET_ASSET, MARKETS_META, SUBACCOUNT } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";
import { MarketParty } from "../party.ts";
import type { Governor, HubPins, ShardsService, ShardTransfer } from "../service.ts";
import type { Hub } from "./hub.ts";

const { ok } = OPERATION_CODES;

interface Parts {
  readonly state: MarketsState;
  readonly hub: Hub;
  readonly sharding: Sharding;
  readonly declared: DeclaredModules;
  /** X134. Returns a code. */
  readonly payForHoldings: (used: number, envelope: Uint32Array) => number;
}

export function createShardsService(parts: Parts): ShardsService {
  const { state, declared } = parts;
  const { markets, assets, subaccounts } = state;
  const pins = (): readonly HubPins[] => declared.calleesOf<HubPins>("hubPins").map(({ callbacks }) => callbacks);
  const isAssetPinned = (asset: number): boolean => pins().some((each) => each.isAssetPinned?.(asset) === true);
  return {
    get count() {
      return state.shardCount;
    },
    reader: parts.sharding,
    shardOf: (market) => markets.get(market, MARKET.away),
    grainsAway: (asset) => assets.getInteger(assets.find(Uint32Array.of(asset)), MARKET_ASSET.away),
    requireOnHub(isMeant) {
      for (let market = 1; state.shardCount > 1 && market <= markets.count; market++) {
        const isAway = markets.get(market, MARKET.away) !== HUB;
        if (isAway && isMeant({ market, base: markets.get(market, MARKET.base) })) declared.frame.abort(CODES.otherShard);
      }
    },
    hasMarketsAway: () => Array.from({ length: markets.count }, (_, index) => markets.get(index + 1, MARKET.away)).some(Boolean),
    isGuarded: () => declared.calleeOf(LISTENER) !== undefined,
    isAssetPinned,
    isMarketPinned: (market) =>
      state.isContract(market) ||
      pins().some((each) => each.isMarketPinned?.(market) === true) ||
      [MARKET.base, MARKET.quote].some((word) => isAssetPinned(markets.get(market, word))),
    isVenue(sender) {
      const governor = declared.calleeOf<Governor>("governor");
      const venue = subaccounts.table.words(state.venueSubaccount);
      const at = recordOffset(state.venueSubaccount);
      return governor?.callbacks.isApproved(sender, 0) ?? sender.every((word, index) => venue[at + index] === word);
    },
    setCount(count) {
      declared.frame.spendToWrite(0);
      state.meta.set(MARKETS_META.otherShards, count - 1);
    },
    transfer(sender, input) {
      declared.frame.spendToWrite(0);
      const code = transfer(parts, sender, input);
      if (code !== ok) declared.frame.abort(code);
    },
  };
}

/** SH4: checks in the order of the codes. A source on another shard checks its own money. */
function transfer({ state, hub, declared, payForHoldings }: Parts, sender: Uint32Array, input: ShardTransfer): number {
  const { assets, subaccounts, holdings, agents, markets } = state;
  const { from, to, asset, grains } = input;
  if (grains === 0) return CODES.sizeZero;
  if (assets.find(Uint32Array.of(asset)) === 0) return CODES.assetNotAdmitted;
  // MK19: a hook has no receipt for a shard's code, and may run after the exchange step.
  if (isModuleAccount(sender, 0)) return CODES.noRight;
  const envelope = new Uint32Array(PAYLOAD.operations);
  copyWords(envelope, PAYLOAD.sender, sender, 0, ID_WORDS);
  const party = new MarketParty(state, envelope);
  const agent = agents.find(sender);
  // An agent of one market may move the two assets of that market.
  const own = agent === 0 ? ALL_MARKETS : agents.get(agent, AGENT.market);
  const isTraded = own !== ALL_MARKETS && own !== 0 && [MARKET.base, MARKET.quote].some((word) => markets.get(own, word) === asset);
  const market = isTraded ? own : ALL_MARKETS;
  const denied = party.authorize(input.subaccount, { right: AGENT_RIGHTS.trade, market, nowMs: declared.block.timeMs });
  if (denied !== ok) return denied;
  const source = party.subaccount;
  const isSame = input.toSubaccount === input.subaccount;
  if (agent !== 0 && !isSame) return CODES.noRight;
  const target = isSame ? source : party.findOwn(input.toSubaccount);
  if (target === 0) return CODES.subaccountNotFound;
  if ([source, target].some((slot) => subaccounts.get(slot, SUBACCOUNT.claimedBy) !== 0)) return CODES.noRight;
  if (from === HUB) {
    if (!state.massCancels.flush(source)) return CODES.cancelTooCostly;
    const holding = holdings.find(source, asset);
    if (holding === 0 || holdings.free(holding) < grains) return CODES.freeTooLow;
  }
  const used = to === HUB ? holdings.records.count : hub.set.linkOf(to).closed.holdings;
  const needsCapacity = to !== HUB || holdings.find(target, asset) === 0;
  if (needsCapacity && used + (hub.queues.arriving[to] as number) >= state.limits.holdingsMax) return CODES.noRoom;
  const { hasHoldingFees } = state;
  if ((to === HUB ? hasHoldingFees : hub.needsHubHoldings(to)) && holdings.find(target, asset) === 0) {
    const { count } = holdings.records;
    if (count + (hub.queues.arriving[HUB] as number) >= state.limits.holdingsMax) return CODES.noRoom;
    holdings.open(target, asset);
    const unpaid = hasHoldingFees ? payForHoldings(count, envelope) : ok;
    if (unpaid !== ok) return unpaid;
  }
  hub.transfer(source, { from, to, subaccount: target, asset, grains });
  return ok;
}
