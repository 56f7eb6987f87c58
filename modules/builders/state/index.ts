/** Connects the builders to the kernel's hooks. The module is resident: its table is part of every chain's root, and its operations fail
 *  with `buildersOff` until genesis or a plan gives it a minimum bond (L17, UP9). */

import type { ModuleStore } from "../../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../../ledger/modules/interface.ts";
import type { LegacyContext, LegacyState } from "../../../ledger/modules/legacy.ts";
import { idWords } from "../../../ledger/tables/record_layout.ts";
import { stakeOf } from "../../../ledger/tables/table_costs.ts";
import { assert } from "../../../types/assert.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { FIELD_DEPTHS } from "../../../types/modules/legacy.ts";
import { BUILDER_BOND_ACCOUNT } from "../../../types/transactions/transaction.ts";
import { builders as api, BUILDERS_MAX } from "../api.ts";
import { BuilderExecutor } from "./builder_executor.ts";
import { BuilderStore } from "./builder_store.ts";
import { fundsOf } from "./funds.ts";

export const state = buildersWithLimit(BUILDERS_MAX);

/** Another limit gives other result codes, and so another chain. For tests that fill the table. */
export function buildersWithLimit(buildersMax: number): ModuleState {
  assert(buildersMax < 2 ** FIELD_DEPTHS.builders[0], "builders and the reserved slot fit their tree");
  const legacy: LegacyState<bigint> = {
    isResident: true,
    parametersIn: bondMinIn,
    withPlanned(genesis, bytes) {
      const builderBondMin = bytes.length === api.parameters.bytes ? api.parameters.decode(bytes, 0)?.bondMin : undefined;
      return builderBondMin === undefined ? undefined : { ...genesis, parameters: { ...genesis.parameters, builderBondMin } };
    },
    accountsIn(genesis) {
      const isActive = bondMinIn(genesis) !== undefined;
      // L19: builders pay the validators, so each of them needs an account.
      return { reserved: BUILDER_BOND_ACCOUNT, system: isActive ? BUILDER_BOND_ACCOUNT : undefined, opensValidators: isActive };
    },
    findGenesisError(genesis, findReservedError) {
      if (bondMinIn(genesis) === undefined) return undefined;
      return genesis.validators.map(({ ed25519PublicKey }) => findReservedError(ed25519PublicKey)).find((error) => error !== undefined);
    },
    // Without a least bond the chain takes no builders.
    tablesOf: (figures) => [
      { name: "builders", rowsMax: buildersMax, rule: figures.builderBondMin > 0n ? stakeOf(figures.builderBondMin, figures) : "operator" },
    ],
    open: (context) => open(context, buildersMax),
  };
  return { api, legacy };
}

function bondMinIn({ parameters }: Genesis): bigint | undefined {
  return parameters.builderBondMin > 0n ? parameters.builderBondMin : undefined;
}

function open({ state: ledger, genesis, configured, planned }: LegacyContext<bigint>, buildersMax: number): ModuleStore {
  const builders = new BuilderStore(ledger);
  return {
    tables: [builders.table],
    tableSizes: () => [{ table: "builders", count: builders.count, countMax: buildersMax }],
    rebuild: () => builders.rebuild(),
    inherit: (_, lastHeight) => builders.rebaseHeights(lastHeight),
    findPlanError(upgraded) {
      if (configured !== undefined) return "builders is active already";
      return bondMinIn(upgraded) === undefined ? "the bondMin of builders must be above 0" : undefined;
    },
    start(reader) {
      const bondMin = (planned() ?? configured)?.parameters ?? 0n;
      const parameters = { ...genesis.parameters, builderBondMin: bondMin };
      const executor = new BuilderExecutor({ state: ledger, builders, buildersMax, reader, parameters });
      if (bondMin === 0n) return { operations: executor };
      return {
        reservedAccount: BUILDER_BOND_ACCOUNT,
        funds: fundsOf(builders),
        operations: executor,
        fees: executor,
        pinnedIds: () => builders.payees(),
        setContext: (context) => executor.setContext(context),
        queries: {
          bidderBondMin: () => bondMin,
          bidders: () => builders.accounts(),
          bidder(account) {
            const slot = builders.find(idWords(account));
            return slot === 0 ? undefined : builders.describe(slot, bondMin);
          },
        },
      };
    },
  };
}
