/** CM6: the venue creates a second rollup, whose only owner leaves it in both ways, and retires it. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { validity } from "../api.ts";
import { tagOf } from "../crypto/accounts.ts";
import { ZERO_HEX } from "../wire/elements.ts";
import { viewOf } from "./chain_view.ts";

const VIEW_KEY = 7n;

export function* createAndRetire(context: ScriptContext): Script {
  const [operator, owner] = context.actors;
  yield* asVenue(context, announcementOf(validity, "create", { operator: operator.account, asset: SECOND_ASSET, shape: "small" }));
  const { rollup } = yield* waitFor((ledger) => viewOf(ledger)?.rollups.find((each) => each.operator === operator.account));
  yield send(operator, slotsOf(validity, "setUrl", { rollup, url: "https://example.org" }));
  const claims = [
    slotsOf(validity, "claim", { rollup, key: ZERO_HEX }),
    slotsOf(validity, "claimBalance", { rollup, balance: 0n, blinding: ZERO_HEX }),
  ];
  for (const claim of claims) {
    yield send(owner, slotsOf(validity, "open", { rollup, tag: tagOf(VIEW_KEY), keyNonce: 0n }));
    yield send(owner, slotsOf(validity, "deposit", { rollup, amount: 50n }), slotsOf(validity, "exit", { rollup }));
    yield send(owner, claim);
  }
  yield* asVenue(context, announcementOf(validity, "retire", { rollup }));
}
