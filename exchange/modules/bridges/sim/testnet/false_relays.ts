/** BR64: the false relays of a chaos scenario. They are made from what the peer's nodes show, and the forged ones with its validators'
 *  key files. */

import { join } from "node:path";
import { hashHeader, validatorSetContext } from "../../../../../crypto/hashes.ts";
import { rootOf, stateRootOf, tableRootOf } from "../../../../../crypto/table_proof.ts";
import { readKeyFile } from "../../../../../node/config/key_store.ts";
import { loadBlsBackend } from "../../../../../node/machine/bls_backend.ts";
import type { NetworkFiles } from "../../../../../testnet/network/network_files.ts";
import { TESTNET_PASSPHRASE } from "../../../../../testnet/network/parameters.ts";
import { assert } from "../../../../../types/assert.ts";
import { blockHeaderCodec } from "../../../../../types/blocks/block.ts";
import { bytesEqual, concatBytes, toHex } from "../../../../../types/bytes.ts";
import { type StateRoot, ValidatorIndex } from "../../../../../types/ids.ts";
import { tableLayoutOf } from "../../../../../types/modules/table_layout.ts";
import { MODULE_LEAVES, type TableRecord, tableProofCodec } from "../../../../../types/modules/table_proof.ts";
import { domainOf, voteSigningBytes } from "../../../../../types/votes/signing.ts";
import { Signers } from "../../../../../types/votes/validator_set.ts";
import { certificateCodec } from "../../../../../types/votes/vote.ts";
import { type BridgeRecord, bridges } from "../../api.ts";
import { failureOf, readRecord, validatorsAt } from "../../client/end.ts";
import { nextHeadOf } from "../../crypto/packets.ts";
import type { Evidence, Finality, RelayProofs } from "../../wire/evidence.ts";
import { decodePacket, encodePacket, type Packet } from "../../wire/packet.ts";
import { relayRoute } from "../../wire/routes.ts";
import { type Link, otherOf } from "./link.ts";

export interface TrueRelay extends Evidence {
  readonly finalities: readonly [Finality];
  readonly proofs: RelayProofs;
  /** The end that it is for. */
  readonly target: BridgeRecord;
}

const RECORD_BYTES = 128;

/** What an honest relayer would send to this side. Undefined while that end lags the other's validator set. */
export async function fetchRelay({ bridge, ends }: Link, side: 0 | 1, signal: AbortSignal): Promise<TrueRelay | undefined> {
  const [target, { client }] = [await readRecord(ends[side], signal), ends[otherOf(side)]];
  const shown = await client.read(
    async (_, call) => {
      const answer = await call(relayRoute, { bridge, received: target.received, settled: target.settled }, { signal });
      return answer.ok ? answer : failureOf(answer.failure);
    },
    { signal },
  );
  const [header, certificate] = [blockHeaderCodec.decode(shown.header), certificateCodec.decode(shown.certificate)];
  const trust = await validatorsAt(client, target.epoch, signal);
  if (!header.ok || !certificate.ok || trust === undefined || header.value.epoch !== target.epoch) return undefined;
  const finality = { set: trust.validators.set, headers: [header.value], certificate: certificate.value };
  return { chainId: trust.chainId, finalities: [finality], proofs: shown, target };
}

/** `what` is false about the relay. */
export type Lie = readonly [what: string, evidence: Evidence];

export function liesOf(relay: TrueRelay): readonly Lie[] {
  const {
    proofs,
    finalities: [finality],
  } = relay;
  const packets = proofs.packets
    .flatMap((bytes) => decodePacket(bytes) ?? [])
    .map((each) => encodePacket({ ...each, amount: each.amount + 1n }));
  const results = proofs.results.map((code) => (code === 0 ? 3 : 0));
  const certificate = { ...finality.certificate, signers: Signers.of([ValidatorIndex.of(0)]) };
  return [
    ...(packets.length > 0 ? [["raised amounts", { ...relay, proofs: { ...proofs, packets } }] as const] : []),
    ...(results.length > 0 ? [["reversed results", { ...relay, proofs: { ...proofs, results } }] as const] : []),
    ...(finality.set.validators.length > 1 ? [["one signer", { ...relay, finalities: [{ ...finality, certificate }] }] as const] : []),
  ];
}

