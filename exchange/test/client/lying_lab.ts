/** A real node behind a proxy that changes its responses. */

import type { Test } from "tap";
import { createRpc, createTrader, options, testnetAccount } from "../../../client/index.ts";
import { skipWithout } from "../../../test/support/peers.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { margin as marginApi } from "../../modules/margin/api.ts";
import { listOp } from "../../modules/options/test/options_fixture.ts";
import { FAST, openVenue } from "../integrations/ccxt/local_venue.ts";

export const OPEN = { ...FAST, sealed: false };
/** The options of a test that needs `bot`, which is undefined without CCXT. */
export const WITH_CCXT = { skip: skipWithout("ccxt") };
const { sealstone } = WITH_CCXT.skip ? {} : await import("../../../scripts/entries/ccxt.ts");
const TRADER = 1;

/** Changes every object in a response that has `field`. */
export function changing(field, change) {
  function walk(json) {
    if (typeof json !== "object" || json === null) return;
    if (field in json) Object.assign(json, typeof change === "function" ? change(json) : change);
    Object.values(json).forEach(walk);
  }
  return walk;
}

export async function openLab(t: Test, fixtureOptions = {}) {
  const venue = openVenue(t, { certifies: true, revision: LATEST_REVISION, version: marginApi.version, ...fixtureOptions });
  venue.fixture.must(["venue", listOp()]);
  const honest = venue.clientOf(TRADER);
  await honest.markets.deposit({ asset: "ETH", amount: "50", ...OPEN });
  await honest.margin.deposit({ amount: "1000", ...OPEN });
  /** `lies` changes the body of each path that matches its key. It may return another response. */
  function behind(lies, more = {}) {
    const paths = [];
    async function fetch(url, init) {
      const { pathname } = new URL(url);
      paths.push(init.method === "POST" ? "POST" : pathname);
      const response = await venue.fetch(url, init);
      const [, lie] = Object.entries(lies).find(([path]) => new RegExp(`${path}$`).test(pathname)) ?? [];
      if (lie === undefined || !response.ok) return response;
      const json = await response.json();
      const other = lie(json);
      return other instanceof Response
        ? other
        : Response.json(json, { headers: [...response.headers].filter(([name]) => /^seal/.test(name)) });
    }
    const { chainId } = venue.fixture.ledger;
    return {
      bot: sealstone && (() => new sealstone({ ...venue.configOf(TRADER), options: { ...FAST, chainId, client: { fetch } } })),
      client: venue.clientOf(TRADER, { chainId, fetch, deadlineMs: 300, ...more }).use(options),
      trader: () =>
        createTrader({
          rpc: createRpc({ baseUrl: "http://node.invalid", deadlineMs: 5_000, fetch }),
          chainId,
          account: testnetAccount(TRADER),
        }),
      paths,
    };
  }
  return { ...venue, honest, behind };
}

export const SELL = { market: "ETH/USD", size: "1", price: "105", ...OPEN };

/** Another account bids for one BTC at the mark, and for many far below it. */
export async function openThinBook(t: Test) {
  const lab = await openLab(t);
  const { margin } = lab.clientOf(2);
  await margin.deposit({ amount: "100000", ...OPEN });
  await margin.buy({ market: "BTC-PERP", size: "1", price: "100", ...OPEN });
  await margin.buy({ market: "BTC-PERP", size: "1000", price: "91", ...OPEN });
  return lab;
}
