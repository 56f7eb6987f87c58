/** Connects the markets' model to the ledger model: block hooks, operations, events, the root, and access to accounts. */

import type { LedgerModel } from "../../../../chaos/workload/ledger_model.ts";
import { isFunded, type Parties } from "../../../../chaos/workload/ledger_model_records.ts";
import type { RootParts } from "../../../../chaos/workload/ledger_model_root.ts";
import type { ModelBlock, ModelContext, ModuleModel, OperationContext } from "../../../../chaos/workload/module_model.ts";
import type { LedgerLimits } from "../../../../ledger/limits.ts";
import { assert } from "../../../../types/assert.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { marketParametersCodec } from "../../../../types/genesis.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import type { PlannedModule } from "../../../../types/modules/upgrade_plan.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { encodeMarketEvent } from "../../../types/markets/market_event.ts";
import { markets } from "../api.ts";
import { MARKET_LIMITS, type MarketLimits } from "../limits.ts";
import { findMarketsError } from "./checks.ts";
import { MarketsModel } from "./model.ts";
import { ModelMarketOperations } from "./model_operations.ts";
import { rootOfMarkets } from "./model_root.ts";
import type { MarketsLedger, Way } from "./model_validation.ts";

const RANGE = 2n ** 128n;

export class MarketsModuleModel implements ModuleModel {
  readonly model: MarketsModel;
  readonly #operations: ModelMarketOperations;
  readonly #storage: ModelContext["storage"];
  readonly #kernel: ModelContext["kernel"];

  constructor(parameters: MarketParameters, context: ModelContext) {
    // Tests that fill the tables add lower limits of the markets to the ledger's.
    const { markets: limits = MARKET_LIMITS }: LedgerLimits & { readonly markets?: MarketLimits } = context.limits;
    this.model = new MarketsModel({ parameters, limits }, context.onUndo);
    this.#operations = new ModelMarketOperations(this.model, ledgerFor(context));
    this.model.heartbeatMs = context.genesis.parameters.heartbeatMs;
    this.#storage = context.storage;
    this.#kernel = context.kernel;
    this.model.takeWork = (work) => context.kernel().takeWork(work);
  }

  upgrade({ id, version, parameters }: PlannedModule, block: ModelBlock): boolean {
    const isNext = id === markets.id && version === this.model.version + 1;
    if (!isNext || !bytesEqual(parameters, marketParametersCodec.encode(this.model.parameters))) return false;
    this.model.upgrade(block);
    return true;
  }

  beginBlock(block: ModelBlock): void {
    this.model.changes = this.#kernel().changes();
    this.model.begin(block);
  }

  execute(operation: Operation, context: OperationContext): readonly number[] | undefined {
    return this.#operations.run(operation, context);
  }

  endBlock(): void {
    this.model.finish();
  }

  events(): readonly Uint8Array[] {
    return this.model.events.map(encodeMarketEvent);
  }

  rootParts(): RootParts {
    return { markets: rootOfMarkets(this.model) };
  }

  findError(): string | undefined {
    return findMarketsError(this.#storage, this.model);
  }
}

/** The markets in the model of a chain that has them. */
export function marketsModelOf(ledger: LedgerModel): MarketsModel {
  const found = ledger.modules.find((each) => each instanceof MarketsModuleModel);
  assert(found !== undefined, "the chain has markets");
  return found.model;
}

function ledgerFor({ genesis: { parameters }, storage, move, deposits, attempt }: ModelContext): MarketsLedger {
  const { feeAsset, accountDeposit } = parameters;
  const partiesOf = ({ payer, payee, asset }: Way): Parties | undefined => {
    const from = storage.account(payer, asset);
    const to = storage.account(payee, asset);
    return from && to && { payer: from, payee: to };
  };
  return {
    feeAsset,
    accountDeposit,
    deposits,
    attempt,
    hasAsset: (asset) => storage.hasAsset(asset),
    canPay(id, asset, amount) {
      const payer = storage.account(id, asset);
      return payer && isFunded(payer, amount);
    },
    overflows(way, amount) {
      const parties = partiesOf(way);
      if (parties === undefined) return false;
      const { debitsPosted, debitsPending } = parties.payer;
      const { creditsPosted, creditsPending } = parties.payee;
      return debitsPosted + debitsPending + amount >= RANGE || creditsPosted + creditsPending + amount >= RANGE;
    },
    move(way, amount) {
      const parties = partiesOf(way);
      if (parties !== undefined) move(parties, amount);
    },
    open: (id, asset) => void storage.open({ id, asset }),
  };
}
