/** CL90: behind a node that understates a version. */

import t from "tap";
import { margin } from "../../modules/margin/api.ts";
import { nextMarginOf } from "../../modules/margin/sim/fixture.ts";
import { OPEN, openLab } from "./lying_lab.ts";

const BEHIND = { reason: "behind", message: /but the chain has reached/ };
const STOP = { market: "BTC-PERP", kind: "stop", side: "sell", size: "1", triggerPrice: "90", reduceOnly: true, ...OPEN };

/** The list of modules has this version of the module. With 0 it lacks the module in its first response. */
function listing(name, version) {
  let isHidden = false;
  return {
    "v1/modules": (list) => {
      if (version > 0) list.modules.find((each) => each.name === name).version = version;
      else if (!isHidden) list.modules = list.modules.filter((each) => each.name !== name);
      isHidden = true;
    },
  };
}

t.test("CL90: no node weakens a stop, or removes the timer, by a version below that of the genesis", async (t) => {
  const { behind } = await openLab(t);
  const { client, paths } = behind(listing("margin", 1));
  await t.rejects(client.margin.trigger(STOP), BEHIND);
  t.notOk(paths.includes("POST"));
  t.match(await behind(listing("margin", 0)).client.margin.trigger(STOP), { persists: true }, "the node is asked again");
  await t.rejects(behind({ "v1/status": (status) => Object.assign(status, { revision: 0 }) }).client.markets.features(), BEHIND);
  await t.rejects(behind({ "v1/markets": (list) => void delete list.version }).client.markets.features(), BEHIND);
  const honest = behind({});
  t.match(await honest.client.markets.features(), { timer: true });
  t.match(await honest.client.margin.trigger(STOP), { persists: true });
  t.notOk(
    honest.paths.some((path) => /tables.accounts/.test(path)),
    "the latest version needs no proof",
  );
});

t.test("CL90: after an upgrade, a table proof refutes the version of the genesis", async (t) => {
  const { behind, fixture } = await openLab(t, { version: 1 });
  t.notOk((await behind({}).client.margin.trigger(STOP)).persists, "version 1 is proven, and still served");
  fixture.upgrade(nextMarginOf(fixture.ledger));
  const { client, paths } = behind(listing(margin.name, 1));
  await t.rejects(client.margin.trigger(STOP), BEHIND);
  t.notOk(paths.includes("POST"));
  const withheld = { ...listing(margin.name, 1), ".*accounts.*": (shown) => Object.assign(shown, { proof: null }) };
  await t.rejects(behind(withheld).client.margin.trigger(STOP), { reason: "unprovenTerms" });
  t.match(await behind({}).client.margin.trigger(STOP), { persists: true });
});
