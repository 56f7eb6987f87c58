/** A builder with a user's file on the real ledger, with one market whose quote asset is the fee asset. Each block that it bids for is
 *  decrypted and executed as validators would. */

import { bidHashOf, chainIdOf } from "../../../crypto/hashes.ts";
import { BUILDER_LIMITS, createBuilder } from "../../../engine/builder/builder.ts";
import type { BuilderDefinition } from "../../../engine/builder/definition.ts";
import type { NotedFailure } from "../../../engine/builder/file_builder.ts";
import type { BuilderFile } from "../../../engine/builder/file_messages.ts";
import { callBuild } from "../../../engine/builder/file_view.ts";
import { plain } from "../../../engine/builder/strategies/plain.ts";
import {
  COIN,
  GRAINS,
  MARKET,
  MarketFixture,
  marketGenesis,
  type Plan,
  VENUE,
} from "../../../exchange/modules/markets/test/market_fixture.ts";
import { chainReaderOf } from "../../../node/builder/file_thread.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import type { OfferedBid } from "../../../types/blocks/bid.ts";
import { type AccountId, Height, TimestampMs } from "../../../types/ids.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import { ALICE, BOB, CAROL, FEE_ASSET, operation } from "../../ledger/ledger_fixture.ts";
import { DOMAIN, key, openedOf, opportunityOf, sign, suite } from "./bidding_fixture.ts";

export const [MAKER, TRADER, BUILDER] = [ALICE, BOB, CAROL];
export const BOND = 1_000_000n;

/** Runs the definition on this thread. */
export const inThread = (definition: BuilderDefinition): BuilderFile => ({
  name: definition.name,
  timeoutMs: 0,
  run: (request, respond) => ({ type: "returned", offer: callBuild(definition, request, respond) }),
});

export interface Ask {
  /** Bids for the child of this unexecuted bid's block. */
  readonly above?: OfferedBid;
  readonly afterMs?: number;
  readonly hasKey?: boolean;
}

/** Without a file it is the plain builder. */
export function createFileFixture(file: BuilderFile | undefined) {
  const base = marketGenesis();
  const genesis = { ...base, parameters: { ...base.parameters, builderBondMin: 100n } };
  const chain = new MarketFixture({ revision: 0, genesis });
  const { ledger } = chain;
  const funded = (owner: AccountId): Plan => [
    owner,
    { type: "subaccountOpen", subaccount: 0 },
    ...[COIN, FEE_ASSET].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: GRAINS }) as const),
  ];
  chain.mustRun({
    open: [
      [
        VENUE,
        { type: "assetAdmit", asset: COIN, grainDigits: 0, unit: 0 },
        { type: "assetAdmit", asset: FEE_ASSET, grainDigits: 0, unit: 10 },
        { type: "marketOpen", market: MARKET, base: COIN, quote: FEE_ASSET, lot: 1, tickValue: 1 },
      ],
      funded(MAKER),
      funded(TRADER),
      [BUILDER, operation("builderRegister", { account: BUILDER, amount: BOND })],
    ],
  });
  const failures: NotedFailure[] = [];
  const user = file && {
    file,
    feeAsset: FEE_ASSET,
    chain: () => chainReaderOf(ledger, ledger),
    onFailure: (each: NotedFailure) => void failures.push(each),
  };
  const domain = { ...DOMAIN, chainId: chainIdOf(genesis) };
  const builder = createBuilder({ account: BUILDER, domain, suite, sign, strategy: plain, user, limits: BUILDER_LIMITS });

  function groupsOf(offered: OfferedBid): readonly (readonly ParsedTransaction[])[] {
    return (openedOf(offered, domain.chainId) ?? []).map((group) =>
      group.map((bytes) => {
        const parsed = ledger.parse(bytes);
        if (!parsed.ok) throw new Error(parsed.refusal.code);
        return parsed.transaction;
      }),
    );
  }

  return {
    chain,
    builder,
    failures,
    groupsOf,
    pending: (...open: readonly Plan[]): readonly ParsedTransaction[] => [...chain.block({ open, afterMs: 0 }).transactions],
    consider(transactions: readonly ParsedTransaction[], { above, afterMs = 0, hasKey = true }: Ask = {}): OfferedBid | undefined {
      const height = ledger.height + (above === undefined ? 1 : 2);
      return builder.consider({
        opportunity: opportunityOf({ height, view: height }),
        material: {
          executedHeight: ledger.height,
          rules: LATEST_RULES,
          spendable: BOND,
          feeRecipient: BUILDER,
          key: hasKey ? key : undefined,
          transactions,
          ancestorBids: above === undefined ? [] : [bidHashOf(above.bid)],
        },
        simulate: (simulation) => ledger.query("dryRun", simulation),
        nowMs: TimestampMs.of(chain.timeMs + afterMs),
        randomness: new Uint8Array(64).fill(1),
      });
    },
    execute(offered: OfferedBid, pending: readonly ParsedTransaction[]) {
      const { value, share } = offered.bid;
      const bundle = groupsOf(offered);
      return ledger.execute({
        height: Height.next(ledger.height),
        rules: LATEST_RULES,
        timeMs: TimestampMs.of(chain.timeMs),
        transactions: [...offered.tailHashes].flatMap((hash) => pending.filter((each) => each.hash === hash)),
        opened: [],
        built: { builder: BUILDER, value, share, proposer: VENUE, failed: false },
        ...(bundle.length > 0 && { bundle }),
      });
    },
    /** All that the builder owns of an asset: in its account, in its bond and in the markets. */
    wealth(asset: number): bigint {
      const { free, reserved } = chain.holding(BUILDER, asset);
      const bond = asset === FEE_ASSET ? (ledger.query("bidder", BUILDER)?.bond ?? 0n) : 0n;
      return (ledger.query("account", { account: BUILDER, asset }).record?.available ?? 0n) + bond + BigInt(free + reserved);
    },
  };
}
