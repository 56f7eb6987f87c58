/** Lending in a node: metrics by which a venue watches its pools and its collateral. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import { lending } from "./api.ts";

type Output<Name extends keyof typeof lending.queries> = InferShape<(typeof lending.queries)[Name]["output"]>;
type Pool = Output<"pools">["pools"][number];
type Collateral = Output<"collateral">["assets"][number];
type Metrics<Subject> = readonly (readonly [name: string, help: string, read: (subject: Subject) => number])[];

const POOL_GAUGES: Metrics<Pool> = [
  ["pool_grains", "What the lenders of a pool own. Below 0, the venue's fees pay for a loss.", ({ value }) => value],
  ["debts_grains", "What margin accounts owe to a pool.", ({ debts }) => debts],
  ["rate_ratio", "The yearly rate that debtors pay.", ({ ratePpm }) => ratePpm / 1e6],
];

/** They are part of the state, so they count from the opening of the pool on. */
const POOL_COUNTERS: Metrics<Pool> = [
  ["interest_grains", "Interest that a pool has earned since it opened.", ({ interest }) => interest],
  ["sold_grains", "What forced sales of collateral have brought since the pool opened.", ({ sold }) => sold],
  ["seized_grains", "What the lenders have paid for the collateral of bankrupt accounts.", ({ seized }) => seized],
];

const COLLATERAL_GAUGES: Metrics<Collateral> = [
  ["collateral_live", "1 while an asset that serves as collateral has a valid index, otherwise 0.", ({ isLive }) => Number(isLive)],
  ["collateral_grains", "What all that is posted of an asset counts for.", ({ lots, lotValue }) => lots * lotValue],
];

export const node: NodeModule = {
  addMetrics({ gauge, counter }, { core }) {
    const ofPools = (read: (pool: Pool) => number) => () =>
      query(core, "pools")?.pools.map((pool) => [{ asset: `${pool.asset}` }, read(pool)] as const);
    for (const [name, help, read] of POOL_GAUGES) gauge(`lending_${name}`, help, ofPools(read), ["asset"]);
    for (const [name, help, read] of POOL_COUNTERS) counter(`lending_${name}`, help, ofPools(read), ["asset"]);
    for (const [name, help, read] of COLLATERAL_GAUGES) {
      const samples = () =>
        query(core, "collateral")?.assets.map((each) => [{ market: `${each.market}`, feed: each.symbol }, read(each)] as const);
      gauge(`lending_${name}`, help, samples, ["market", "feed"]);
    }
    gauge("lending_accounts", "Margin accounts with collateral, of at most 8,192.", () => query(core, "pools")?.accounts);
  },
};

/** Undefined where the module is not active. */
function query<Name extends "pools" | "collateral">({ declared }: NodeCore, name: Name): Output<Name> | undefined {
  const result = declared?.active.find(({ api }) => api.id === lending.id && api.name === lending.name)?.query(name, {});
  return result?.ok === true ? (result.output as Output<Name> | undefined) : undefined;
}
