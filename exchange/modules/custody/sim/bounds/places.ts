/** CU132: where a customer can put dollars, in the other modules. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../../chaos/modules/slots.ts";
import { operation } from "../../../../../chaos/workload/sending.ts";
import { sha256 } from "../../../../../crypto/hashes.ts";
import type { ModuleContext } from "../../../../../ledger/modules/context.ts";
import type { ModuleState } from "../../../../../ledger/modules/interface.ts";
import { fees } from "../../../../../modules/fees/api.ts";
import { parametersFrom } from "../../../../../modules/fees/parameters.ts";
import { assert, unreachable } from "../../../../../types/assert.ts";
import { toHex } from "../../../../../types/bytes.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../../types/markets/market_operation.ts";
import type { Values } from "../../../../../types/modules/declaration.ts";
import type { KeyId } from "../../../../../types/sealing/sealing.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { shards } from "../../../../types/shards/shards.ts";
import { bridges } from "../../../bridges/api.ts";
import { VALID_MS_DEFAULT } from "../../../bridges/wire/terms.ts";
import { channels } from "../../../channels/api.ts";
import { hidden } from "../../../hidden/api.ts";
import { encodeScalar } from "../../../hidden/crypto/scalars.ts";
import { suite } from "../../../hidden/sim/fixture.ts";
import { Owner } from "../../../hidden/sim/owner.ts";
import { type PoolView, query as queryHidden } from "../../../hidden/sim/views.ts";
import { formatPoolList } from "../../../hidden/wire/pool_list.ts";
import { lending } from "../../../lending/api.ts";
import { margin } from "../../../margin/api.ts";
import { programs } from "../../../programs/api.ts";
import { rollups } from "../../../rollups/api.ts";
import { bankCode } from "../../../rollups/sim/bank_program.ts";
import { settlement } from "../../../settlement/api.ts";
import { validity } from "../../../validity/api.ts";
import { tagOf } from "../../../validity/crypto/accounts.ts";
import { DOLLAR, FEE_ASSET, idOf } from "../chain.ts";
import { COIN, type Exchange, PERPETUAL, SPOT } from "../exchange.ts";
import { VENUE } from "../fixture.ts";
import type { Place } from "./steps.ts";

/** By the module's name. */
export const PARAMETERS: Readonly<Record<string, Values>> = {
  [hidden.name]: {
    accountFee: 7n,
    patienceMs: 6_000,
    pools: formatPoolList([{ market: PERPETUAL, lots: 1, feePpm: 0, collectMs: 2_000 }]),
  },
  [fees.name]: parametersFrom({ feePerTransaction: 10, feePerOperation: 1 }),
  [shards.name]: { count: 1, planner: VENUE, noticeMs: 1_000, gapMs: 1_000 },
};

const NOTHING = new Uint8Array(0);
const GAS_PRICE_MAX = 1_000_000;
const BRIDGE = "peer";
const MONTH_MS = 29 * 86_400_000;
const FUEL = { fuel: 50_000, input: NOTHING };
const CALL = { ...FUEL, gasPriceMax: GAS_PRICE_MAX, asset: FEE_ASSET, depositMax: DOLLAR };

/** A bridge sends nothing before its first relay. There is no peer chain here, so a hook notes one. Other modules stay as they are. */
export function withProvenBridge(state: ModuleState): ModuleState {
  const { api, create } = state;
  if (api.id !== bridges.id || create === undefined) return state;
  function noteRelay({ tables }: ModuleContext<typeof bridges>): void {
    const record = tables.bridges.get({ bridge: BRIDGE });
    if (record?.height === 0) tables.bridges.put({ bridge: BRIDGE }, { ...record, height: 1 });
  }
  return { ...state, create: (context) => ({ ...create(context), afterBlock: () => noteRelay(context as never) }) };
}

