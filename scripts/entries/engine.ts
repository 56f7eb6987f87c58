/** `sealstone/engine`: what an application, its tests, a builder and a Byzantine strategy import. It loads in browsers, so a page can share the declaration. */

import type { DefinedApplication } from "../../ledger/modules/application.ts";
import type { TestChain, TestChainOptions } from "../../ledger/modules/test_chain.ts";

export {
  defineStrategy,
  type ReceiveContext,
  type SendContext,
  type StrategyContext,
  type StrategyDefinition,
  type StrategyMessage,
} from "../../chaos/byzantine/definition.ts";
export { sha256 } from "../../crypto/application_hash.ts";
export {
  type BlockOffer,
  type BlockToBuild,
  type BuilderDefinition,
  type BuilderMarket,
  type CandidateBlock,
  defineBuilder,
  type OpenTransaction,
  type PlacedOrder,
  type SearcherBundle,
  type SimulatedBlock,
} from "../../engine/builder/definition.ts";
export { defineApplication, type HookContext, type OperationContext, type QueryContext } from "../../ledger/modules/application.ts";
export {
  type ApplicationState,
  type BlockChange,
  type DefinedChaos,
  defineChaos,
  type Random,
  type WorkloadContext,
  type WorkloadOperation,
} from "../../ledger/modules/chaos_definition.ts";
export type { Members, Organisation } from "../../ledger/modules/context.ts";
export { rowsOf } from "../../ledger/modules/funds.ts";
export type { AccountId } from "../../types/ids.ts";
export type { MarketOperation } from "../../types/markets/market_operation.ts";
export { DeclarationError } from "../../types/modules/declaration.ts";
export { type Field, type Infer, t } from "../../types/schema/index.ts";
export type { DefinedApplication, TestChain, TestChainOptions };

/** Runs an application on the real ledger in this process, for its tests. Only this call loads the ledger. */
export async function createTestChain<A extends DefinedApplication>(
  application: A,
  options: TestChainOptions<A> = {},
): Promise<TestChain<A>> {
  const { openTestChain } = await import("../../ledger/modules/test_chain.ts");
  if (options.members === undefined) return openTestChain(application, options);
  const parts = await Promise.all([import("../../modules/members/state/index.ts"), import("../../modules/consortium/state/index.ts")]);
  return openTestChain(
    application,
    options,
    parts.map(({ state }) => state),
  );
}
