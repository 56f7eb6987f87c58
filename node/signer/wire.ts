/** RS7: the messages between a node and its signer, as bytes. */

import { unreachable } from "../../types/assert.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { asciiBytes, bytesEqual, concatBytes, fromHex, toHex } from "../../types/bytes.ts";
import { type BlockHash, type ChainId, Epoch, Height, type StoreId, View } from "../../types/ids.ts";
import { STORE_ID_BYTES } from "../../types/members/members.ts";
import {
  type BlockName,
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
import type { Channel, ChannelMessage } from "./channel.ts";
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

/** RS21: a node's first message. It has the form of a request with HELLO_ID, which a signer that is too old refuses. */
export interface Hello {
  readonly type: "hello";
}

export const HELLO_ID = 0;

type WireToSigner = ToSigner | MalformedRequest | Hello;

/** These two formats leave a message's block out. */
export const toSignerFormat = defineFormat<WireToSigner>({ write: fieldsToSigner, read: parseToSigner });

export const fromSignerFormat = defineFormat<FromSigner>({
  write: (message) => [FROM_SIGNER.indexOf(message.type), ...fieldsFromSigner(message)],
  read: parseFromSigner,
});

export function sendToSigner(channel: Channel, message: ToSigner | Hello): void {
  const bytes = toSignerFormat.encode(message);
  if (message.type === "report") channel.sendAhead(bytes);
  else channel.send({ bytes, block: message.type === "sign" && message.request.kind === "vote" ? message.request.block : undefined });
}

export function sendToNode(channel: Channel, message: FromSigner): void {
  const bytes = fromSignerFormat.encode(message);
  if (message.type === "status") channel.sendAhead(bytes);
  else channel.send({ bytes, block: message.type === "fetched" ? message.block : undefined });
}

/** Undefined for a malformed message, and for one that takes no block and has one. */
export function readToSigner({ bytes, block }: ChannelMessage): WireToSigner | undefined {
  const message = toSignerFormat.decode(bytes);
  if (block === undefined) return message;
  return message?.type === "sign" && message.request.kind === "vote" ? { ...message, request: { ...message.request, block } } : undefined;
}

export function readFromSigner({ bytes, block }: ChannelMessage): FromSigner | undefined {
  const message = fromSignerFormat.decode(bytes);
  if (block === undefined) return message;
  return message?.type === "fetched" ? { ...message, block } : undefined;
}

export const resumptionFields = (above: Grant["resumedAbove"]): readonly Field[] => (above ? [1, above.epoch, above.view] : [0]);

export const readResumption = (reader: FieldReader): Grant["resumedAbove"] =>
  reader.flag() ? { epoch: Epoch.of(reader.number()), view: View.of(reader.number()) } : undefined;

export const readStoreId = (reader: FieldReader): StoreId => toHex<StoreId>(reader.bytes(STORE_ID_BYTES));

const TO_SIGNER = ["report", "sign", "show", "stop", "release", "handover", "fetch"] as const;
/** The positions are the wire format. */
const FROM_SIGNER = ["status", "signed", undefined, "revoked", "releaseAsked", "handedOver", "granted", "fetched"] as const;
const HELLO = asciiBytes("sealstone signer 2");

const nameFormat = defineFormat<BlockName>({
  write: ({ epoch, view, height, blockHash }) => [epoch, view, height, fromHex(blockHash)],
  read: (reader) => ({
    epoch: Epoch.of(reader.number()),
    view: View.of(reader.number()),
    height: Height.of(reader.number()),
    blockHash: readBlockHash(reader),
  }),
});

const namesFormat = defineFormat<readonly BlockName[]>({
  write: (names) => names.map(nameFormat.encode),
  read: (reader) => reader.rest(() => reader.nested(nameFormat)),
});

const readBlockHash = (reader: FieldReader): BlockHash => toHex<BlockHash>(reader.bytes(32));

const proofFormat = defineFormat<ChainProof>({
  write: (shown) => (shown.type === "boundary" ? [1, boundaryCodec.encode(shown.proof)] : [0, certificateCodec.encode(shown.certificate)]),
  read: (reader) =>
    reader.flag()
      ? { type: "boundary", proof: reader.value(boundaryCodec) }
      : { type: "certificate", certificate: reader.value(certificateCodec) },
});

function fieldsToSigner(message: WireToSigner): readonly Field[] {
  const code = TO_SIGNER.indexOf(message.type === "malformed" || message.type === "hello" ? "sign" : message.type);
  switch (message.type) {
    case "report": {
      const { epoch, finalHeight, hasQuorum, canWork } = message.report;
      return [code, message.id, epoch, finalHeight, Number(hasQuorum), Number(canWork)];
    }
    case "sign":
      return [code, message.id, message.lease, requestFormat.encode(message.request)];
    case "malformed":
      return [code, message.id, 0, new Uint8Array(0)];
    case "hello":
      return [code, HELLO_ID, 0, HELLO];
    case "fetch":
      return [code, message.lease, fromHex(message.blockHash)];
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

function parseToSigner(reader: FieldReader): WireToSigner {
  const type = reader.choice(TO_SIGNER);
  switch (type) {
    case "report": {
      const id = reader.number();
      const position = { epoch: Epoch.of(reader.number()), finalHeight: Height.of(reader.number()) };
      return { type, id, report: { ...position, hasQuorum: reader.flag(), canWork: reader.flag() } };
    }
    case "sign": {
      const [id, lease, bytes] = [reader.number(), reader.number(), reader.bytes()];
      if (bytesEqual(bytes, HELLO)) return { type: "hello" };
      const request = requestFormat.decode(bytes);
      return request === undefined ? { type: "malformed", id } : { type, id, lease, request };
    }
    case "show":
      return { type, proof: reader.nested(proofFormat) };
    case "stop":
      return { type, lease: reader.number(), stop: valid(reader.stop()) };
    case "release":
      return { type, lease: reader.number() };
    case "fetch":
      return { type, lease: reader.number(), blockHash: readBlockHash(reader) };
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
      const { lease, store, epoch, floor, resumedAbove, stop, proofs, records, blocks } = message.grant;
      const position = [lease, fromHex(store), epoch, floor, ...resumptionFields(resumedAbove), ...stopFields(stop)];
      return [
        namesFormat.encode(blocks),
        ...position,
        proofs.length,
        ...proofs.map(proofFormat.encode),
        ...records.map(safetyRecordCodec.encode),
      ];
    }
    case "fetched":
      return [message.lease, fromHex(message.blockHash)];
    case "revoked":
    case "releaseAsked":
      return [message.lease];
    case "handedOver":
      return [HANDOVER_OUTCOMES.indexOf(message.outcome)];
    default:
      return unreachable(message);
  }
}

function parseFromSigner(reader: FieldReader): FromSigner {
  const type = valid(reader.choice(FROM_SIGNER));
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
    case "fetched":
      return { type, lease: reader.number(), blockHash: readBlockHash(reader) };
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
    blocks: reader.nested(namesFormat),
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
