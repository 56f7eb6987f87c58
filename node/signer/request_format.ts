/** RS1: a request on the wire. Each kind is parsed with the codec of its message; a message that has a signature carries zeros there. */

import { unreachable } from "../../types/assert.ts";
import { blockHeaderCodec } from "../../types/blocks/block_header.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { type BlockHash, Epoch, Height, type ValidatorSetHash, View } from "../../types/ids.ts";
import { reportCodec } from "../../types/members/member_report.ts";
import { signedReadinessProofCodec } from "../../types/members/member_request.ts";
import { inclusionListCodec } from "../../types/sealing/inclusion_list.ts";
import { keygenMessageCodec } from "../../types/sealing/keygen.ts";
import { ADDRESS_BYTES_MAX, RECORD_ADDRESSES_MAX } from "../../types/signer/link_proofs.ts";
import type { SignRequest } from "../../types/signer/messages.ts";
import { certificateCodec, VOTE_KINDS } from "../../types/votes/vote.ts";
import { defineFormat, type Field, type FieldReader, optionalField, textField, valid } from "./fields.ts";

export const requestFormat = defineFormat<SignRequest>({
  write: (request) => [KINDS.indexOf(request.kind), ...fieldsOf(request)],
  read: readRequest,
});

const KINDS = ["vote", "proposal", "list", "keygen", "readiness", "report", "handshake", "addresses", "blob", "free"] as const;
const FORMS = ["validator", "account"] as const;
const signature = new Uint8Array(64);

function fieldsOf(request: SignRequest): readonly Field[] {
  switch (request.kind) {
    case "vote": {
      const { kind, epoch, view, height, blockHash } = request.ballot;
      return [VOTE_KINDS.indexOf(kind), epoch, view, height, fromHex(blockHash), optionalField(certificateCodec, request.admittedBy)];
    }
    case "proposal":
      return [blockHeaderCodec.encode(request.header), optionalField(certificateCodec, request.admittedBy)];
    case "list":
      return [inclusionListCodec.encode({ ...request.list, signature })];
    case "keygen":
      return [fromHex(request.session), keygenMessageCodec.encode(request.message)];
    case "readiness":
      return [signedReadinessProofCodec.encode({ answer: request.proof, signature })];
    case "report":
      return [reportCodec.encode({ ...request.report, signature })];
    case "handshake":
      return [FORMS.indexOf(request.form), request.signer, request.verifier, request.challenge, request.session];
    case "addresses":
      return [request.sequence, ...request.addresses.map(textField)];
    case "blob":
      return [request.announcement];
    case "free":
      return [request.payload];
    default:
      return unreachable(request);
  }
}

function readRequest(reader: FieldReader): SignRequest {
  const kind = reader.choice(KINDS);
  switch (kind) {
    case "vote": {
      const ballot = {
        kind: reader.choice(VOTE_KINDS),
        epoch: Epoch.of(reader.number()),
        view: View.of(reader.number()),
        height: Height.of(reader.number()),
        blockHash: toHex<BlockHash>(reader.bytes(32)),
      };
      return { kind, ballot, admittedBy: reader.optional(certificateCodec) };
    }
    case "proposal":
      return { kind, header: reader.value(blockHeaderCodec), admittedBy: reader.optional(certificateCodec) };
    case "list":
      return { kind, list: unsigned(reader.value(inclusionListCodec)) };
    case "keygen":
      return { kind, session: toHex<ValidatorSetHash>(reader.bytes(32)), message: reader.value(keygenMessageCodec) };
    case "readiness":
      return { kind, proof: reader.value(signedReadinessProofCodec).answer };
    case "report":
      return { kind, report: unsigned(reader.value(reportCodec)) };
    case "handshake": {
      const keys = { signer: reader.bytes(32), verifier: reader.bytes(32) };
      return { kind, form: reader.choice(FORMS), ...keys, challenge: reader.bytes(32), session: reader.bytes(16) };
    }
    case "addresses": {
      const addresses = reader.rest(() => reader.text());
      const isValid = addresses.length <= RECORD_ADDRESSES_MAX && addresses.every(isAddress);
      return { kind, sequence: reader.number(), addresses: valid(isValid ? addresses : undefined) };
    }
    case "blob":
      return { kind, announcement: reader.bytes() };
    case "free":
      return { kind, payload: reader.bytes() };
    default:
      return unreachable(kind);
  }
}

const isAddress = (text: string): boolean => text.length <= ADDRESS_BYTES_MAX && /^[!-~]*$/.test(text);

const unsigned = <T extends { readonly signature: Uint8Array }>({ signature: _, ...rest }: T): Omit<T, "signature"> => rest;
