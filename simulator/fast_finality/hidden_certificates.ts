/** FF3, FF4, SL3: only Byzantine validators hold the FC of a block with a sealed lane. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { type Expectations, type FastScenario, keptThenFinal } from "./scenario.ts";
import type { Stage } from "./stage.ts";

const hasLane = ({ proposer, sealedCount }: BlockHeader): boolean => proposer === 0 && sealedCount > 0;

/** All but validator 1 vote, which is exactly F. The Byzantine ones then time out, to have the view skipped after they saw its FC. */
function hiddenCertificate(name: string, validators: number, byzantine: readonly number[]): FastScenario {
  return {
    name,
    about: `Of ${validators} validators only Byzantine ones hold the FC of a sealed lane, and all others reach their deadline.`,
    options: { validators, sealing: {} },
    byzantine,
    beginsAt: hasLane,
    play(stage, { header }) {
      const { honest } = stage;
      stage.drop(({ from, to }) => byzantine.includes(from) && honest.includes(to));
      stage.drop(({ to, kind, view }) => to === 1 && kind === "proposal" && view === header.view);
      stage.after(50, () => {
        for (const validator of byzantine) stage.cast(validator, "timeout", header);
      });
      return () => ({
        "the Byzantine validators hold an FC": byzantine.every((each) => stage.fastWeights(each, header).includes(validators - 1)),
        "no honest one holds even a QC": honest.every((each) => stage.fastWeights(each, header).length === 0),
        "only validator 1 times out": stage.isSignedBy([1], "timeout", header),
        ...keptThenFinal(stage, honest, header),
        ...sharesFollowFinality(stage, header),
      });
    },
  };
}

const LATE_CERTIFICATE: FastScenario = {
  name: "late-certificate",
  about: "Five of seven hold a QC of a sealed lane and lose their commit votes, until a Byzantine validator shows the FC to one of them.",
  options: { validators: 7, sealing: {} },
  byzantine: [5, 6],
  beginsAt: hasLane,
  play(stage, { header }) {
    const { honest } = stage;
    stage.silenceByzantine();
    stage.drop(({ kind }) => kind === "commit", 600);
    stage.after(300, () => {
      for (const certificate of stage.certificates(6, "fastVote", header)) stage.send(6, [0], { type: "certificate", certificate });
    });
    return () => ({
      "each honest validator holds a QC, and then the FC": honest.every((each) => stage.fastWeights(each, header).join() === "5,6"),
      "they sign commit votes at the QC": stage.isSignedBy(honest, "commit", header),
      "the FC makes the block final": honest.every((each) => stage.finalityOf(each, header)?.ballot.kind === "fastVote"),
      ...sharesFollowFinality(stage, header),
    });
  },
};

export const HIDDEN_CERTIFICATES: readonly FastScenario[] = [
  hiddenCertificate("hidden-certificate", 4, [3]),
  hiddenCertificate("hidden-certificate-of-seven", 7, [5, 6]),
  LATE_CERTIFICATE,
];

function sharesFollowFinality(stage: Stage, header: BlockHeader): Expectations {
  const hash = hashHeader(header);
  const ordered = stage.events("ordered").filter(({ blocks }) => blocks.some(({ blockHash }) => blockHash === hash));
  const sent = stage
    .events("sent")
    .filter(({ from, message }) => stage.honest.includes(from) && message.type === "shares" && message.blockHash === hash);
  return {
    "honest shares leave, but only when the block is final for their sender":
      sent.length > 0 && sent.every(({ from, atUs }) => ordered.some((event) => event.validator === from && event.atUs <= atUs)),
  };
}
