/** The encoding of the epoch machine's state, which is hashed into the state root and carried by snapshots. Version 1 is the state under
 *  epoch rules 1. Version 2 wraps it and adds the fields of epoch rules 2 (E41). */

import { assert } from "../../../types/assert.ts";
import { fromHex, toHex } from "../../../types/bytes.ts";
import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../../../types/codec.ts";
import { type AccountId, Height, TimestampMs, ValidatorIndex } from "../../../types/ids.ts";
import { KEYGEN_STATE_BYTES_MAX, VALIDATORS_MAX } from "../../../types/limits.ts";
import { MEMBERS_MAX } from "../../../types/members/members.ts";
import { type ValidatorSet, validatorSetCodec } from "../../../types/votes/validator_set.ts";
import type { EpochRules2 } from "./epoch_rules.ts";

const CUSTODY_BYTES_MAX = KEYGEN_STATE_BYTES_MAX / 2;

const setType = ssz.byteList(validatorSetCodec.bytesMax);

const stateType = ssz.container(
  {
    set: setType,
    startHeight: ssz.uint64,
    startView: ssz.uint64,
    startMs: ssz.uint64,
    retryMs: ssz.uint64,
    custody: ssz.byteList(CUSTODY_BYTES_MAX),
    newcomers: ssz.numbers(ssz.uint16, VALIDATORS_MAX),
    selections: ssz.list(
      ssz.container(
        {
          timeMs: ssz.uint64,
          nextSet: setType,
          answered: ssz.list(ssz.bytes(32), VALIDATORS_MAX),
          /** 0 while readiness proofs are missing. */
          readyHeight: ssz.uint64,
        },
        "Cut",
      ),
      1,
    ),
    absent: ssz.list(ssz.container({ member: ssz.bytes(32), untilMs: ssz.uint64 }, "Absent"), MEMBERS_MAX),
  },
  "EpochState",
);

type SelectionSsz = ReturnType<typeof stateType.defaultValue>["selections"][number];

const selectionToSsz = ({ timeMs, nextSet, answered, readyHeight }: SetSelection): SelectionSsz => ({
  timeMs,
  nextSet: validatorSetCodec.encode(nextSet),
  answered: answered.map(hashToBytes),
  readyHeight: readyHeight ?? 0,
});

function selectionFromSsz({ timeMs, nextSet, answered, readyHeight }: SelectionSsz): SetSelection | undefined {
  const decoded = validatorSetCodec.decode(nextSet);
  if (!decoded.ok) return undefined;
  return {
    timeMs: TimestampMs.of(timeMs),
    nextSet: decoded.value,
    answered: answered.map((key) => hashFromBytes<string>(key)),
    readyHeight: readyHeight === 0 ? undefined : Height.of(readyHeight),
  };
}

const firstCodec: Codec<EpochState> = defineCodec({
  name: "EpochState",
  version: 1,
  type: stateType,
  bytesMax: CUSTODY_BYTES_MAX + 2 * validatorSetCodec.bytesMax + 64 * 1024,
  toSsz: ({ set, selection, absent, newcomers, ...state }: EpochState) => ({
    ...state,
    set: validatorSetCodec.encode(set),
    newcomers: [...newcomers],
    selections: selection === undefined ? [] : [selectionToSsz(selection)],
    absent: absent.map(({ member, untilMs }) => ({ member: hashToBytes(member), untilMs })),
  }),
  fromSsz: (value) => {
    const set = validatorSetCodec.decode(value.set);
    const [first] = value.selections;
    const selection = first === undefined ? undefined : selectionFromSsz(first);
    if (!set.ok || (first !== undefined && selection === undefined)) return undefined;
    return {
      set: set.value,
      startHeight: Height.of(value.startHeight),
      startView: value.startView,
      startMs: TimestampMs.of(value.startMs),
      retryMs: TimestampMs.of(value.retryMs),
      custody: value.custody,
      newcomers: value.newcomers.map(ValidatorIndex.of),
      selection,
      absent: value.absent.map(({ member, untilMs }) => ({ member: hashFromBytes<AccountId>(member), untilMs: TimestampMs.of(untilMs) })),
    };
  },
});

/** E44: a key is dealt to a set only while at most f of its holders are outside of that set. */
const KEY_HOLDERS_MAX = 2 * VALIDATORS_MAX;

