/** Keys, the two validator sets and genesis, created once and shared by all scenarios with the same validator count. Forgeries are still
 *  detected, because the core verifies the remembered signatures (signatures.ts). */

import type { ConsensusConfig, ConsensusHarness, ConsensusOptions, FinalHead, RecoveredConsensus } from "../../consensus/interface.ts";
import { bodyRootOf, genesisBlockHash, sha256, validatorSetContext } from "../../crypto/hashes.ts";
import { type BlockHeader, PLAIN_BLOCK } from "../../types/blocks/block.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import {
  type BlockHash,
  type ChainId,
  Epoch,
  Height,
  type StateRoot,
  TimestampMs,
  type TransactionHash,
  ValidatorIndex,
  type ValidatorSetHash,
  View,
} from "../../types/ids.ts";
import { FIRST_RULES } from "../../types/protocol_rules.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import { proposalSigningBytes, type SigningDomain, voteSigningBytes } from "../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { SignedVote, VotePayload } from "../../types/votes/vote.ts";
import { activeValidatorsOf } from "./scenario.ts";
import { blsPublicKeyOf, createRememberedSignatures, ed25519PublicKeyOf } from "./signatures.ts";

/** The clock stands still within a slot and jumps by this between slots: beyond every deadline and repetition. */
export const SLOT_MS = 1_000;
const CONFIG: ConsensusConfig = {
  deltaMsMin: 50,
  deltaMsMax: 100,
  heartbeatMs: 500,
  proposeDelayMs: 0,
  resendMs: 100,
  commonHeightsApart: 4_096,
};
export const GENESIS_TIME = TimestampMs.of(1_700_000_000_000);
const CHAIN_ID = toHex<ChainId>(sha256(asciiBytes("twins")));
/** The body of every block that has one. */
export const TRANSACTION_HASHES = [toHex<TransactionHash>(sha256(asciiBytes("transaction")))];
const EMPTY_BODY = { bodyRoot: bodyRootOf([]), transactionCount: 0, bodyBytes: 0 };
const FILLED_BODY = { bodyRoot: bodyRootOf(TRANSACTION_HASHES), transactionCount: 1, bodyBytes: 1 };

export interface TwinsFixture {
  readonly validators: number;
  /** The validator set hash that the closing block names. */
  readonly nextSetHash: ValidatorSetHash;
  /** A validator as the cores of this epoch identify it. */
  senderOf(validator: number, epoch: number): Sender;
  /** `closing`: the root of the second epoch; undefined in the first. */
  options(validator: number, harness: ConsensusHarness, closing?: FinalHead): ConsensusOptions;
  vote(validator: number, ballot: VotePayload): SignedVote;
  sign(header: BlockHeader, blockHash: BlockHash): Uint8Array;
  /** Starts a new scenario, which invalidates all earlier signatures. */
  forget(): void;
  /** A block by an instance: the claimed state root differs by instance, so the blocks of two copies differ too. */
  header(build: BlockParts): BlockHeader;
}

export interface BlockParts
  extends Pick<BlockHeader, "epoch" | "height" | "view" | "parentHash" | "parentView" | "timeMs" | "executedHeight" | "end"> {
  /** The validator's number, not its index in the epoch's set. */
  readonly proposer: number;
  readonly instance: number;
  readonly hasTransaction?: boolean;
}

