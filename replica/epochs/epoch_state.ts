/** The encoding of where the change of epochs stands: hashed into the state, and carried by snapshots. */

import { type Codec, defineCodec, hashFromBytes, hashToBytes, ssz } from "../../types/codec.ts";
import { type AccountId, Height, TimestampMs, ValidatorIndex } from "../../types/ids.ts";
import { KEYGEN_STATE_BYTES_MAX, VALIDATORS_MAX } from "../../types/limits.ts";
import { MEMBERS_MAX } from "../../types/members.ts";
import { validatorSetCodec } from "../../types/validator_set.ts";
import type { Cut, EpochState } from "./epoch_machine.ts";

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
    cuts: ssz.list(
      ssz.container(
        {
          timeMs: ssz.uint64,
          nextSet: setType,
          answered: ssz.list(ssz.bytes(32), VALIDATORS_MAX),
          /** 0: answers are missing. */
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

type CutSsz = ReturnType<typeof stateType.defaultValue>["cuts"][number];

const cutToSsz = ({ timeMs, nextSet, answered, readyHeight }: Cut): CutSsz => ({
  timeMs,
  nextSet: validatorSetCodec.encode(nextSet),
  answered: answered.map(hashToBytes),
  readyHeight: readyHeight ?? 0,
});

function cutFromSsz({ timeMs, nextSet, answered, readyHeight }: CutSsz): Cut | undefined {
  const decoded = validatorSetCodec.decode(nextSet);
  if (!decoded.ok) return undefined;
  return {
    timeMs: TimestampMs.of(timeMs),
    nextSet: decoded.value,
    answered: answered.map((key) => hashFromBytes<string>(key)),
    readyHeight: readyHeight === 0 ? undefined : Height.of(readyHeight),
  };
}

export const epochStateCodec: Codec<EpochState> = defineCodec({
  name: "EpochState",
  version: 1,
  type: stateType,
  bytesMax: CUSTODY_BYTES_MAX + 2 * validatorSetCodec.bytesMax + 64 * 1024,
  toSsz: ({ set, cut, absent, newcomers, ...state }: EpochState) => ({
    ...state,
    set: validatorSetCodec.encode(set),
    newcomers: [...newcomers],
    cuts: cut === undefined ? [] : [cutToSsz(cut)],
    absent: absent.map(({ member, untilMs }) => ({ member: hashToBytes(member), untilMs })),
  }),
  fromSsz: (value) => {
    const set = validatorSetCodec.decode(value.set);
    const [first] = value.cuts;
    const cut = first === undefined ? undefined : cutFromSsz(first);
    if (!set.ok || (first !== undefined && cut === undefined)) return undefined;
    return {
      set: set.value,
      startHeight: Height.of(value.startHeight),
      startView: value.startView,
      startMs: TimestampMs.of(value.startMs),
      retryMs: TimestampMs.of(value.retryMs),
      custody: value.custody,
      newcomers: value.newcomers.map(ValidatorIndex.of),
      cut,
      absent: value.absent.map(({ member, untilMs }) => ({ member: hashFromBytes<AccountId>(member), untilMs: TimestampMs.of(untilMs) })),
    };
  },
});
