/** The RPC route that lists the ledger's assets. */

import { defineRoute, parameter } from "../rpc/route.ts";
import { height, pageSize } from "../rpc/values.ts";
import { t } from "../schema/index.ts";

export const ASSETS_PAGE_MAX = 1_000;

const asset = t.object({
  asset: t.u32,
  // SY1. A client refuses any other text, so a node cannot put markup or control characters on its screen.
  symbol: t.nullable(t.matching(/^(?=\d*[A-Z])[A-Z0-9]{1,12}$/)).describe("null: the asset has no symbol"),
  decimals: t.u8.describe("an amount of 1 is 10 to this power of the smallest units"),
  issuer: t.account,
});

export const assetsRoute = defineRoute({
  method: "GET",
  path: "/v1/assets",
  summary: "The assets with their symbols and decimals, by ascending number",
  parameters: {
    from: parameter(t.u32.describe("the lowest asset number"), { default: 0, error: "from must be the number of an asset" }),
    count: pageSize(ASSETS_PAGE_MAX, ASSETS_PAGE_MAX),
  },
  advice: "for example /v1/assets?from=0",
  response: t
    .object({
      height,
      feeAsset: t.u32.describe("the asset in which transaction fees are paid"),
      assets: t.list(asset, ASSETS_PAGE_MAX),
      next: t.nullable(t.u32).describe("`from` of the next page; null: this is the last one"),
    })
    .named("Assets"),
  errors: { notFound: "the chain's application is no ledger" },
});
