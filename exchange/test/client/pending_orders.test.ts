/** How a spot order is funded beside the client's other orders. An order needs 60, and the subaccount has 100 free. */

import t from "tap";
import { planFunding } from "../../client/markets/funding.ts";
import { PendingOrders } from "../../client/markets/pending_orders.ts";

const need = { owner: { owner: "11".repeat(32), number: 0 }, asset: { asset: 1, grainDigits: 0 }, grains: 60, shard: 0, means: "deposit" };

function plan(pending: PendingOrders, { height = 5, free = 100, available = 1_000n, responds = Promise.resolve() } = {}) {
  const state = { height, subaccount: { holdings: [{ asset: 1, free, reserved: 0 }] }, funds: [{ asset: 1, available }] };
  return pending.withState(
    () => responds.then(() => state),
    (_, unseenIn) => {
      const { hold, promised, spareSlots } = planFunding(need, state, unseenIn(0));
      return { deposited: hold.deposited, promised, spareSlots, end: pending.add(hold) };
    },
  );
}

t.test("CL21: orders that overlap do not count on the same money", async (t) => {
  const pending = new PendingOrders();
  t.match(await Promise.all([plan(pending), plan(pending), plan(pending)]), [
    { deposited: 0, promised: 0n, spareSlots: 1 },
    { deposited: 20, promised: 0n, spareSlots: 0 },
    { deposited: 60, promised: 20n, spareSlots: 0 },
  ]);
});

t.test("CL21: an order counts until a state includes it, and one that failed does not", async (t) => {
  const pending = new PendingOrders();
  (await plan(pending)).end();
  const first = await plan(pending);
  t.equal(first.deposited, 0);
  const slow = Promise.withResolvers<void>();
  const late = plan(pending, { responds: slow.promise });
  first.end({ height: 6, isInDoubt: false });
  const fresh = await plan(pending, { height: 6, free: 40 });
  t.equal(fresh.deposited, 20);
  fresh.end();
  slow.resolve();
  t.equal((await late).deposited, 20, "its response is older than the first order");
});

t.test("CL21: an order that the state may include counts only if the account can afford that", async (t) => {
  for (const [available, deposited] of [
    [1_000n, 20],
    [0n, 0],
  ]) {
    const pending = new PendingOrders();
    await plan(pending);
    t.match(await plan(pending, { available }), { deposited });
  }
});