/** Opens a program, a rollup of each kind, a hidden pool and a bridge. */
export function openPlaces(exchange: Exchange, accounts: readonly AccountId[]): void {
  const { chain } = exchange;
  function must(sender: AccountId, slots: readonly Operation[]): void {
    const result = chain.send(sender, slots);
    assert(result === "ok", `the venue is set up, and nothing is ${result}`);
  }
  const publicKey = suite.publicKeyOf(encodeScalar(7n));
  chain.keySharing = { key: { keyId: "" as KeyId, threshold: 1, publicKey, shareKeys: [publicKey] }, holders: [idOf("holder")] };
  const bytes = bankCode(FEE_ASSET);
  const code = toHex(sha256(bytes));
  must(VENUE, slotsOf(programs, "upload", { offset: 0, bytes }));
  must(VENUE, slotsOf(programs, "install", { gasPriceMax: GAS_PRICE_MAX, hash: code }));
  must(VENUE, slotsOf(programs, "create", { ...CALL, code, amount: 0n, name: "bank" }));
  must(
    VENUE,
    slotsOf(rollups, "create", { ...FUEL, code, bond: DOLLAR, periodMs: 60_000, forceMs: 4_000, fuelPerSecond: 2e6, sequencer: VENUE }),
  );
  must(VENUE, slotsOf(validity, "create", { operator: VENUE, asset: FEE_ASSET, shape: "small" }));
  for (const account of accounts) must(account, slotsOf(validity, "open", { rollup: 1, tag: tagOf(7n), keyNonce: 0n }));
  const peer = { peerChain: idOf(BRIDGE), checkpointEpoch: 0, checkpointSetHash: idOf("set"), checkpointMs: chain.timeMs };
  must(VENUE, slotsOf(bridges, "open", { bridge: BRIDGE, ...peer }));
  const route = { asset: FEE_ASSET, isHome: true, decimals: 6, homeAsset: FEE_ASSET, amountMin: 1n, size: 2n ** 80n, ratePerSecond: 0n };
  must(VENUE, slotsOf(bridges, "route", { bridge: BRIDGE, ...route }));
  exchange.pass(0);
}

interface Payment {
  readonly account: AccountId;
  /** The other party, where a place needs one. */
  readonly partner: AccountId;
  readonly amount: bigint;
}

export function slotsInto({ chain }: Exchange, place: Place, { account, partner, amount }: Payment): readonly Operation[] {
  const [asset, grains] = [FEE_ASSET, Number(amount)];
  switch (place) {
    case "spot":
      return [encodeMarketOperation({ type: "deposit", subaccount: SPOT, asset, grains })];
    case "margin":
      return slotsOf(margin, "deposit", { subaccount: PERPETUAL, asset, grains });
    case "lending":
      return slotsOf(lending, "supply", { asset, grains });
    case "pending":
      return [operation("pend", { account: partner, asset, amount })];
    case "offer": {
      const legs = { giveAsset: asset, giveAmount: amount, wantAsset: COIN, wantAmount: 1n };
      return slotsOf(settlement, "offer", { ...legs, taker: partner, expiryMs: chain.timeMs + MONTH_MS });
    }
    case "channel": {
      const terms = { provider: partner, clientKey: account, providerKey: partner, asset0: asset, asset1: COIN, periodMs: 60_000 };
      return slotsOf(channels, "channelOpen", { ...terms, amount0: amount, amount1: 0n });
    }
    case "program": {
      const program = rowsOf(chain.ledger, programs, "instances")[0]?.program as AccountId;
      return slotsOf(programs, "call", { ...CALL, program, amount, method: "deposit" });
    }
    case "rollup":
      return slotsOf(rollups, "send", { ...FUEL, rollup: 1, asset, amount, method: "deposit" });
    case "private":
      return slotsOf(validity, "deposit", { rollup: 1, amount });
    case "hidden": {
      const tools = { chainId: chain.ledger.chainId, random: (length: number) => new Uint8Array(length) };
      const owner = new Owner(tools, { account, sign: () => NOTHING }, queryHidden(chain.ledger, "poolOf", { pool: 1 }) as PoolView);
      return slotsOf(hidden, "deposit", owner.deposit("cash", grains));
    }
    case "bridge":
      return slotsOf(bridges, "send", { bridge: BRIDGE, asset, amount, to: account, validMs: VALID_MS_DEFAULT });
    default:
      return unreachable(place);
  }
}