/** A second header for the relay's height, signed by all of the set, under whose state root the peer has sent `forged`. */
export async function forgeRelay(
  relay: TrueRelay,
  { forged, files }: { readonly forged: readonly Packet[]; readonly files: NetworkFiles },
) {
  const {
    chainId,
    target,
    finalities: [
      {
        set,
        headers: [original],
        certificate,
      },
    ],
  } = relay;
  assert(original !== undefined, "a relay has a header");
  const packets = forged.map(encodePacket);
  const sentHead = packets.reduce(nextHeadOf, target.receivedHead);
  const { record, root } = forgeRecord(relay.proofs.record, { sent: target.received + packets.length, sentHead });
  const header = { ...original, executedRoot: root };
  const ballot = { ...certificate.ballot, blockHash: hashHeader(header) };
  const { suite: bls } = await loadBlsBackend();
  const keys = await Promise.all(
    files.validators.map(({ index }) => readKeyFile(join(files.directory, `v${index}`, "keys.json"), TESTNET_PASSPHRASE)),
  );
  const message = voteSigningBytes(domainOf(chainId, validatorSetContext(set)), ballot);
  const own = keys.filter(({ blsSecretKey }) =>
    set.validators.some(({ blsPublicKey }) => bytesEqual(blsPublicKey, bls.publicKeyOf(blsSecretKey))),
  );
  const signature = bls.aggregate(own.map(({ blsSecretKey }) => bls.sign(blsSecretKey, message))) as Uint8Array;
  const signers = Signers.of(set.validators.map((_, index) => ValidatorIndex.of(index)));
  const proofs = { ...relay.proofs, record, first: target.received, previous: target.receivedHead, packets, next: new Uint8Array(0) };
  return { chainId, finalities: [{ set, headers: [header], certificate: { ballot, signers, signature } }], proofs } satisfies Evidence;
}

/** The proof of a bridge record with other values, and the state root that it leads to. */
function forgeRecord(bytes: Uint8Array, change: Partial<BridgeRecord>): { readonly record: Uint8Array; readonly root: StateRoot } {
  const decoded = tableProofCodec.decode(bytes);
  assert(decoded.ok, "the testnet's nodes are honest");
  const { value: proof } = decoded;
  const table = bridges.tables.bridges;
  const [entry, at] = [concatBytes(proof.records.map(({ record }) => record)), 4 * tableLayoutOf(table).value];
  table.value.encode({ ...(table.value.decode(entry, at) as BridgeRecord), ...change }, entry, at);
  const records = proof.records.map(({ slot, siblings }, index) => {
    return { slot, siblings: [...siblings], record: entry.subarray(RECORD_BYTES * index, RECORD_BYTES * (index + 1)) };
  });
  // The records of one entry are among each other's siblings.
  let nodes = new Map(records.map(({ slot, record }) => [slot, rootOf([0, 32, 64, 96].map((from) => record.subarray(from, from + 32)))]));
  for (let level = 0; level < tableLayoutOf(table).treeDepth; level++) {
    const parents = records.map(({ slot, siblings }) => {
      const index = slot >>> level;
      siblings[level] = nodes.get(index ^ 1) ?? (siblings[level] as Uint8Array);
      const pair = [nodes.get(index), siblings[level]] as Uint8Array[];
      return [index >>> 1, rootOf(index % 2 === 0 ? pair : pair.reverse())] as const;
    });
    nodes = new Map(parents);
  }
  const moduleLeaves = proof.moduleLeaves.with(MODULE_LEAVES.tables + table.number, tableRootOf(records[0] as TableRecord, proof.count));
  const forged = { ...proof, records, moduleLeaves };
  return { record: tableProofCodec.encode(forged), root: toHex<StateRoot>(stateRootOf(forged, bridges.id)) };
}