export function createTwinsFixture(validators: number): TwinsFixture {
  const signatures = createRememberedSignatures();
  const epochs = [epochOf(validators, Epoch.ZERO), epochOf(validators, Epoch.next(Epoch.ZERO))] as const;
  const at = (epoch: number): FixedEpoch => epochs[epoch] as FixedEpoch;
  const roots = Array.from({ length: 2 * validators + 1 }, (_, instance) => toHex<StateRoot>(sha256(asciiBytes(`instance ${instance}`))));

  /** All instances sign the same few vote payloads. */
  const messages = new Map<string, Uint8Array>();

  function messageOf(ballot: VotePayload): Uint8Array {
    const key = `${ballot.kind} ${ballot.epoch} ${ballot.view} ${ballot.height} ${ballot.blockHash}`;
    const message = messages.get(key) ?? voteSigningBytes(at(ballot.epoch).domain, ballot);
    messages.set(key, message);
    return message;
  }

  function options(validator: number, harness: ConsensusHarness, closing?: FinalHead): ConsensusOptions {
    const { domain, set, validatorIndexOf } = at(closing === undefined ? 0 : 1);
    const { bls, verifyEd25519 } = signatures;
    const common = { domain, validators: set, self: validatorIndexOf[validator], bls, verifyEd25519, config: CONFIG, harness };
    if (closing === undefined) return { ...common, recovered: GENESIS_STATE };
    const start = { height: closing.height, view: closing.view, newcomers: [validatorIndexOf[validators] as ValidatorIndex] };
    return { ...common, recovered: { ...GENESIS_STATE, finalHead: closing }, start };
  }

  return {
    validators,
    nextSetHash: at(1).set.hash,
    senderOf: (validator, epoch) => at(epoch).senders[validator] as Sender,
    options,
    vote: (validator, ballot) => ({
      ballot,
      validator: at(ballot.epoch).validatorIndexOf[validator] as ValidatorIndex,
      signature: signatures.sign(validator, messageOf(ballot)),
    }),
    sign({ epoch, proposer, view }, blockHash) {
      const { seats, domain } = at(epoch);
      return signatures.sign(seats[proposer] as number, proposalSigningBytes(domain, view, blockHash));
    },
    forget() {
      signatures.forget();
      messages.clear();
    },
    header: ({ proposer, instance, hasTransaction, ...place }) => ({
      ...place,
      proposer: at(place.epoch).validatorIndexOf[proposer] as ValidatorIndex,
      ...(hasTransaction === true ? FILLED_BODY : EMPTY_BODY),
      executedRoot: roots[instance] as StateRoot,
      ...PLAIN_BLOCK,
    }),
  };
}

interface FixedEpoch {
  readonly seats: readonly number[];
  readonly set: ValidatorSetContext;
  readonly domain: SigningDomain;
  /** The index of each validator, including the newcomer; undefined if it is not active. */
  readonly validatorIndexOf: readonly (ValidatorIndex | undefined)[];
  readonly senders: readonly Sender[];
}

function epochOf(validators: number, epoch: Epoch): FixedEpoch {
  const seats = activeValidatorsOf(validators, epoch);
  const set = validatorSetContext({
    epoch,
    validators: seats.map((validator) => ({
      blsPublicKey: blsPublicKeyOf(validator),
      blsPossession: new Uint8Array(96),
      sealingPublicKey: new Uint8Array(32),
      ed25519PublicKey: toHex(ed25519PublicKeyOf(validator)),
      weight: 1,
    })),
  });
  const validatorIndexOf = Array.from({ length: validators + 1 }, (_, validator) =>
    seats.includes(validator) ? ValidatorIndex.of(seats.indexOf(validator)) : undefined,
  );
  const senders = validatorIndexOf.map((validatorIndex, validator): Sender => {
    const peer = `validator ${validator}` as PeerKey;
    return validatorIndex === undefined ? { type: "relay", peer } : { type: "validator", validator: validatorIndex, peer };
  });
  return { seats, set, domain: { chainId: CHAIN_ID, epoch, validatorSetHash: set.hash }, validatorIndexOf, senders };
}

const GENESIS_STATE: RecoveredConsensus = {
  records: [],
  finalHead: {
    blockHash: genesisBlockHash(CHAIN_ID),
    height: Height.ZERO,
    view: View.ZERO,
    timeMs: GENESIS_TIME,
    executedHeight: Height.ZERO,
    executedRoot: toHex<StateRoot>(sha256(asciiBytes("genesis"))),
    rules: FIRST_RULES,
  },
  finalCertificate: undefined,
  proposals: [],
  recentFinalHeaders: [],
};
