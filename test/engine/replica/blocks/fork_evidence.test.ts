/** What a fork leaves behind, as docs/concepts/slashing.md says. Validators 2 and 3 of four are faulty. They run the honest code, and the
 *  test sends validator 0 their commit votes for a view that they then give up together with validator 1. */

import t from "tap";
import { createAttributionChecker } from "../../../../chaos/checks/attribution.ts";
import { createFinalClaims } from "../../../../chaos/checks/final_claims.ts";
import { createShownCertificates } from "../../../../chaos/checks/shown_certificates.ts";
import { isCertificateValid } from "../../../../consensus/certificate_check.ts";
import { arePayloadsConflicting } from "../../../../crypto/evidence.ts";
import type { BlockHeader } from "../../../../types/blocks/block.ts";
import { Signers } from "../../../../types/votes/validator_set.ts";
import { payloadOf } from "../../../support/chain.ts";
import { createCluster, TEST_CONFIG } from "../../../support/cluster.ts";

const FAULTY = [2, 3];

/** `messagesFor` gets validator 0's commit vote, and returns what the faulty ones send it, as pairs of sender and message. */
function fork(t, messagesFor) {
  const events = [];
  let target: BlockHeader | undefined;
  function observer(event) {
    events.push(event);
    if (event.type === "signedProposal" && event.proposal.header.transactionCount > 0) target ??= event.proposal.header;
    if (event.type !== "signedVote" || event.validator !== 0 || event.isResend) return;
    const { kind, view } = event.vote.ballot;
    if (kind !== "commit" || view !== target?.view) return;
    for (const [from, message] of messagesFor(event.vote, cluster)) cluster.simulated.transmit(from, 0, message);
  }
  const consensus = { ...TEST_CONFIG.consensus, proofDelayMs: 150 };
  const cluster = createCluster({ count: 4, seed: 14, delayMs: [4, 4], config: { consensus }, observer });
  // Only validator 0 gets the votes of that view, and it is cut off from all else.
  cluster.filter = ({ from, to, kind, message }) => {
    const view = (message.vote?.ballot ?? message.certificate?.ballot ?? message.proposal?.header)?.view;
    if (target === undefined || (kind === "proposal" && view === target.view)) return true;
    const isOfQuorum = view === target.view && (message.vote ?? message.certificate)?.ballot.kind !== "timeout";
    return isOfQuorum ? to === 0 : from !== 0 && to !== 0;
  };
  cluster.run({ forMs: 200 });
  for (const { index } of cluster.nodes) cluster.submit(index, payloadOf("one"));
  cluster.run({ forMs: 1_500 });

  const honest = cluster.nodes.slice(0, 2);
  const ordered = ({ effects }) => effects.flatMap(({ type, blocks }) => (type === "ordered" ? blocks : []));
  const hashes = honest.map((node) => ordered(node).find(({ height }) => height === target.height).blockHash);
  t.not(hashes[0], hashes[1], "the honest validators have different final blocks");
  const saved = events.flatMap(({ type, durable }) => (type === "saved" ? durable.evidence : []));
  return { cluster, events, target, honest, saved };
}

/** What the simulator's invariant says of the run. */
function attributionOf({ cluster, events }) {
  const checked = { ...cluster.fixture.checked, honest: new Set([0, 1]) };
  const shown = createShownCertificates(checked);
  const checker = createAttributionChecker(checked, { shown, claims: createFinalClaims(checked, shown) });
  return { violations: events.flatMap((event) => checker.observe(event) ?? []), named: checker.offences.map(({ validator }) => validator) };
}

t.test("SP14: commit votes with wrong signatures fork an unproven block, and nobody has signed evidence", async (t) => {
  const run = fork(t, (vote) => FAULTY.map((validator) => [validator, { type: "vote", vote: { ...vote, validator } }]));
  const { events, target, honest, saved } = run;
  const [deceived] = honest;
  t.match(deceived.replica.status, { executedHeight: target.height, provenHeight: target.height - 1 });
  t.equal(deceived.disk.store.finalHeight, target.height - 1, "the block is never stored as final");
  const penalties = deceived.effects.filter(({ type }) => type === "penalize");
  t.same(
    penalties.map(({ sender, reason }) => [sender.validator, reason]).sort(),
    FAULTY.map((validator) => [validator, "invalidSignature"]),
  );
  const votes = events.filter(({ type }) => type === "signedVote").map(({ vote }) => vote);
  const isOffence = (vote) =>
    votes.some(({ validator, ballot }) => validator === vote.validator && arePayloadsConflicting(ballot, vote.ballot));
  t.same([votes.filter(isOffence), saved], [[], []]);
  t.same(attributionOf(run), { violations: [], named: [] });
});

t.test("R3, R12: commit votes that are shown only in a CC fork a proven block; two certificates name their signers", async (t) => {
  const run = fork(t, ({ ballot, signature }, cluster) => {
    const signatures = [signature, ...FAULTY.map((index) => cluster.signVote(cluster.nodes[index], ballot).signature)];
    const certificate = { ballot, signers: Signers.of([0, ...FAULTY]), signature: cluster.fixture.bls.aggregate(signatures) };
    return [[2, { type: "certificate", certificate }]];
  });
  const { cluster, target, honest, saved } = run;
  const commit = honest[0].disk.store.finality(target.height).certificate;
  const [timeout] = honest[1].effects.flatMap(({ certificate }) => (certificate?.ballot.view === target.view ? certificate : []));
  t.ok(arePayloadsConflicting(commit.ballot, timeout.ballot));
  for (const certificate of [commit, timeout]) t.ok(isCertificateValid(certificate, cluster.fixture));
  t.same(attributionOf(run), { violations: [], named: FAULTY });
  t.same(saved, [], "no node has the single signatures that slashing needs");
});
