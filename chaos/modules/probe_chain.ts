/** One chain of the probe: an application alone on the ledger model, with drawn operations or those of a counterexample (DM5, DB1). */

import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import type { Layout, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { Stream } from "../trace/streams.ts";
import { chainParametersOf, FEE_ASSET, FUNDS, SECOND_ASSET } from "../workload/genesis.ts";
import { LedgerModel } from "../workload/ledger_model.ts";
import { type Counterexample, fundedIn, ISSUER } from "./counterexample.ts";
import type { DeclaredModule } from "./declared.ts";
import { createOperationDrawer } from "./random_operations.ts";

export interface ProbedApplication {
  readonly application: DeclaredModule;
  readonly protocol: Scenario["protocol"];
}

interface Block {
  readonly timeMs: number;
  readonly transactions: readonly { readonly sender: string; readonly operations: readonly Operation[] }[];
}

const CHAIN_ID = "c".repeat(64) as ChainId;
const SENDERS = ["a1", "b2", "c3", "d4"].map((byte) => byte.repeat(32));
const START_MS = 1_700_000_000_000;
const BLOCKS = 50;
const OPERATIONS_PER_BLOCK = 8;
/** Mostly short, and sometimes long enough for any deadline that was drawn. */
const BLOCK_GAPS_MS = [1, 10, 10, 100, 100, 500, 500, 2_000, 3_600_000];

/** Returns the model after the last block, or after the first with a finding. */
export function runDrawnChain(probed: ProbedApplication, stream: Stream): LedgerModel {
  const model = createModel(probed, SENDERS);
  const { api } = probed.application.state;
  const drawer = createOperationDrawer({ stream, accounts: SENDERS, now: () => model });
  const length = Object.keys(api.operations).length === 0 ? 0 : OPERATIONS_PER_BLOCK;
  const drawTransaction = () => {
    const sender = stream.pick(SENDERS);
    return { sender, operations: drawer.operation(api, sender) };
  };
  return execute(model, BLOCKS, () => ({
    timeMs: model.timeMs + stream.pick(BLOCK_GAPS_MS),
    transactions: Array.from({ length }, drawTransaction),
  }));
}

/** As `runDrawnChain`. The counterexample must have passed `findCounterexampleError`. */
export function runListedChain(probed: ProbedApplication, counterexample: Counterexample): LedgerModel {
  const { api } = probed.application.state;
  const blocks = counterexample.blocks.map(({ timeMs, operations }) => ({
    timeMs,
    transactions: operations.map(({ sender, operation, input }) => {
      const layout = api.operations[operation] as Layout;
      const payload = encodePayload(layout, layout.schema.read(input) as Values);
      return { sender, operations: encodeLongOperation({ module: api.id, operation: layout.number, payload }) };
    }),
  }));
  return execute(createModel(probed, fundedIn(counterexample)), blocks.length, (height) => blocks[height - 1] as Block);
}

function execute(model: LedgerModel, heights: number, blockAt: (height: number) => Block): LedgerModel {
  const nonces = new Map<string, number>();
  const payloadOf = ({ sender, operations }: Block["transactions"][number]) => {
    const nonce = nonces.get(sender) ?? 0;
    nonces.set(sender, nonce + 1);
    return { chainId: CHAIN_ID, sender: sender as AccountId, nonce, expiryHeight: Height.of(heights), feeMax: FUNDS, operations };
  };
  model.kernel.determinism.withLateReplays(() => {
    for (let height = 1; height <= heights && model.kernel.finding === undefined; height++) {
      const { timeMs, transactions } = blockAt(height);
      model.execute({ height, timeMs, payloads: transactions.map(payloadOf) });
    }
  });
  return model;
}

function createModel({ application, protocol }: ProbedApplication, accounts: readonly string[]): LedgerModel {
  const assets = [FEE_ASSET, SECOND_ASSET];
  const genesis = {
    name: "probe",
    application: "ledger",
    timeMs: START_MS,
    epoch: 0,
    parameters: chainParametersOf({ protocol }),
    validators: [],
    assets: assets.map((asset) => ({ asset, decimals: 0, issuer: ISSUER })),
    balances: assets.flatMap((asset) => accounts.map((account) => ({ account, asset, amount: FUNDS }))),
    plan: { name: "probe", sequence: 0, height: 0, modules: [plannedModuleOf(application.state.api)] },
  } as unknown as Genesis;
  return new LedgerModel({ genesis, chainId: CHAIN_ID, limits: LEDGER_LIMITS, modules: [application] });
}
