/** Reads the margin module for the node's own use. */

import type { NodeCore } from "../../../../node/rpc/core.ts";
import type { InferShape } from "../../../../types/schema/index.ts";
import { margin } from "../api.ts";

type Output<Name extends keyof typeof margin.queries> = InferShape<(typeof margin.queries)[Name]["output"]>;

export type Contract = Output<"contracts">["contracts"][number];
export type AssetTotals = Output<"totals">["assets"][number];

/** Undefined where the module is not active. */
export function queryMargin<Name extends "contracts" | "totals" | "profitTerms">(
  { declared }: NodeCore,
  name: Name,
): Output<Name> | undefined {
  const result = declared?.active.find(({ api }) => api.id === margin.id && api.name === margin.name)?.query(name, {});
  return result?.ok === true ? (result.output as Output<Name> | undefined) : undefined;
}
