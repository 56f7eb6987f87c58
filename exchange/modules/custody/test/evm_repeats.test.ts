/** What the programs must notice: a voided decoy, a flood of requests, and a return before a move. */

import t from "tap";
import { ask, PAGE_MAX } from "../client/contract.ts";
import { EvmError } from "../client/evm_error.ts";
import { untilMined } from "../client/wallet.ts";
import { payCall } from "../commands/evm/calls.ts";
import { returnPaymentOf } from "../commands/evm/manual_payments.ts";
import { calldataOf, selectorOf } from "../crypto/abi.ts";
import { idOf } from "../sim/chain.ts";
import { VENUE } from "../sim/fixture.ts";
import { returnIdOf } from "../wire/log.ts";
import { deploy, openAnvil, skip, TERMS, USD } from "./evm_fixture.ts";
import { openVenue, signal } from "./evm_venue.ts";

t.setTimeout(600_000);

const anvil = skip === false ? await openAnvil(t) : undefined;

t.test("CU41: a thief who voids the named request before the pause is even sent escapes only one pass", { skip }, async (t) => {
  const venue = await openVenue(anvil);
  const record = venue.withdraw(VENUE, `0x${"c1".repeat(20)}`, 1n);
  for (const name of ["a", "b", "c"]) await venue.request({ ...record, id: idOf(name) });
  await venue.advance(0.75 * TERMS.payDelayMs);
  async function request(asked) {
    const data = asked.method === "eth_estimateGas" ? asked.params[0].data : "";
    if (data.startsWith(selectorOf("pause(bytes32)"))) await venue.void(data.slice(-64));
    return venue.evm.request(asked);
  }
  const { tasks } = venue.watcherOf({ evm: { request } });
  await t.rejects(tasks.watch(signal), { refusal: "NotPending" });
  await t.resolves(tasks.watch(signal));
  t.hasStrict(await venue.reader.summary(), { isPaused: true, pendingCount: 2 });
});

t.test("CU64: nobody signs a return for a successor whose predecessor has paid it", { skip }, async (t) => {
  const old = await deploy(anvil);
  const next = await deploy(anvil, { predecessor: old });
  const { evm, customer: from } = old;
  const data = calldataOf("transfer(address,uint256)", old.contract, 40n * USD);
  const transaction = await ask(evm, "eth_sendTransaction", { from, to: old.token, data });
  await untilMined(evm, transaction).then(old.finalize);
  const payment = await returnPaymentOf(evm, next.deployment, { transaction });
  await old.request(await returnPaymentOf(evm, old.deployment, { transaction }));
  await old.advance(TERMS.payDelayMs);
  t.equal(await old.send(from, payCall(payment.id)), "ok");
  await t.rejects(returnPaymentOf(evm, next.deployment, { transaction }), /has returned this transfer/);
});

t.test("CU45: a flood of returns that a watcher cannot read hides no forged request", { skip }, async (t) => {
  const venue = await openVenue(anvil, { witnessCount: 1 });
  const record = venue.withdraw(VENUE, `0x${"c1".repeat(20)}`, 1n);
  await venue.mint(venue.contract, 1n);
  const returns = Array.from({ length: PAGE_MAX + 1 }, (_, number) => ({ ...record, id: returnIdOf(idOf(`${number}`)) }));
  for (const each of returns) await venue.request(each);
  let pagesLeft = 0;
  function request(asked) {
    const isPage = asked.params[0]?.data?.startsWith(selectorOf("pending(uint256,uint256)"));
    return isPage && pagesLeft-- === 0 ? Promise.reject(new EvmError("rateLimited", "Too many requests.")) : venue.evm.request(asked);
  }
  const { tasks } = venue.watcherOf({ evm: { request } });
  /** Each pass may read so many pages, and is followed by a quarter of the delay. */
  async function passes(...budgets) {
    for (pagesLeft of budgets) {
      await tasks.watch(signal).catch((error) => t.equal(error.code, "rateLimited"));
      await venue.advance(TERMS.payDelayMs / 4);
    }
  }
  await passes(1, 2, 1, 2);
  const forged = { ...record, id: idOf("forged"), amount: 100n * USD };
  t.equal(await venue.request(forged), "ok", "single failures pause nothing");
  await passes(1, 1, 1, 1);
  t.equal(await venue.send(venue.customer, payCall(forged.id)), "IsPaused");
});