const keyHoldersType = ssz.container(
  {
    holders: ssz.list(ssz.container({ id: ssz.bytes(64), isExposed: ssz.uint8 }, "KeyHolder"), KEY_HOLDERS_MAX),
    sharingSizeMin: ssz.uint16,
  },
  "KeyHolders",
);

const secondCodec: Codec<EpochState> = defineCodec({
  name: "EpochState",
  version: 2,
  type: ssz.container(
    {
      first: ssz.byteList(firstCodec.bytesMax),
      fromHeight: ssz.uint64,
      keyHolders: ssz.list(keyHoldersType, 1),
      down: ssz.list(ssz.bytes(32), VALIDATORS_MAX),
    },
    "EpochState2",
  ),
  bytesMax: firstCodec.bytesMax + 65 * KEY_HOLDERS_MAX + 32 * VALIDATORS_MAX + 64,
  toSsz({ rules2, ...first }: EpochState) {
    assert(rules2 !== undefined, "this version is for chains that follow epoch rules 2");
    const keyHolders = (rules2.keyHolders === undefined ? [] : [rules2.keyHolders]).map(({ holders, sharingSizeMin }) => ({
      holders: holders.map(({ id, isExposed }) => ({ id: fromHex(id), isExposed: Number(isExposed) })),
      sharingSizeMin,
    }));
    return {
      first: firstCodec.encode(first),
      fromHeight: rules2.fromHeight,
      keyHolders,
      down: (first.selection?.down ?? []).map(hashToBytes),
    };
  },
  fromSsz({ first, fromHeight, keyHolders: [known], down }) {
    const decoded = firstCodec.decode(first);
    if (!decoded.ok || known?.holders.some(({ isExposed }) => isExposed > 1) === true) return undefined;
    const keyHolders = known && {
      holders: known.holders.map(({ id, isExposed }) => ({ id: toHex(id), isExposed: isExposed === 1 })),
      sharingSizeMin: known.sharingSizeMin,
    };
    const { selection } = decoded.value;
    if (selection === undefined && down.length > 0) return undefined;
    const selected =
      selection === undefined || down.length === 0 ? selection : { ...selection, down: down.map((key) => hashFromBytes<string>(key)) };
    return { ...decoded.value, selection: selected, rules2: { fromHeight: Height.of(fromHeight), keyHolders } };
  },
});

export const epochStateCodec: Codec<EpochState> = {
  name: secondCodec.name,
  version: secondCodec.version,
  bytesMax: secondCodec.bytesMax,
  encode: (state) => (state.rules2 === undefined ? firstCodec : secondCodec).encode(state),
  decode: (bytes) => (bytes[0] === secondCodec.version ? secondCodec : firstCodec).decode(bytes),
};

/** The selected next set N, until it takes over or fails. */
export interface SetSelection {
  readonly timeMs: TimestampMs;
  readonly nextSet: ValidatorSet;
  /** Keys of those who have proven readiness: newcomers, and under epoch rules 2 the others of N as well. */
  readonly answered: readonly string[];
  /** E43: keys of the present validators that failed in the void selections which led to this one, ascending. Left out: none did. */
  readonly down?: readonly string[];
  /** E3: the ready height R; undefined while readiness proofs or shares are missing. */
  readonly readyHeight: Height | undefined;
}

export interface EpochState {
  readonly set: ValidatorSet;
  /** The closing block of the epoch before; of the first epoch, where members begin. */
  readonly startHeight: Height;
  readonly startView: number;
  readonly startMs: TimestampMs;
  /** Indices in `set` of the validators that the previous set did not have. */
  readonly newcomers: readonly ValidatorIndex[];
  readonly selection: SetSelection | undefined;
  /** Ascending by member. Under epoch rules 2 an entry stays after its time, as the member's position in the queue (E43). */
  readonly absent: readonly { readonly member: AccountId; readonly untilMs: TimestampMs }[];
  /** E19: after a failed handover, no set is selected before this time. */
  readonly retryMs: TimestampMs;
  /** The encoded state of the sealing key; empty without sealing. */
  readonly custody: Uint8Array;
  /** E41. Left out: the chain follows epoch rules 1. */
  readonly rules2?: EpochRules2;
}
