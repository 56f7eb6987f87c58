/** Options in a node: metrics by which a venue watches its expiries. Its routes are those that the declaration gives. */

import type { NodeModule } from "../../../node/modules/interface.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import { expiryNameOf } from "../../types/markets/series_symbols.ts";
import { options } from "./api.ts";

type Expiries = InferShape<typeof options.queries.expiries.output>;
type Expiry = Expiries["expiries"][number];

const GAUGES: readonly (readonly [name: string, help: string, read: (expiry: Expiry) => number])[] = [
  ["stale", "1 while an expiry lacks a valid index or valid volatilities, otherwise 0.", ({ status }) => Number(status === "stale")],
  ["series", "Futures and options of an expiry.", ({ seriesCount }) => seriesCount],
];

export const node: NodeModule = {
  addMetrics({ gauge }, { core }) {
    const labelsOf = ({ perpetual, symbol, expiryMs }: Expiry) => ({
      market: `${perpetual}`,
      feed: symbol,
      expiry: expiryNameOf(expiryMs),
    });
    for (const [name, help, read] of GAUGES)
      gauge(`options_${name}`, help, () => expiriesOf(core)?.map((each) => [labelsOf(each), read(each)] as const), [
        "market",
        "feed",
        "expiry",
      ]);
  },
};

/** Undefined where the module is not active. */
function expiriesOf({ declared }: NodeCore): readonly Expiry[] | undefined {
  const result = declared?.active.find(({ api }) => api.id === options.id && api.name === options.name)?.query("expiries", {});
  return result?.ok === true ? (result.output as Expiries | undefined)?.expiries : undefined;
}
