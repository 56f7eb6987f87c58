/** R12, E12: a bounded number of proofs against each validator of an epoch. */

import t from "tap";
import { EvidenceSet } from "../../storage/logs/evidence_log.ts";
import { Epoch, Height, ValidatorIndex, View } from "../../types/ids.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { SignedVote } from "../../types/votes/vote.ts";

function evidenceIn(epoch: number, view: number): Evidence {
  const voteFor = (byte: string): SignedVote => ({
    ballot: { kind: "vote", epoch: Epoch.of(epoch), view: View.of(view), height: Height.of(1), blockHash: byte.repeat(32) as never },
    validator: ValidatorIndex.of(2),
    signature: new Uint8Array(96),
  });
  return { type: "doubleVote", first: voteFor("aa"), second: voteFor("bb") };
}

t.test("R12, E12, EvidenceSet: evidence against a validator index does not count against that index in the next epoch", async (t) => {
  const kept = new EvidenceSet(1);
  t.same(
    [evidenceIn(0, 1), evidenceIn(0, 2), evidenceIn(1, 2)].map((evidence) => kept.add(evidence)),
    [true, false, true],
  );
});
