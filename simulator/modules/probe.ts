/** Before a run with an application, its handlers get many more operations than the cluster will order, on the ledger model alone. So a handler that
 *  is not deterministic, or breaks an invariant, is exposed by the first seed, whatever its faults and load are (DM4, DM5, MK51). */

import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type ChainId, Height } from "../../types/ids.ts";
import type { Violation } from "../checks/checker.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";
import { chainParametersOf, FEE_ASSET, FUNDS, SECOND_ASSET } from "../workload/genesis.ts";
import { LedgerModel } from "../workload/ledger_model.ts";
import { choicesOf, type DeclaredHooks, findChosen, plannedModulesOf } from "./declared.ts";
import { createOperationDrawer } from "./random_operations.ts";

const CHAIN_ID = "c".repeat(64) as ChainId;
const ISSUER = "e".repeat(64);
const SENDERS = ["a1", "b2", "c3", "d4"].map((byte) => byte.repeat(32)) as Genesis["balances"][number]["account"][];
const START_MS = 1_700_000_000_000;
/** Each chain starts empty, so that operations also meet tables in which little is taken. */
const CHAINS = 4;
const BLOCKS = 50;
const OPERATIONS_PER_BLOCK = 8;
/** Mostly short, and sometimes long enough for any deadline that was drawn. */
const BLOCK_GAPS_MS = [1, 10, 10, 100, 100, 500, 500, 2_000, 3_600_000];

/** Undefined if every application of the scenario acts deterministically and keeps its invariants. */
export function probeApplications(scenario: Scenario, modules: readonly DeclaredHooks[]): Violation | undefined {
  for (const choice of choicesOf(scenario.modules)) {
    const chosen = findChosen(modules, choice);
    if (chosen?.handlers === undefined) continue;
    const plan = { name: "probe", sequence: 0, height: 0, modules: plannedModulesOf([choice], { scenario }, modules) };
    for (let chain = 0; chain < CHAINS; chain++) {
      const model = new LedgerModel({
        genesis: { ...genesisOf(scenario), plan },
        chainId: CHAIN_ID,
        limits: LEDGER_LIMITS,
        modules: [chosen],
      });
      const stream = createStream(scenario.seed, `probe/${chain}`);
      const drawer = createOperationDrawer({ stream, accounts: SENDERS, now: () => model });
      const count = Object.keys(chosen.state.api.operations).length === 0 ? 0 : OPERATIONS_PER_BLOCK;
      const nonces = new Map(SENDERS.map((sender) => [sender, 0]));
      const samplePayload = () => {
        const sender = stream.pick(SENDERS);
        const nonce = nonces.get(sender) as number;
        nonces.set(sender, nonce + 1);
        return {
          chainId: CHAIN_ID,
          sender,
          nonce,
          expiryHeight: Height.of(BLOCKS),
          feeMax: FUNDS,
          operations: drawer.operation(chosen.state.api, sender),
        };
      };
      const { determinism } = model.kernel;
      determinism.withLateReplays(() => {
        for (let height = 1; height <= BLOCKS && model.kernel.finding === undefined; height++) {
          model.execute({
            height,
            timeMs: model.timeMs + stream.pick(BLOCK_GAPS_MS),
            payloads: Array.from({ length: count }, samplePayload),
          });
        }
      });
      const { finding } = model.kernel;
      if (finding !== undefined) return { ...finding, kind: "safety", atUs: 0, validators: [] };
    }
  }
  return undefined;
}

function genesisOf({ protocol }: Scenario): Genesis {
  const assets = [FEE_ASSET, SECOND_ASSET];
  return {
    name: "probe",
    application: "ledger",
    timeMs: START_MS,
    epoch: 0,
    parameters: chainParametersOf({ protocol }),
    validators: [],
    assets: assets.map((asset) => ({ asset, decimals: 0, issuer: ISSUER })),
    balances: assets.flatMap((asset) => SENDERS.map((account) => ({ account, asset, amount: FUNDS }))),
  } as unknown as Genesis;
}
