/** Stolen keys attack a successor contract before the module's plan has named it. */

import t from "tap";
import { ownerCalls, payCall } from "../commands/evm/calls.ts";
import { idOf } from "../sim/chain.ts";
import { VENUE } from "../sim/fixture.ts";
import { moveIdOf } from "../wire/log.ts";
import { deploy, EXIT_DELAY_MS, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";
import { clientOn, openVenue, signal } from "./evm_venue.ts";

t.setTimeout(600_000);

const TO = `0x${"c1".repeat(20)}`;
const anvil = skip === false ? await openAnvil(t) : undefined;

async function requestNow(side, withdrawal) {
  const { count, logHash } = await side.reader.summary();
  return side.request({ ...withdrawal, count, logHash });
}

async function payNow(side, withdrawal) {
  await requestNow(side, withdrawal);
  await side.advance(TERMS.payDelayMs);
  return side.send(side.customer, payCall(withdrawal.id));
}

/** The old contract has paid `record`, and has moved. The witnesses have reported neither. */
async function movedVenue(version: number) {
  // Version 3 of the module makes no record between the first contract's move and its plan.
  const venue = await openVenue(anvil, { version, witnessCount: 1, moduleVersion: version + 1 });
  const next = await deploy(anvil, { witnessCount: 1, predecessor: venue });
  const record = venue.withdraw(VENUE, TO, 40n * USD);
  await payNow(venue, record);
  if (version === 1) await payNow(venue, { id: moveIdOf(next.contract), to: next.contract, amount: 60n * USD });
  else {
    await venue.send(venue.owner, ownerCalls.proposeMove(next.contract));
    await venue.advance(EXIT_DELAY_MS);
    await venue.send(venue.owner, ownerCalls.move());
  }
  const { tasks } = venue.watcherOf({ successor: version === 1 ? next.contract : undefined });
  await tasks.watch(signal);
  await next.send(next.owner, ownerCalls.takeOver(3));
  async function watchedPayment(withdrawal) {
    await requestNow(next, withdrawal);
    await venue.advance(TERMS.payDelayMs);
    await tasks.watch(signal);
    return next.send(next.customer, payCall(withdrawal.id));
  }
  return { venue, record, watchedPayment };
}

for (const version of [1, 2]) {
  t.test(`CU43: the successor of contract ${version} does not pay a withdrawal again`, { skip }, async (t) => {
    const { venue, record, watchedPayment } = await movedVenue(version);
    t.same([await watchedPayment(record), await venue.wallet.balanceOf(TO)], ["IsPaused", 40n * USD]);
  });

  t.test(`CU85: the successor of contract ${version} pays a true withdrawal, and no forged one`, { skip }, async (t) => {
    const { venue, watchedPayment } = await movedVenue(version);
    await venue.finalize();
    await venue.witness("report");
    const record = venue.withdraw(VENUE, TO, USD);
    t.same([await watchedPayment(record), await watchedPayment({ ...record, id: idOf("forged") })], ["ok", "IsPaused"]);
  });
}

t.test("CU67: stolen keys cannot pay the successor before the owner has enacted the movers", { skip }, async (t) => {
  const venue = await openVenue(anvil, { version: 1, witnessCount: 1 });
  const { contract: successor } = await deploy(anvil, { witnessCount: 1, predecessor: venue });
  await requestNow(venue, { id: moveIdOf(successor), to: successor, amount: 40n * USD });
  await venue.advance(TERMS.payDelayMs);
  await venue.watcherOf({ successor }).tasks.watch(signal);
  t.same([await venue.send(venue.customer, payCall(moveIdOf(successor))), await venue.wallet.balanceOf(successor)], ["IsPaused", 0n]);
});

t.test("CU85: a watcher stays with the funds if a plan has followed a false move", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const { contract } = await deploy(anvil, { witnessCount: 1, predecessor: venue });
  const { count, logHash } = await venue.reader.summary();
  const entries = [{ kind: "move", subject: moveIdOf(contract), address: contract, amount: 100n * USD }];
  await clientOn(venue.chain, idOf(venue.witnesses[0].address)).report({ count, logHash, entries });
  t.equal(venue.plan({ contract }), undefined);
  const { tasks } = venue.watcherOf({ deployment: venue.deployment });
  await tasks.audit(signal);
  await requestNow(venue, { id: idOf("forged"), to: TO, amount: USD });
  await venue.advance(TERMS.payDelayMs);
  await tasks.watch(signal);
  t.equal(await venue.send(venue.customer, payCall(idOf("forged"))), "IsPaused");
});
