/** What a Byzantine validator hides from its own machine. */

import t from "tap";
import { createActLedger } from "../../../chaos/byzantine/act_ledger.ts";
import type { ByzantineContext } from "../../../chaos/byzantine/strategy.ts";
import type { WireMessage } from "../../../chaos/trace/events.ts";
import { Epoch, ValidatorIndex, View, ZERO_HASH } from "../../../types/ids.ts";
import { Signers } from "../../../types/votes/validator_set.ts";
import type { Certificate } from "../../../types/votes/vote.ts";

const SELF = ValidatorIndex.of(2);
const context = { self: SELF } as unknown as ByzantineContext;

t.test("concealed: a lost view's certificate with a signature that the machine never made, also in a response", async (t) => {
  const ballot = {
    kind: "timeout",
    epoch: Epoch.of(0),
    view: View.of(5),
    height: 0,
    blockHash: ZERO_HASH,
  } as unknown as Certificate["ballot"];
  const certificate = { ballot, signers: Signers.of([SELF]), signature: new Uint8Array(0) } as unknown as Certificate;
  const answer: WireMessage = { type: "response", requestId: 0, response: { type: "timeoutCertificates", certificates: [certificate] } };
  const acts = createActLedger();
  t.same(acts.concealed(answer, context), [answer], "nothing was signed behind its back");
  acts.noteOwn(ballot);
  t.same(acts.concealed(answer, context), []);
  t.same(acts.concealed({ type: "certificate", certificate }, context), []);
  acts.noteMachine(ballot);
  t.same(acts.concealed(answer, context), [answer], "the machine knows of it");
});
