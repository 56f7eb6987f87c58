/** The handlers of blobs. DA2 an announcement pays first. DA3 a certificate appends it to its namespace, once. */

import { validatorSetContext } from "../../../../crypto/hashes.ts";
import { decoded, implement, type ModuleContext, type ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { NamespaceService } from "../../../../modules/namespaces/state/service.ts";
import type { BlsBackend } from "../../../../types/backends.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { isQuorum, Signers, totalWeightOf, weightOfSigners } from "../../../../types/votes/validator_set.ts";
import { blobs } from "../api.ts";
import { migrateSpace, readSpace, writeSpace } from "../earlier/space.ts";
import { hasClock } from "../versions.ts";
import { blobSigningBytes, decodeCertificate, encodeAnnouncement } from "../wire/announcement.ts";
import { delayMsOf } from "../wire/delay.ts";
import { BLOB_BYTES_MAX, chunksOf, feeOf, KEPT_KIB_MAX, paddedKibOf, VALIDATORS_MIN } from "../wire/layout.ts";
import { advanceClock } from "./halts.ts";

type Context = ModuleContext<typeof blobs> & { readonly namespaces: NamespaceService };

const COUNTERS = { id: 0 };
/** In one block. */
const DELETIONS_MAX = 1_024;
/** DA13: for a deletion, beside what the tables count. */
const DELETION_WORK = 16;

export const state = implement(blobs, (context: Context) => {
  const { tables, parameters, work } = context;
  return {
    // MK50: the fees of blobs are burnt.
    funds: { liabilities: () => [], keepsFees: true },
    operations: {
      announce: decoded(context, "announce", (input) => announce(context, input)),
      certify: decoded(context, "certify", ({ certificate }) => certify(context, certificate)),
    },
    fullness: { records: () => ({ used: readSpace(context)?.keptKib ?? 0, max: KEPT_KIB_MAX }) },
    verify: {
      certify(words, at, bls) {
        const input = blobs.operations.certify.decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at);
        return input !== undefined && isSignedByQuorum(input.certificate, bls);
      },
    },
    queries: {
      status() {
        const { epoch, validators } = context.validators().set;
        const pieces = validators.length < VALIDATORS_MIN ? 0 : chunksOf(validators);
        return { ...parameters, ...countersOf(context), epoch, pieces, kept: tables.records.count };
      },
    },
    migrate: () => migrateSpace(context),
    beginBlock({ timeMs }) {
      if (hasClock(context.api.version)) advanceClock(tables, { timeMs, lastBlob: countersOf(context).announced });
      for (let count = 0; count < DELETIONS_MAX && work.canStep; count++) {
        const [oldest] = tables.records.list({ limit: 1 }).entries;
        if (oldest === undefined || timeMs < oldest.value.keptUntilMs + delayMsOf(tables, oldest.key.number)) return;
        work.charge(DELETION_WORK);
        tables.records.delete(oldest.key);
        if (tables.halts.count > 0) tables.halts.delete({ lastBlob: oldest.key.number });
        countSpace(context, { ...oldest.key, kib: -paddedKibOf(oldest.value.size) });
      }
    },
  };
});

/** Whether a quorum of the set that the certificate carries has signed its message. */
function isSignedByQuorum(bytes: Uint8Array, bls: Pick<BlsBackend, "verifyAggregate">): boolean {
  const certificate = decodeCertificate(bytes);
  if (certificate === undefined) return false;
  const { set, signers, message, signature } = certificate;
  if (!Signers.areWithin(signers, set.validators.length) || !isQuorum(weightOfSigners(set, signers), totalWeightOf(set))) return false;
  const keys = Signers.indices(signers).flatMap((index) => set.validators[index]?.blsPublicKey ?? []);
  return bls.verifyAggregate(keys, message, signature);
}

const countersOf = ({ tables }: Context) => tables.counters.get(COUNTERS) ?? { announced: 0, certified: 0 };

/** DA12. Blobs from before the change were never added, so they are not subtracted. */
function countSpace(context: Context, { number, kib }: Readonly<Record<"number" | "kib", number>>): void {
  if (!context.changes.pricedBlobSpace) return;
  const { keptKib = 0, firstBlob = kib > 0 ? number : number + 1 } = readSpace(context) ?? {};
  if (number >= firstBlob) writeSpace(context, { keptKib: keptKib + kib, firstBlob });
}

function announce(context: Context, input: ValuesOf<typeof blobs.operations.announce>) {
  const { tables, bank, block, emit, parameters } = context;
  const [{ name, size, epoch }, sender] = [input, context.sender.id];
  const { set, hash: validators } = context.validators();
  if (set.validators.length < VALIDATORS_MIN) return "tooFewValidators";
  if (size === 0 || size > BLOB_BYTES_MAX) return "badSize";
  if (epoch !== set.epoch) return "wrongEpoch";
  const access = context.namespaces.access(name, sender);
  if (access !== "ok") return access;
  const fee = feeOf(size, parameters.feePerKib);
  if (fee >= 2n ** 128n) return "insufficientFunds";
  bank.take({ amount: fee });
  const counters = countersOf(context);
  const number = counters.announced + 1;
  const certifyByMs = block.timeMs + parameters.certifyMs;
  const times = { certifyByMs, keptUntilMs: certifyByMs + parameters.keepMs };
  tables.counters.put(COUNTERS, { ...counters, announced: number });
  tables.records.put({ number }, { ...input, ...times, sender, validators, pieces: chunksOf(set.validators), isCertified: false });
  countSpace(context, { number, kib: paddedKibOf(size) });
  emit.announced({ ...input, number, sender, fee });
  return "ok";
}

function certify(context: Context, bytes: Uint8Array) {
  const { tables, block, emit } = context;
  const certificate = decodeCertificate(bytes);
  if (certificate === undefined) return "badCertificate";
  const { number } = certificate;
  const record = tables.records.get({ number });
  if (record === undefined) return "blobNotFound";
  const announcement = { ...record, number };
  if (!bytesEqual(certificate.message, blobSigningBytes(context.chainId, announcement))) return "badCertificate";
  if (validatorSetContext(certificate.set).hash !== record.validators) return "badCertificate";
  if (record.isCertified) return "alreadyCertified";
  if (block.timeMs >= record.certifyByMs + delayMsOf(tables, number)) return "tooLate";
  if (!context.isVerified()) return "badCertificate";
  const index = context.namespaces.append({ name: record.name, sender: record.sender, data: encodeAnnouncement(announcement) });
  const counters = countersOf(context);
  tables.counters.put(COUNTERS, { ...counters, certified: counters.certified + 1 });
  tables.records.put({ number }, { ...record, isCertified: true });
  emit.certified({ ...announcement, index });
  return "ok";
}
