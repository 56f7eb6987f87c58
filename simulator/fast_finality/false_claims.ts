/** FF2, FF3, FF6, FF7: a Byzantine validator offers a block or a vote payload that must not count. */

import { bodyRootOf, hashHeader } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { Height, TimestampMs, ValidatorIndex, View } from "../../types/ids.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { Expectations, FastScenario } from "./scenario.ts";
import type { Stage } from "./stage.ts";

/** Timeouts are lost for this long, so that no TC ends the view before a block is fetched. */
const OPEN_MS = 1_000;
/** The offset of the nonce in an unencrypted transaction (types/transactions/transaction.ts). */
const NONCE_AT = 1 + 68 + 64;

export const FALSE_CLAIMS: readonly FastScenario[] = [
  {
    name: "fetched-forgery",
    about: "The leader sends only a fast vote. The block that the others fetch from it has a transaction with a forged signature.",
    byzantine: [3],
    beginsAt: ({ proposer }) => proposer === 3,
    play(stage, { header, parentCertificate }) {
      const transaction = lastTransactionOf(stage).map((byte, at) => (at === NONCE_AT ? byte ^ 64 : byte));
      return offerByFastVote(stage, { header, parentCertificate, transaction });
    },
  },
  {
    name: "fetched-without-justification",
    about: "The leader sends only a fast vote. The block that the others fetch from it extends an uncertified block, under a forged QC.",
    byzantine: [3],
    beginsAt: ({ proposer }) => proposer === 2,
    play(stage, proposal) {
      const { header: parent, parentCertificate: model } = proposal;
      assert(model !== undefined, "a script begins above the first block");
      const [parentHash, view, height] = [hashHeader(parent), View.next(parent.view), Height.next(parent.height)];
      const header = {
        ...parent,
        view,
        height,
        proposer: ValidatorIndex.of(3),
        parentHash,
        parentView: parent.view,
        timeMs: TimestampMs.plus(parent.timeMs, 1),
      };
      const parentCertificate = { ...model, ballot: { ...model.ballot, view: parent.view, height: parent.height, blockHash: parentHash } };
      let expect: (() => Expectations) | undefined;
      // The parent arrives after its view has ended in a TC.
      stage.drop((passing) => passing.view === parent.view && passing.from === 2);
      stage.onEvent((event) => {
        if (event.type !== "enteredView" || event.view !== view || expect !== undefined) return;
        stage.after(20, () => stage.send(2, [0, 1], { type: "proposal", proposal }));
        expect = offerByFastVote(stage, { header, parentCertificate, transaction: lastTransactionOf(stage) });
      });
      return () => ({ "the parent's view ends in a TC": stage.haveLeft(stage.honest, "TC", parent), ...expect?.() });
    },
  },
  {
    name: "votes-of-both-kinds",
    about: "Two of four sign a fast vote, and a Byzantine validator adds an ordinary vote for the same block.",
    byzantine: [3],
    beginsAt: ({ proposer }) => proposer === 0,
    play(stage, { header }) {
      stage.silenceByzantine();
      stage.drop(({ to, kind, view }) => to > 1 && kind === "proposal" && view === header.view);
      stage.after(0, () => stage.cast(3, "vote", header));
      return () => ({
        "two sign a fast vote": stage.isSignedBy([0, 1], "fastVote", header),
        "the view ends in a KC, and not in a QC": stage.haveLeft(stage.honest, "KC", header),
      });
    },
  },
  {
    name: "catch-up-below-fast",
    about: "One of seven claims a final block, and proves it to a validator that catches up with five fast votes, which are only a QC.",
    options: { validators: 7, phases: { faultsMs: 4_000 } },
    byzantine: [6],
    beginsAt: ({ proposer }) => proposer === 0,
    play(stage, { header }) {
      const { epoch, view, height } = header;
      const status = { epoch, view: View.next(view), finalHeight: height, finalHash: hashHeader(header), oldestHeight: Height.of(1) };
      stage.silenceByzantine();
      stage.drop((passing) => passing.view === view && passing.kind === "proposal" && [4, 5].includes(passing.to));
      stage.drop(({ kind }) => kind === "keep", 2 * OPEN_MS);
      stage.after(100, () => stage.send(6, [0], { type: "status", status }));
      stage.serve(6, ({ type }) =>
        type === "headers" ? { type, headers: [header], certificate: stage.certificates(6, "fastVote", header)[0] } : undefined,
      );
      return () => ({
        "four honest validators sign a fast vote": stage.isSignedBy([0, 1, 2, 3], "fastVote", header),
        "the Byzantine one holds a QC": stage.fastWeights(6, header).join() === "5",
        "its proof is refused": stage.events("penalized").some(({ validator, reason }) => validator === 0 && reason === "wrongResponse"),
        "the block becomes final through a descendant": (stage.finalityOf(0, header)?.ballot.view ?? 0) > view,
      });
    },
  },
];

interface Offer {
  readonly header: BlockHeader;
  readonly parentCertificate: Certificate | undefined;
  /** It replaces the header's body. */
  readonly transaction: Uint8Array;
}

/** The proposer sends no proposal, but a fast vote, and serves the block to those who ask. */
function offerByFastVote(stage: Stage, { header: given, parentCertificate, transaction }: Offer): () => Expectations {
  const parsed = stage.cluster.parse(transaction);
  assert(parsed.ok, "the transaction is well formed");
  const [transactions, transactionHashes] = [[transaction], [parsed.transaction.hash]];
  const header = { ...given, bodyRoot: bodyRootOf(transactionHashes), transactionCount: 1, bodyBytes: transaction.length };
  const unsigned = { header, parentCertificate, timeoutCertificates: [], lists: [] };
  stage.silenceByzantine();
  stage.drop(({ kind, view }) => kind === "timeout" && view === header.view, OPEN_MS);
  stage.after(0, () => {
    const block = { ...unsigned, transactions, signature: stage.sign({ ...unsigned, transactionHashes }).signature };
    stage.cast(header.proposer, "fastVote", header);
    stage.serve(header.proposer, ({ type }) => (type === "block" ? { type, block } : undefined));
    stage.serve(header.proposer, ({ type }) => (type === "transactions" ? { type, transactions } : undefined));
  });
  const hasFetched = (validator: number): boolean =>
    stage
      .events("delivered")
      .some(
        ({ to, message }) =>
          to === validator && message.type === "response" && message.response.type === "block" && message.response.block?.header === header,
      );
  return () => ({
    "all fetch the block": stage.honest.every(hasFetched),
    "nobody keeps it": stage.isSignedBy([], "keep", header),
    "its view ends in a TC": stage.haveLeft(stage.honest, "TC", header),
  });
}

function lastTransactionOf(stage: Stage): Uint8Array {
  const submitted = stage.events("submitted").at(-1);
  assert(submitted !== undefined, "a fast block has a transaction");
  return submitted.bytes;
}
