/** The venue module in a node: `GET /v1/venue`, and a metric by which a guardian notices announcements. */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { ModuleView, NodeModule } from "../../../node/modules/interface.ts";
import type { ModuleService } from "../../../node/modules/service.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { failureResponse, notFound } from "../../../node/rpc/http/errors.ts";
import { serve } from "../../../node/rpc/http/serve.ts";
import type { MarketsReader } from "../../types/markets/markets.ts";
import { approversOf, decodeKeys } from "../../types/venue/announcement.ts";
import { venueRoute } from "../../types/venue/routes.ts";
import type { VenueState } from "../../types/venue/venue.ts";
import { contractTermsOf } from "../markets/node/contract_terms.ts";
import { venue } from "./api.ts";
import { announcedAdmissionsOf, type ChainNames, describeAnnouncement } from "./wire/description.ts";

interface VenueService extends ModuleService {
  readonly ledger: Pick<Ledger, "service">;
}

const INACTIVE = notFound("this chain's venue is one account", 'an upgrade plan with the module "venue" gives it keys and a delay');

export const node: NodeModule<VenueService> = {
  start: ({ ledger }) => ({ ledger }),
  routes: (view) => [
    serve(venueRoute, () => {
      const state = stateOf(view.core);
      if (state === undefined) return failureResponse(INACTIVE);
      const names = namesOf(view, state);
      const announcements = state.announcements.map((each) => ({
        ...each,
        ...describeAnnouncement(each, names),
        approvedBy: approversOf(each, state),
      }));
      return { ...state, height: view.core.replica.executedHeight, keys: decodeKeys(state.keys), announcements };
    }),
  ],
  addMetrics({ gauge }, view) {
    const count = () => activeOf(view.core, venue.name)?.tables.announcements?.count;
    gauge("venue_announcements", "Operations that the venue has announced, and that have not run yet.", count);
  },
};

const activeOf = (core: NodeCore, name: string) => core.declared?.active.find(({ api }) => api.name === name);

function stateOf(core: NodeCore): VenueState | undefined {
  const active = activeOf(core, venue.name);
  const result = active?.api.id === venue.id ? active.query("status", {}) : undefined;
  return result?.ok === true ? (result.output as VenueState) : undefined;
}

function namesOf({ core, service }: ModuleView<VenueService>, { announcements }: VenueState): ChainNames {
  const markets = service?.ledger.service("markets") as MarketsReader | undefined;
  const entryOf = (module: string, table: string, key: Record<string, number>) =>
    activeOf(core, module)?.tables[table]?.get(key) as { readonly symbol: string; readonly decimals: number } | undefined;
  function asset(number: number): ReturnType<ChainNames["asset"]> {
    const [found] = core.assets({ from: number, count: 1 }) ?? [];
    return found?.asset === number
      ? { symbol: entryOf("symbols", "assets", { asset: number })?.symbol ?? `asset ${number}`, decimals: found.decimals }
      : undefined;
  }
  return {
    apis: core.declared?.active.map(({ api }) => api) ?? [],
    admissions: [...(markets?.assets() ?? []), ...announcedAdmissionsOf(announcements)],
    orderUnitsMin: markets?.parameters.orderUnitsMin ?? 0,
    asset,
    market(number) {
      const market = markets?.market(number);
      if (market === undefined) return undefined;
      if (market.clearing === undefined) return `${asset(market.base)?.symbol}/${asset(market.quote)?.symbol} (${number})`;
      const feed = contractTermsOf(core, [market]).get(number)?.feed;
      return feed && `${feed.split("/")[0]}-PERP (${number})`;
    },
    feed: (feed) => entryOf("oracles", "terms", { feed }),
  };
}
