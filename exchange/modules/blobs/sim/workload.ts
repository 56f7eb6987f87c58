/** A sender of blobs on a simulated chain. Some blobs are badly encoded, some reach only a bare quorum, and some certificates are forged,
 *  late or repeated. On real nodes, `testnet --workload blobs` and the chaos scenarios of DA11 take its place. */

import { actorsFrom, type Clients, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, SimulatedNodes, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { namespaces } from "../../../../modules/namespaces/api.ts";
import { ValidatorIndex } from "../../../../types/ids.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { isQuorum, Signers, totalWeightOf, type ValidatorSet, weightOfSigners } from "../../../../types/votes/validator_set.ts";
import { blobs } from "../api.ts";
import { type ChunkTree, wholeTreeOf } from "../crypto/chunk_tree.ts";
import { encodeBlob } from "../crypto/coding.ts";
import { encodeRuns } from "../crypto/runs.ts";
import { type Blob, blobReaderOf } from "../node/chain.ts";
import { blobSigningBytes, encodeCertificate } from "../wire/announcement.ts";
import { chunksOf, type Range, rangesOf, VALIDATORS_MIN } from "../wire/layout.ts";
import { createHolders } from "./holders.ts";
import { createIdealCode } from "./ideal_code.ts";
import { type PutBlob, readWithoutFaulty } from "./readers.ts";

/** Short enough for blobs to lapse and expire within a run. */
export const PARAMETERS = { feePerKib: 2n, certifyMs: 2_000, keepMs: 2_500 };

const NAME = "blobs";
const [PAUSE_US_MAX, WRITE_US_MAX, READ_US_MAX] = [500_000, 50_000, 3_000_000];
const OPEN_MAX = 64;

export const senderOf = (keys: WorkloadKeys): Actor => actorsFrom(keys, "blob sender's key", 1)[0];

type Signatures = ReadonlyMap<ValidatorIndex, Uint8Array>;

export class BlobWorkload implements ModuleWorkload {
  readonly #context: WorkloadContext;
  readonly #nodes: SimulatedNodes;
  readonly #clients: Clients;
  readonly #stream: Stream;
  readonly #sender: Actor;
  readonly #code = createIdealCode();
  readonly #sets = new Map<number, ValidatorSet>();
  readonly #cluster: ReturnType<typeof createHolders>;
  #violation: string | undefined;
  #nowUs = 0;
  /** The latest time of a final block. */
  #chainMs = 0;

  constructor(context: WorkloadContext, nodes: SimulatedNodes) {
    this.#context = context;
    this.#nodes = nodes;
    // The gas of certificates takes congestion fees to their highest.
    this.#clients = clientsOf(context, blobs, { openMax: OPEN_MAX, congestionFactor: 1_024, firstClient: 9_500 });
    this.#stream = this.#clients.stream;
    this.#sender = senderOf(context);
    const [{ chainId }, setOf] = [context.workload, (epoch: number) => this.#sets.get(epoch)];
    this.#cluster = createHolders({ nodes, chainId, setOf, afterWrite: (act) => this.#later(WRITE_US_MAX, act) });
    this.#later(PAUSE_US_MAX, () => this.#put());
  }

  observe(event: TraceEvent): void {
    this.#cluster.observe(event);
    if (event.type === "finalized") this.#chainMs = Math.max(this.#chainMs, event.blocks.at(-1)?.header.timeMs ?? 0);
  }

  outstanding(): readonly string[] {
    return this.#violation === undefined ? [] : [`check of blobs (${this.#violation})`];
  }

  #later(usMax: number, act: () => void): void {
    this.#clients.after(this.#nowUs, usMax, (atUs) => {
      this.#nowUs = atUs;
      act();
    });
  }

  #send(slots: readonly Operation[], onDone?: (code: number | undefined) => void): void {
    this.#clients.send(this.#sender, slots, this.#nowUs, ({ codes, atUs }) => {
      this.#nowUs = Math.max(this.#nowUs, atUs);
      onDone?.(codes[0]);
    });
  }

  /** The ledger that is furthest ahead. */
  #newestLedger() {
    return this.#cluster.holders.flatMap(({ running }) => running?.ledger ?? []).sort((left, right) => right.height - left.height)[0];
  }

  #put(): void {
    const stream = this.#stream;
    this.#later(PAUSE_US_MAX, () => this.#put());
    const set = this.#newestLedger()?.query("candidates").validators ?? this.#nodes.genesis;
    if (!this.#clients.hasRoom || set.validators.length < VALIDATORS_MIN) return;
    this.#sets.set(set.epoch, set);
    const data = stream.bytes(stream.pick([1, 100, 4_000]));
    const [good, isBad] = [encodeBlob(this.#code, data, chunksOf(set.validators)), stream.chance(0.25)];
    const tree = isBad ? wholeTreeOf({ size: data.length, pieces: good.count }, good.data.with(-1, 1)) : good;
    this.#send(slotsOf(blobs, "announce", { name: NAME, root: tree.root, size: data.length, epoch: set.epoch }), (code) => {
      if (code === blobs.errors.namespaceNotFound.code)
        this.#send(slotsOf(namespaces, "open", { name: NAME, writer: this.#sender.account }));
      if (code !== 0) return;
      this.#later(WRITE_US_MAX, () => {
        const blob = this.#findBlob(tree.root);
        if (blob !== undefined) this.#disperse({ blob, set, data: isBad ? undefined : data }, tree);
      });
    });
  }

  #findBlob(root: string): Blob | undefined {
    const ledger = this.#newestLedger();
    if (ledger === undefined) return undefined;
    const { announced, blobOf } = blobReaderOf(ledger);
    for (let blob = blobOf(announced()); blob !== undefined; blob = blobOf(blob.number - 1)) if (blob.root === root) return blob;
    return undefined;
  }

  #disperse(put: PutBlob, tree: ChunkTree): void {
    const { blob, set } = put;
    const [ranges, signatures, asked] = [rangesOf(set.validators), new Map<ValidatorIndex, Uint8Array>(), [] as ValidatorIndex[]];
    const hasQuorum = (indices: Iterable<ValidatorIndex>): boolean =>
      isQuorum(weightOfSigners(set, Signers.of(indices)), totalWeightOf(set));
    const isBare = this.#stream.chance(0.5);
    for (const index of this.#stream.shuffled(ranges.map((_, at) => ValidatorIndex.of(at)))) {
      const own = this.#cluster.holders.find(({ key }) => key === set.validators[index]?.ed25519PublicKey);
      if (own?.running === undefined || (isBare && hasQuorum(asked))) continue;
      asked.push(index);
      own.running.holder.accept(blob.number, encodeRuns([tree.slice(ranges[index] as Range)]), (response) => {
        if (typeof response === "string" || hasQuorum(signatures.keys())) return;
        if (!own.synced.has(blob.number))
          this.#violation ??= `DA2: validator ${index} has signed blob ${blob.number} before its run was synced`;
        signatures.set(index, response);
        if (hasQuorum(signatures.keys())) this.#certify(put, signatures);
      });
    }
  }

  #certify(put: PutBlob, signatures: Signatures): void {
    const [{ blob, set }, stream] = [put, this.#stream];
    const message = blobSigningBytes(this.#context.workload.chainId, blob);
    const slotsFor = (given: Signatures, named = set) => {
      const signature = this.#nodes.bls.aggregate([...given.values()]) ?? new Uint8Array(96);
      return slotsOf(blobs, "certify", {
        certificate: encodeCertificate({ message, signers: Signers.of(given.keys()), signature, set: named }),
      });
    };
    const fewer = new Map([...signatures].slice(0, -1));
    const reweighted = {
      ...set,
      validators: set.validators.map((each, at) => ({ ...each, weight: fewer.has(ValidatorIndex.of(at)) ? 1_000 : 1 })),
    };
    const repeated = new Map([...signatures.keys()].map((index) => [index, fewer.values().next().value ?? new Uint8Array(96)]));
    const forge = stream.pick([() => slotsFor(fewer), () => slotsFor(fewer, reweighted), () => slotsFor(repeated)]);
    if (stream.chance(0.5)) {
      this.#send(forge(), (code) => {
        if (code === 0) this.#violation ??= `DA3: a forged certificate of blob ${blob.number} was accepted`;
      });
    }
    const onFinal = (code: number | undefined): void => {
      if (code !== 0) return;
      this.#read(put);
      this.#later(READ_US_MAX, () => this.#read(put));
    };
    for (let count = stream.pick([1, 1, 2]); count > 0; count--)
      this.#later(stream.pick([1, 1, 1, 2_000 * PARAMETERS.certifyMs]), () => this.#send(slotsFor(signatures), onFinal));
  }

  #read(put: PutBlob): void {
    if (this.#chainMs >= put.blob.keptUntilMs) return;
    this.#violation ??= readWithoutFaulty(put, { holders: this.#cluster.holders, code: this.#code, stream: this.#stream });
  }
}
