/** Long chains of empty blocks, as stores of running clusters may hold them: certified by every view and final by one CC, or not at all. Made
 *  by hand, since a cluster takes days for as many. */

import { genesisBlockHash, hashHeader } from "../../crypto/hashes.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import type { Block, BlockHeader } from "../../types/blocks/block.ts";
import { Epoch, ValidatorIndex, View, ZERO_HASH } from "../../types/ids.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { emptySafetyRecord } from "../../types/votes/safety_record.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import type { Cluster, ClusterNode } from "./cluster.ts";
import { headerOver } from "./consensus_fixture.ts";

export interface DeepChain {
  readonly headers: readonly BlockHeader[];
  /** Makes all of it final. */
  readonly proof: Certificate;
}

/** Gives `holders`, a quorum of a cluster in which nobody has started, a chain of `heights` blocks that they signed, and starts them with it. All
 *  others hold nothing and stay down. */
export function plantChain(
  cluster: Cluster,
  options: {
    readonly holders: readonly number[];
    readonly heights: number;
    readonly isFinal: boolean;
    /** So many of the first heights are final under a CC each; left out: all are under the last one. */
    readonly provenHeights?: number;
  },
): DeepChain {
  const made = makeChain(cluster, options);
  for (const holder of options.holders) {
    const node = cluster.nodes[holder] as ClusterNode;
    node.disk.begin(durableOf(made, { self: node.index, isFinal: options.isFinal }));
    node.disk.commit();
    cluster.restart(holder);
  }
  return { headers: made.blocks.map(({ header }) => header), proof: made.proof };
}

interface MadeChain {
  readonly blocks: readonly Block[];
  readonly quorums: readonly Certificate[];
  /** Of the first heights. */
  readonly proofs: readonly Certificate[];
  readonly proof: Certificate;
}

function makeChain(
  cluster: Cluster,
  { holders, heights, provenHeights = 0 }: Pick<Parameters<typeof plantChain>[1], "holders" | "heights" | "provenHeights">,
): MadeChain {
  const { bls, chainId } = cluster.fixture;
  const signers = holders.map(ValidatorIndex.of);
  const certificateOf = (kind: "vote" | "commit", header: BlockHeader): Certificate => {
    const { epoch, view, height } = header;
    const ballot: VotePayload = { kind, epoch, view, height, blockHash: hashHeader(header) };
    const votes = signers.map((signer) => cluster.signVote(cluster.nodes[signer] as ClusterNode, ballot).signature);
    return { ballot, signers: Signers.of(signers), signature: bls.aggregate(votes) as Uint8Array };
  };
  const { root: executedRoot } = cluster.fixture.createApplication();
  const blocks: Block[] = [];
  const quorums: Certificate[] = [];
  for (let view = 1; view <= heights; view++) {
    const header = headerOver(blocks.at(-1)?.header, view, {
      count: 4,
      change: {
        executedRoot,
        rules: LATEST_RULES,
        proposer: signers[view % signers.length] as ValidatorIndex,
        ...(view === 1 ? { parentHash: genesisBlockHash(chainId) } : {}),
      },
    });
    const unsigned = { header, parentCertificate: quorums.at(-1), timeoutCertificates: [], transactionHashes: [], lists: [] };
    const { signature } = cluster.signProposal(cluster.nodes[header.proposer] as ClusterNode, unsigned);
    blocks.push({ header, parentCertificate: quorums.at(-1), timeoutCertificates: [], transactions: [], lists: [], signature });
    quorums.push(certificateOf("vote", header));
  }
  const proofs = blocks.slice(0, provenHeights).map(({ header }) => certificateOf("commit", header));
  return { blocks, quorums, proofs, proof: certificateOf("commit", (blocks.at(-1) as Block).header) };
}

function durableOf(
  { blocks, quorums, proofs, proof }: MadeChain,
  { self, isFinal }: { readonly self: ValidatorIndex; readonly isFinal: boolean },
): Durable {
  const stored = blocks.map((block) => ({ blockHash: hashHeader(block.header), block }));
  const records = stored.map(({ blockHash, block: { header } }, index) => {
    const { height, view } = header;
    const proposedHash = header.proposer === self ? blockHash : ZERO_HASH;
    const signed = { proposedHash, votedHash: blockHash, votedHeight: height, committedHash: blockHash, committedHeight: height };
    return { ...emptySafetyRecord(Epoch.ZERO, view), ...signed, admittedBy: quorums[index - 1] };
  });
  const next = { ...emptySafetyRecord(Epoch.ZERO, View.of(blocks.length + 1)), admittedBy: quorums.at(-1) };
  const finality = stored.map(({ blockHash, block: { header } }, index) => {
    return { height: header.height, blockHash, view: header.view, certificate: proofs[index] ?? proof };
  });
  return { records: [...records, next], blocks: stored, finality: isFinal ? finality : [], operations: [], evidence: [] };
}
