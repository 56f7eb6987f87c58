/** CM2 The validators of a chain without consensus. They run the shipped DKG and epoch machine, send what those and the modules ask of them,
 *  and all sign every header at once. */

import type { TraceEvent } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { bodyRootOf, genesisBlockHash, hashHeader } from "../../crypto/hashes.ts";
import { applyToEpochs } from "../../engine/replica/blocks/apply_block.ts";
import type { EpochMachine } from "../../engine/replica/epochs/epoch_machine.ts";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import type { Keygen, LiveSealingKey } from "../../engine/sealing/keygen/interface.ts";
import type { Ledger } from "../../ledger/ledger.ts";
import { type BlockHeader, PLAIN_BLOCK } from "../../types/blocks/block_header.ts";
import { type BlockHash, Height, type StoreId, TimestampMs, ValidatorIndex, View, ZERO_HASH } from "../../types/ids.ts";
import { readinessProofSigningBytes, type SignedReadinessProof, signedReadinessProofCodec } from "../../types/members/member_request.ts";
import type { SignedKeygenMessage } from "../../types/sealing/keygen.ts";
import { domainOf } from "../../types/votes/signing.ts";
import { Signers, type ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import { signVote } from "../cluster/signing.ts";

interface Node {
  readonly key: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly keygen: Keygen | undefined;
  readonly epochs: EpochMachine | undefined;
}

type Executed = Pick<OperationEntry, "stateRoot" | "receipts" | "bundleReceipts">;

const NO_BYTES = new Uint8Array(0);

export class IdealValidators {
  readonly #fixture: Fixture;
  readonly #ledger: Ledger;
  readonly #nodes: readonly Node[];
  #parentHash: BlockHash;
  #reportedKey: LiveSealingKey | undefined;
  /** What `dueTransactions` has given for the next block. */
  #messages: readonly SignedKeygenMessage[] = [];
  #proofs: readonly SignedReadinessProof[] = [];

  constructor(fixture: Fixture, ledger: Ledger) {
    this.#fixture = fixture;
    this.#ledger = ledger;
    this.#parentHash = genesisBlockHash(fixture.chainId);
    this.#nodes = fixture.ed25519SecretKeys.map((secretKey, node) => {
      const key = fixture.storeKeys[node] as string;
      const keygen = fixture.sealing && fixture.createKeygen(ValidatorIndex.of(node));
      const parts = { store: key.slice(0, 32) as StoreId, application: ledger, custody: keygen?.custody };
      return {
        key,
        sign: (message) => fixture.ed25519.sign(secretKey, message),
        keygen,
        epochs: fixture.createEpochs(node, parts)?.machine,
      };
    });
  }

  /** Messages of the DKG, readiness proofs (E2) and free transactions (MK42). The next block must hold them all. */
  dueTransactions(): readonly Uint8Array[] {
    const due = this.#nodes.flatMap(({ keygen }) => keygen?.due() ?? []);
    this.#messages = due.map(({ message }) => message);
    this.#proofs = this.#nodes.flatMap((node) => this.#readinessProofOf(node) ?? []);
    return [
      ...due.map(({ bytes }) => bytes),
      ...this.#proofs.map((proof) => signedReadinessProofCodec.encode(proof)),
      ...this.#nodes.flatMap((node) => this.#freeTransactionsOf(node)),
    ];
  }

  /** The header commits to no body, since nobody checks one. */
  propose(nowUs: number): BlockHeader {
    const { genesis } = this.#fixture;
    const { height: executedHeight, root: executedRoot } = this.#ledger;
    const [height, { set }] = [Height.next(executedHeight), this.#validators];
    const nextSetHash = this.#nodes[0]?.epochs?.nextSetHashAt(executedHeight);
    return {
      ...PLAIN_BLOCK,
      rules: genesis.parameters.rules,
      epoch: set.epoch,
      height,
      view: View.of(height),
      proposer: ValidatorIndex.of(height % set.validators.length),
      parentHash: this.#parentHash,
      parentView: View.of(executedHeight),
      timeMs: TimestampMs.of(genesis.timeMs + Math.floor(nowUs / 1_000)),
      bodyRoot: bodyRootOf([]),
      transactionCount: 0,
      bodyBytes: 0,
      executedHeight,
      executedRoot,
      end: nextSetHash && { nextSetHash, closingHash: ZERO_HASH as BlockHash },
    };
  }

  /** Call it before the ledger executes the block. The returned function gives the block's trace events afterwards. */
  finalize(header: BlockHeader, atUs: number): (executed: Executed) => readonly TraceEvent[] {
    const { height, view } = header;
    const [blockHash, certificate] = [hashHeader(header), this.#certify(header)];
    this.#parentHash = blockHash;
    for (const { keygen, epochs } of this.#nodes) {
      keygen?.apply({ ...header, messages: this.#messages });
      applyToEpochs({ epochs, application: this.#ledger }, header, this.#proofs);
    }
    return (executed) => {
      const block = { header, transactions: [], lists: [], signature: NO_BYTES, parentCertificate: undefined, timeoutCertificates: [] };
      const durable = {
        records: [],
        blocks: [{ blockHash, block }],
        finality: [{ height, blockHash, view, certificate }],
        operations: [{ height, blockHash, ...executed, openings: [] }],
        evidence: [],
        boundaries: header.end === undefined ? [] : [{ closing: header, nextSet: this.#validators.set, certificate, tail: undefined }],
      };
      const blocks = [{ blockHash, header, certificate, ...executed }];
      return [
        ...this.#keyFacts(atUs),
        { type: "saved", atUs, validator: 0, durable },
        ...this.#nodes.map((_, validator): TraceEvent => ({ type: "finalized", atUs, validator, blocks })),
      ];
    };
  }

  get #validators(): ValidatorSetContext {
    return this.#nodes[0]?.epochs?.validators ?? this.#fixture.validators;
  }

  #keyFacts(atUs: number): readonly TraceEvent[] {
    const live = this.#nodes[0]?.keygen?.live;
    if (live === undefined || live === this.#reportedKey) return [];
    this.#reportedKey = live;
    return [{ type: "keyLive", atUs, validator: 0, ...live, secretShare: undefined, isSharePublic: false }];
  }

  #certify(header: BlockHeader): Certificate {
    const [fixture, validators] = [this.#fixture, this.#validators];
    const ballot = {
      kind: "commit",
      epoch: header.epoch,
      view: header.view,
      height: header.height,
      blockHash: hashHeader(header),
    } as const;
    const domain = domainOf(fixture.chainId, validators);
    const votes = validators.set.validators.map(({ ed25519PublicKey }, index) =>
      signVote(fixture, fixture.storeKeys.indexOf(ed25519PublicKey), ballot, { domain, self: ValidatorIndex.of(index) }),
    );
    const signature = fixture.bls.aggregate(votes.map((vote) => vote.signature)) as Uint8Array;
    return { ballot, signers: Signers.of(votes.map(({ validator }) => validator)), signature };
  }

  #readinessProofOf({ key, sign, epochs }: Node): SignedReadinessProof | undefined {
    const cutMs = epochs?.state.selection?.timeMs;
    if (epochs?.next === undefined || cutMs === undefined) return undefined;
    const answer = { chainId: this.#fixture.chainId, epoch: epochs.next.set.epoch, nextSetHash: epochs.next.hash, cutMs, key };
    const proof = { answer, signature: sign(readinessProofSigningBytes(answer)) };
    return epochs.isAwaited(proof) ? proof : undefined;
  }

  #freeTransactionsOf({ key, sign, keygen }: Node): readonly Uint8Array[] {
    const secretShare = keygen?.secretShare;
    if (secretShare === undefined) return [];
    const shareOf = (points: readonly Uint8Array[]) => this.#fixture.suite.sharePoints({ secretShare, points });
    return this.#ledger.query("dueTransactions", { validator: key, shareOf }).flatMap(({ make }) => make(sign) ?? []);
  }
}
