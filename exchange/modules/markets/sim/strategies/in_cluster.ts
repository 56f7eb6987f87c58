/** Plays strategies on a simulated or real cluster. Each round is sent at once, when the one before has its outcomes. The network decides
 *  which transactions share a block, so nobody checks the harm: the auditor checks the markets against their model. */

import type { Stream } from "../../../../../chaos/trace/streams.ts";
import { type Actor, feeOf } from "../../../../../chaos/workload/genesis.ts";
import type { WorkloadContext } from "../../../../../chaos/workload/module_workload.ts";
import { sealOperations } from "../../../../../chaos/workload/sealed_workload.ts";
import { compose } from "../../../../../chaos/workload/sending.ts";
import type { Outcome } from "../../../../../chaos/workload/simulated_client.ts";
import type { MarketOperation } from "../../../../../types/markets/market_operation.ts";
import type { Sending } from "../compared_chain.ts";
import { STRATEGIES } from "./list.ts";
import { fundingOf, listingOf, type Round, type Setting, type Strategy } from "./strategy.ts";

/** A strategy with its accounts and markets. */
export interface Cast {
  readonly strategy: Strategy;
  readonly setting: Omit<Setting, "version">;
  readonly actors: readonly Actor[];
  readonly venue: Actor;
  /** The venue's operations that open its markets. */
  readonly listing: readonly MarketOperation[];
}

interface CastOptions extends Pick<Setting, "parameters" | "base" | "quote"> {
  readonly count: number;
  readonly firstMarket: number;
  readonly venue: Actor;
  readonly stream: Stream;
  /** Makes a new account. */
  readonly actor: () => Actor;
}

export function castStrategies({ count, firstMarket, venue, stream, actor, ...shared }: CastOptions): readonly Cast[] {
  return stream
    .shuffled(STRATEGIES)
    .slice(0, count)
    .map((strategy, at) => {
      const maker = actor();
      const attacker = actor();
      const buyer = actor();
      const seller = actor();
      const accounts = { maker: maker.account, attacker: attacker.account, buyer: buyer.account, seller: seller.account };
      const setting = { ...shared, ...accounts, market: firstMarket + 2 * at, otherMarket: firstMarket + 2 * at + 1 };
      return { strategy, setting, actors: [maker, attacker, buyer, seller], venue, listing: listingOf(setting) };
    });
}

export function playInCluster(
  { workload, sealed, endsAtUs }: WorkloadContext,
  { strategy, setting, actors, venue }: Cast,
  { atUs: startUs, client, versionOf }: { readonly atUs: number; readonly client: number; readonly versionOf: () => number },
): void {
  const { simulatedClient } = workload;
  const roundAt = (index: number): Round | undefined =>
    index === 0 ? fundingOf(setting) : strategy.rounds({ ...setting, version: versionOf() })[index - 1];

  function play(index: number, atUs: number): void {
    const round = roundAt(index);
    if (round === undefined || atUs >= endsAtUs()) return;
    const { sealed: hidden = [], open = [] } = round;
    let awaited = hidden.length + open.length;
    const onDone = (outcome: Outcome): void => {
      if (--awaited === 0) play(index + 1, outcome.atUs);
    };
    const actorOf = ({ sender }: Sending): Actor => actors.find(({ account }) => account === sender) ?? venue;
    const sendOpen = (each: Sending): void =>
      simulatedClient.send({ client, ...compose(workload, actorOf(each), each.operations), onDone }, atUs);
    for (const each of hidden) {
      if (sealed?.key === undefined) sendOpen(each);
      else {
        const terms = { fee: feeOf(each.operations.length), atUs, validator: simulatedClient.pickValidator(atUs) };
        sealOperations(sealed, each.operations, { client, actor: actorOf(each), ...terms }, onDone);
      }
    }
    for (const each of open) sendOpen(each);
  }

  play(0, startUs);
}
