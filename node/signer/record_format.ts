/** What the signer's record holds, and its encoding. A checkpoint has all of it, and each later entry the changes of one sync. */

import { validatorSetContext } from "../../crypto/hashes.ts";
import type { SignerChange, SignerPosition, SignerState } from "../../engine/signer/interface.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { type ChainId, View } from "../../types/ids.ts";
import { safetyRecordCodec } from "../../types/votes/safety_record.ts";
import { type ValidatorSetContext, validatorSetCodec } from "../../types/votes/validator_set.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { defineFormat, type Field, type FieldReader, type Format, optionalField, stopFields, textField } from "./fields.ts";
import { readResumption, readStoreId, resumptionFields } from "./wire.ts";

/** RS15. pending: the import has not marked the store yet. retired: it is exported. Only an active record signs. */
const PHASES = ["pending", "active", "retired"] as const;

export interface SignerRecord {
  readonly chainId: ChainId;
  /** With it here, a running signer never reads the genesis file. */
  readonly genesis: ValidatorSetContext;
  /** The Ed25519 public key. */
  readonly validatorKey: string;
  /** Drawn when the record is made. Its counter files carry it, and so does the mark of the store that it was imported from. */
  readonly token: string;
  readonly phase: (typeof PHASES)[number];
  /** The mark of the one store that a retired record may still be written into. Empty if there is none. */
  readonly exportMark: string;
  readonly state: SignerState;
}

export const checkpointFormat = defineFormat<SignerRecord>({
  write: ({ chainId, genesis, validatorKey, token, phase, exportMark, state }) => [
    ...[chainId, validatorKey, token].map(fromHex),
    validatorSetCodec.encode(genesis.set),
    optionalField(boundaryCodec, state.position.boundary),
    PHASES.indexOf(phase),
    textField(exportMark),
    ...positionFields(state.position),
    ...state.records.map(safetyRecordCodec.encode),
  ],
  read(reader) {
    const names = { chainId: toHex<ChainId>(reader.bytes(32)), validatorKey: toHex(reader.bytes(32)), token: toHex(reader.bytes(16)) };
    const genesis = validatorSetContext(reader.value(validatorSetCodec));
    const boundary = reader.optional(boundaryCodec);
    const [phase, exportMark] = [reader.choice(PHASES), reader.text()];
    const position = readPosition(reader, { boundary, validators: boundary ? validatorSetContext(boundary.nextSet) : genesis });
    return { ...names, genesis, phase, exportMark, state: { position, records: reader.rest(() => reader.value(safetyRecordCodec)) } };
  },
});

/** For changes within the checkpoint's epoch, whose set and boundary proof are not repeated. */
export function changesFormat(epoch: EpochPart): Format<readonly SignerChange[]> {
  const change = defineFormat<SignerChange>({
    write: (each) => (each.type === "record" ? [0, safetyRecordCodec.encode(each.record)] : [1, ...positionFields(each.position)]),
    read: (reader) =>
      reader.flag()
        ? { type: "position", position: readPosition(reader, epoch) }
        : { type: "record", record: reader.value(safetyRecordCodec) },
  });
  return defineFormat({ write: (changes) => changes.map(change.encode), read: (reader) => reader.rest(() => reader.nested(change)) });
}

type EpochPart = Pick<SignerPosition, "validators" | "boundary">;

const positionFields = (position: SignerPosition): readonly Field[] => [
  fromHex(position.store),
  position.floor,
  position.anchor,
  optionalField(certificateCodec, position.anchorCertificate),
  optionalField(certificateCodec, position.finalCertificate),
  ...stopFields(position.stop),
  ...resumptionFields(position.resumedAbove),
];

const readPosition = (reader: FieldReader, { validators, boundary }: EpochPart): SignerPosition => ({
  store: readStoreId(reader),
  validators,
  boundary,
  floor: View.of(reader.number()),
  anchor: View.of(reader.number()),
  anchorCertificate: reader.optional(certificateCodec),
  finalCertificate: reader.optional(certificateCodec),
  stop: reader.stop(),
  resumedAbove: readResumption(reader),
});
