/** RS7: the messages between a node and its signer, as bytes. A change of any format here needs a new version in the prologue. */

import { unreachable } from "../../types/assert.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import { type ChainId, Epoch, Height, type StoreId, View } from "../../types/ids.ts";
import { STORE_ID_BYTES } from "../../types/members/members.ts";
import {
  type ChainProof,
  type FromSigner,
  type Grant,
  HANDOVER_OUTCOMES,
  SIGN_REFUSALS,
  type SignerStatus,
  type ToSigner,
} from "../../types/signer/messages.ts";
import { safetyRecordCodec } from "../../types/votes/safety_record.ts";
import { certificateCodec } from "../../types/votes/vote.ts";
import { defineFormat, type Field, type FieldReader, stopFields, textField, valid } from "./fields.ts";
import { requestFormat } from "./request_format.ts";

export const prologueOf = (chainId: ChainId): Uint8Array => concatBytes([asciiBytes("sealstone signer 1"), fromHex(chainId)]);

/** The largest request is a DKG message, of 128 KiB at most. */
export const TO_SIGNER_BYTES_MAX = 192 * 1024;

/** A request whose message does not parse. It is answered with a refusal, and keeps the connection. */
export interface MalformedRequest {
  readonly type: "malformed";
  readonly id: number;
}

export const toSignerFormat = defineFormat<ToSigner | MalformedRequest>({ write: writeToSigner, read: readToSigner });

export const fromSignerFormat = defineFormat<FromSigner>({
  write: (message) => [FROM_SIGNER.indexOf(message.type), ...fieldsFromSigner(message)],
  read: readFromSigner,
});

export const resumptionFields = (above: Grant["resumedAbove"]): readonly Field[] => (above ? [1, above.epoch, above.view] : [0]);

export const readResumption = (reader: FieldReader): Grant["resumedAbove"] =>
  reader.flag() ? { epoch: Epoch.of(reader.number()), view: View.of(reader.number()) } : undefined;

export const readStoreId = (reader: FieldReader): StoreId => toHex<StoreId>(reader.bytes(STORE_ID_BYTES));

const TO_SIGNER = ["report", "sign", "show", "stop", "release", "handover"] as const;
const FROM_SIGNER = ["status", "signed", "granted", "revoked", "releaseAsked", "handedOver"] as const;

const proofFormat = defineFormat<ChainProof>({
  write: (shown) => (shown.type === "boundary" ? [1, boundaryCodec.encode(shown.proof)] : [0, certificateCodec.encode(shown.certificate)]),
  read: (reader) =>
    reader.flag()
      ? { type: "boundary", proof: reader.value(boundaryCodec) }
      : { type: "certificate", certificate: reader.value(certificateCodec) },
});

function writeToSigner(message: ToSigner | MalformedRequest): readonly Field[] {
  const code = TO_SIGNER.indexOf(message.type === "malformed" ? "sign" : message.type);
  switch (message.type) {
    case "report": {
      const { epoch, finalHeight, hasQuorum, canWork } = message.report;
      return [code, message.id, epoch, finalHeight, Number(hasQuorum), Number(canWork)];
    }
    case "sign":
      return [code, message.id, message.lease, requestFormat.encode(message.request)];
    case "malformed":
      return [code, message.id, 0, new Uint8Array(0)];
    case "show":
      return [code, proofFormat.encode(message.proof)];
    case "stop":
      return [code, message.lease, ...stopFields(message.stop)];
    case "release":
      return [code, message.lease];
    case "handover":
      return [code];
    default:
      return unreachable(message);
  }
}

function readToSigner(reader: FieldReader): ToSigner | MalformedRequest {
  const type = reader.choice(TO_SIGNER);
  switch (type) {
    case "report": {
      const id = reader.number();
      const position = { epoch: Epoch.of(reader.number()), finalHeight: Height.of(reader.number()) };
      return { type, id, report: { ...position, hasQuorum: reader.flag(), canWork: reader.flag() } };
    }
    case "sign": {
      const [id, lease, request] = [reader.number(), reader.number(), requestFormat.decode(reader.bytes())];
      return request === undefined ? { type: "malformed", id } : { type, id, lease, request };
    }
    case "show":
      return { type, proof: reader.nested(proofFormat) };
    case "stop":
      return { type, lease: reader.number(), stop: valid(reader.stop()) };
    case "release":
      return { type, lease: reader.number() };
    case "handover":
      return { type };
    default:
      return unreachable(type);
  }
}

function fieldsFromSigner(message: FromSigner): readonly Field[] {
  switch (message.type) {
    case "status": {
      const { store, epoch, stop, you, holder = "", nodeCount, leaseMs } = message.status;
      return [message.id, fromHex(store), epoch, ...stopFields(stop), textField(you), textField(holder), nodeCount, leaseMs];
    }
    case "signed": {
      const { result } = message;
      return [message.id, ...(result.ok ? [1, result.signature] : [0, SIGN_REFUSALS.indexOf(result.refusal)])];
    }
    case "granted": {
      const { lease, store, epoch, floor, resumedAbove, stop, proofs, records } = message.grant;
      const position = [lease, fromHex(store), epoch, floor, ...resumptionFields(resumedAbove), ...stopFields(stop)];
      return [...position, proofs.length, ...proofs.map(proofFormat.encode), ...records.map(safetyRecordCodec.encode)];
    }
    case "revoked":
    case "releaseAsked":
      return [message.lease];
    case "handedOver":
      return [HANDOVER_OUTCOMES.indexOf(message.outcome)];
    default:
      return unreachable(message);
  }
}

function readFromSigner(reader: FieldReader): FromSigner {
  const type = reader.choice(FROM_SIGNER);
  switch (type) {
    case "status":
      return { type, id: reader.number(), status: readStatus(reader) };
    case "signed": {
      const id = reader.number();
      if (reader.flag()) return { type, id, result: { ok: true, signature: reader.bytes() } };
      return { type, id, result: { ok: false, refusal: reader.choice(SIGN_REFUSALS) } };
    }
    case "granted":
      return { type, grant: readGrant(reader) };
    case "revoked":
    case "releaseAsked":
      return { type, lease: reader.number() };
    case "handedOver":
      return { type, outcome: reader.choice(HANDOVER_OUTCOMES) };
    default:
      return unreachable(type);
  }
}

function readStatus(reader: FieldReader): SignerStatus {
  return {
    store: readStoreId(reader),
    epoch: Epoch.of(reader.number()),
    stop: reader.stop(),
    you: reader.text(),
    holder: reader.text() || undefined,
    nodeCount: reader.number(),
    leaseMs: reader.number(),
  };
}

function readGrant(reader: FieldReader): Grant {
  return {
    lease: reader.number(),
    store: readStoreId(reader),
    epoch: Epoch.of(reader.number()),
    floor: View.of(reader.number()),
    resumedAbove: readResumption(reader),
    stop: reader.stop(),
    proofs: Array.from({ length: reader.choice([0, 1, 2, 3]) }, () => reader.nested(proofFormat)),
    records: reader.rest(() => reader.value(safetyRecordCodec)),
  };
}
