/** What may keep a party from acting. Each takes margin's fixture, or one that extends it, with the modules of `besideOf`. */

import { equal, ok } from "node:assert/strict";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { atVersion } from "../../../types/modules/versions.ts";
import { custody } from "../../modules/custody/api.ts";
import { addressNamed, SETTINGS } from "../../modules/custody/sim/fixture.ts";
import { stateOf } from "../../modules/custody/sim/reads.ts";
import { state as custodyState } from "../../modules/custody/state/index.ts";
import { deficitOf } from "../../modules/custody/wire/books.ts";
import { encodeEntries } from "../../modules/custody/wire/log.ts";
import { parametersOf } from "../../modules/custody/wire/parameters.ts";
import { guards } from "../../modules/guards/api.ts";
import { state as guardsState } from "../../modules/guards/state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../modules/guards/wire/limits.ts";
import { activeOf, BTC, ETH, idOf, TRADERS } from "../../modules/margin/sim/fixture.ts";

const CUSTODY = { ...SETTINGS, asset: 9, witnesses: [{ account: idOf("erin"), address: addressNamed("erin") }] };
/** Longer than every period, and shorter than a bridge's trust in its peer. */
const HALT_MS = 3 * 86_400_000;
const WAIT_SECONDS = 12;

export const besideOf = (custodyVersion) => [
  { state: guardsState, parameters: DEFAULT_GUARD_PARAMETERS },
  { state: { ...custodyState, api: atVersion(custody, custodyVersion) }, parameters: parametersOf(CUSTODY) },
];

export function pass(chain, seconds, prices = {}) {
  for (let second = 0; second < seconds; second++) chain.second(prices);
}

/** The price is 1 % lower afterwards. */
export function halt(chain) {
  chain.run([], HALT_MS);
  chain.second({ [BTC]: Math.round(0.99 * chain.prices[BTC]) });
}

function withoutLivePrice(price) {
  return (chain) => {
    pass(chain, WAIT_SECONDS, { [BTC]: price, [ETH]: price });
    equal(chain.contract(BTC).status, "stale");
  };
}

function pauseAll(chain) {
  for (const name of [...TRADERS, "guardian", "venue"]) {
    chain.send(name, { type: "subaccountOpen", subaccount: 0 });
    chain.must([name, slotsOf(guards, "pause", { owner: idOf(name), subaccount: 0, reason: "" })]);
  }
}

/** A forged payment leaves a deficit of 5 USD, and a plan begins the repair. */
function repair(chain) {
  const entries = encodeEntries([{ kind: "payment", subject: idOf("forged"), amount: 5_000_000n, address: addressNamed("thief") }]);
  chain.must(["erin", slotsOf(custody, "report", { ...stateOf(chain.ledger), entries })]);
  const { count, logHash } = stateOf(chain.ledger);
  chain.upgrade(plannedModuleOf(activeOf(chain.ledger, custody).api, parametersOf({ ...CUSTODY, repair: { number: 1, count, logHash } })));
  ok(stateOf(chain.ledger).isUnderRepair && deficitOf(stateOf(chain.ledger)) > 0n);
}

/** Under these the chain makes blocks, so every party must be able to act. */
export const OBSTACLES = [
  { name: "a far jump that waits", begin: withoutLivePrice(2_000) },
  { name: "an outage of the feed", begin: withoutLivePrice(0) },
  { name: "a pause by guards", begin: pauseAll },
  { name: "a repair of custody's version 2", begin: repair, custodyVersion: 2 },
  { name: "a repair of custody's latest version", begin: repair },
];
