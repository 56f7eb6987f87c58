/** The simulated relayers (BR10). Each works on its own timer and knows nothing of the others, so they race. An honest one reports forks,
 *  follows the peer's validator sets, relays, and has claims paid. */

import type { RelayerPlan } from "../../../../chaos/scenario/manifest.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import { hashHeader } from "../../../../crypto/hashes.ts";
import type { Finality } from "../wire/evidence.ts";
import { BRIDGE } from "./cast.ts";
import { type ChainView, headerOf } from "./chain_view.ts";
import { claimOf, relayOf, type Step, showing } from "./intents.ts";
import { createLiar } from "./liar.ts";
import type { Pair } from "./side.ts";

const PAUSE_US = { honest: 120_000, lying: 100_000 };

/** The relayers' work towards `here`. `accepted` grows by the headers of the relays that this end accepts. */
export function startRelayers(pair: Pair, accepted: readonly Finality[]): void {
  const { here } = pair;
  for (const [index, plan] of here.plan.relayers.entries()) {
    const actor = here.cast.relayers[index] as Actor;
    const stream = here.streamOf(`relayer ${index}`);
    const next = plan.strategy === "honest" ? createHonest(pair, { stream, accepted }) : createLiar(pair, stream);
    here.repeat(stream, PAUSE_US[plan.strategy], () => {
      if (here.isIdle(actor) && here.view.record !== undefined && !isDown(pair, plan)) here.send(actor, ...next());
    });
  }
}

function isDown({ here }: Pair, { down }: RelayerPlan): boolean {
  const nowMs = here.nowUs / 1_000;
  return down !== undefined && nowMs >= down.atMs && nowMs < Math.min(down.atMs + down.forMs, here.context.scenario.phases.faultsMs);
}

function createHonest(pair: Pair, { stream, accepted }: { readonly stream: Stream; readonly accepted: readonly Finality[] }) {
  const { here, there } = pair;
  let compared = 0;

  /** Waits at a header until the peer's chain has that height. */
  function reportFork(): Step | undefined {
    for (let shown = accepted[compared]; shown !== undefined; shown = accepted[++compared]) {
      const header = headerOf(shown);
      if (there.view.hashAt(header.height) === hashHeader(header)) continue;
      const own = there.view.finalityAt(header.height);
      return own && showing("fork", { chainId: there.view.fixture.chainId, finalities: [shown, own] }, { type: "fork" });
    }
    return undefined;
  }

  return (): readonly Step[] => {
    if (here.view.record?.frozenMs !== 0) return [];
    const claims = dueClaimsOf(here.view);
    const evidence = reportFork() ?? (claims.length > 0 && stream.chance(0.5) ? undefined : relay(pair, stream));
    return evidence === undefined ? claims : [evidence];
  };
}

/** Sometimes it takes only a few of the packets that wait. */
function relay({ here, there }: Pair, stream: Stream): Step | undefined {
  const [target, finality] = [here.view.record, there.view.newest()];
  if (target === undefined || finality === undefined || headerOf(finality).epoch < target.epoch) return undefined;
  if (headerOf(finality).epoch > target.epoch) {
    const closing = there.view.closingOf(target.epoch) as Finality;
    const evidence = { chainId: there.view.fixture.chainId, finalities: [closing] };
    return showing("advance", evidence, { type: "advance", header: headerOf(closing) });
  }
  const source = there.view.recordUnder(finality);
  if (source === undefined || (target.height > 0 && source.sent <= target.received && source.received <= target.settled)) return undefined;
  const evidence = there.view.relayOf(finality, { from: target.received, countMax: stream.chance(0.2) ? stream.between(1, 3) : undefined });
  return evidence && relayOf(evidence);
}

const CLAIMS_AT_ONCE = 16;

function dueClaimsOf({ module }: ChainView): readonly Step[] {
  const answer = module?.query("claimsOf", { bridge: BRIDGE, from: 0 });
  const claims = (answer?.ok === true ? (answer.output?.claims ?? []) : []) as readonly { claim: number; isDue: boolean }[];
  return claims.flatMap(({ claim, isDue }) => (isDue ? [claimOf(claim)] : [])).slice(0, CLAIMS_AT_ONCE);
}
