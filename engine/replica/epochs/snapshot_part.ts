/** The extra part of a snapshot on a chain whose validator set can change: the epoch machine's state and the members. The application's
 *  state holds the digests of both, so a state root authenticates them. */

import { sha256 } from "../../../crypto/hashes.ts";
import type { CandidateTable, EpochDigests } from "../../../types/application.ts";
import { bytesEqual, concatBytes } from "../../../types/bytes.ts";
import type { Pieces } from "../../../types/pieces.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";
import type { StateSource } from "../../sealing/keygen/interface.ts";
import type { ReplicaSnapshot } from "../interface.ts";
import type { EpochMachine } from "./epoch_machine.ts";
import { epochStateCodec } from "./epoch_state.ts";

const LENGTH_BYTES = 4;

export function encodeEpochPart(machine: EpochMachine, members: Uint8Array): Uint8Array {
  const state = machine.encode();
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, state.length, true);
  return concatBytes([length, state, members]);
}

interface EpochPart {
  readonly state: Uint8Array;
  readonly members: Uint8Array;
}

function splitEpochPart(bytes: Uint8Array): EpochPart | undefined {
  if (bytes.length < LENGTH_BYTES) return undefined;
  const end = LENGTH_BYTES + new DataView(bytes.buffer, bytes.byteOffset).getUint32(0, true);
  return { state: bytes.slice(LENGTH_BYTES, end), members: bytes.slice(end) };
}

/** For state sync: the validator set in this part. Undefined if the part does not match the digests. */
export function setOfEpochPart(bytes: Uint8Array, digests: EpochDigests): ValidatorSet | undefined {
  const part = splitEpochPart(bytes);
  const isNamed =
    part !== undefined && bytesEqual(sha256(part.state), digests.state) && bytesEqual(sha256(part.members), digests.candidates);
  const decoded = isNamed ? epochStateCodec.decode(part.state) : undefined;
  return decoded?.ok === true ? decoded.value.set : undefined;
}

/** The ledger's half, after its own state was restored. False unless that state names both parts, or is from before members. */
export function restoreCandidates({ keygen: bytes }: { readonly keygen: Uint8Array }, members: CandidateTable): boolean {
  if (members.epochDigest === undefined) return true;
  const part = splitEpochPart(bytes);
  if (part === undefined || !bytesEqual(sha256(part.state), members.epochDigest)) return false;
  const decoded = epochStateCodec.decode(part.state);
  return decoded.ok && members.restore(part.members, decoded.value.set);
}

/** The engine's half, after `restoreCandidates` has checked the bytes. */
export function* restoreEpochMachine(
  { keygen: bytes, height }: Pick<ReplicaSnapshot, "keygen" | "height">,
  machine: EpochMachine,
  source: StateSource,
): Pieces<boolean> {
  const part = splitEpochPart(bytes);
  return part !== undefined && (yield* machine.restore(part.state, { height, source }));
}
