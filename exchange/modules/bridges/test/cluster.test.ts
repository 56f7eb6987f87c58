/** A bridge between two simulated clusters. The scenarios would also pass if nothing happened in them, so these tests count what did. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { findScenario, modules } from "../../../../test/support/simulator.ts";
import { eventsOf as lendingEventsOf } from "../../lending/sim/books.ts";
import { castOf } from "../sim/cast.ts";
import { connectBridge, type SimulatedBridge } from "../sim/connect.ts";
import { eventsOf } from "../sim/events.ts";

t.setTimeout(600_000);

/** Returns the audits of both ends, and the events of bridges and lending with their cluster and simulated time. */
function play(t, name: string) {
  let bridge: SimulatedBridge;
  const events = [];
  function connectClusters(run) {
    bridge = connectBridge(run);
    return bridge.hooks.map((hooks, cluster) => ({
      ...hooks,
      createTestOracle(context) {
        const testOracle = hooks.createTestOracle(context);
        return {
          follow(block, result) {
            const own = [...eventsOf(result.moduleEvents), ...lendingEventsOf(result)];
            events.push(...own.map((event) => ({ ...event, cluster, atMs: run.scheduler.nowUs / 1_000 })));
            return testOracle.follow(block, result);
          },
        };
      },
    }));
  }
  const observed = modules.map((each) => (each.name === "bridges" ? { ...each, connectClusters } : each));
  t.equal(runScenario(findScenario(name).scenario, { modules: observed }).violation, undefined);
  const [home, peer] = bridge.audits;
  return { home, peer, events, cast: castOf(home.view.fixture) };
}

const lacking = (names: readonly string[], ...counts: readonly Map<string, number>[]) =>
  names.filter((name) => !counts.some((each) => each.has(name)));

t.test("BR55, BR56, BR58, BR59: relayers race, lie and die, and every packet has one outcome", async (t) => {
  const { home, peer, events } = play(t, "relayers");
  const results = ["transfer delivered", "transfer claim", "transfer expired", "call delivered", "call operationFailed", "call expired"];
  t.same(lacking([...results.map((each) => `settled ${each}`), "claimPaid"], home.books.counts, peer.books.counts), []);
  const lies = ["another payee", "a packet twice", "failures for deliveries", "a certificate of one validator", "relay packetGap"];
  t.same(lacking(lies, home.refused, peer.refused), []);
  t.notOk(
    events.some(({ name, atMs }) => name === "settled" && atMs > 5_500 && atMs < 8_500),
    "BR5: no refund without a relay",
  );
});

t.test("BR3, BR8: the peer replaces its whole set, and neither a retired set nor a tail block counts", async (t) => {
  const { home, peer } = play(t, "peer_epochs");
  const keysOf = (epoch: number) => peer.view.setOf(epoch).validators.map(({ ed25519PublicKey }) => ed25519PublicKey);
  t.equal(new Set([...keysOf(0), ...keysOf(home.view.record.epoch)]).size, 8);
  t.same(lacking(["forged relay wrongSet", "relay wrongSet", "a tail block as a fork"], home.refused), []);
  t.ok(home.view.record.settled >= 20 && peer.view.record.settled >= 20);
});

t.test("BR57: a second chain takes more than the bucket from the escrow, and is paid no more than the bucket", async (t) => {
  const { home } = play(t, "peer_forks");
  const { taken, paid } = home.books.forged;
  t.ok(taken > 400n && paid > 0n && paid <= 400n, `${paid} of ${taken}`);
  t.same(lacking(["frozen", "claim bridgeFrozen", "send bridgeFrozen"], home.books.counts, home.refused), []);
});

t.test(
  "BR11, BR12: pledged vouchers are seized while the source chain is down, and are redeemed and released there afterwards",
  async (t) => {
    const { events, cast } = play(t, "home_down");
    const [{ when, forMs }] = findScenario("home_down").scenario.faults;
    const [downMs, upMs] = [when.atMs, when.atMs + forMs];
    const during = events.filter(({ atMs }) => atMs > downMs + 500 && atMs < upMs);
    t.notOk(during.some(({ cluster }) => cluster === 0));
    t.ok(during.some(({ name, owner }) => name === "collateralSeized" && owner === cast.pledger.account));
    const paid = events.filter(
      ({ name, cluster, result, atMs }) => name === "received" && cluster === 0 && result === "delivered" && atMs > upMs,
    );
    for (const payee of [cast.buyer, cast.pledger]) t.ok(paid.some(({ to }) => to === payee.account));
  },
);

t.test("UP6, E30: plans activate both ends, and packets flow through restarts, state syncs and a change of validators", async (t) => {
  const { home, peer } = play(t, "bridges_state_sync");
  for (const { view } of [home, peer]) t.ok(view.module.fromHeight > 0 && view.record.settled >= 20);
  t.equal(peer.view.record.epoch, 1);
});
