/** The declaration of the blobs module: data that validators store in chunks (SPEC.md). */

import { namespaces } from "../../../modules/namespaces/api.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { DISPUTE_CLOCK } from "../../../types/modules/dispute_time.ts";
import { t } from "../../../types/schema/index.ts";
import { ANNOUNCED, CERTIFICATE_BYTES_MAX } from "./wire/announcement.ts";
import { BLOB_BYTES_MAX, VALIDATORS_MIN } from "./wire/layout.ts";

const { name, root, size, epoch } = ANNOUNCED;

/** `feePerKib` is in the fee asset. `certifyMs` is the time for the certificate, and `keepMs` how long validators keep the chunks after
 *  that. From version 3 on both are dispute time (DA14). */
const parameters = { feePerKib: t.u128, certifyMs: t.u32, keepMs: t.u32 };

/** The module of data availability. */
export const blobs = defineModule({
  id: 17,
  name: "blobs",
  version: 3,
  added: { 2: { tables: ["space"] }, 3: { tables: ["clock", "halts"] } },
  maturity: "beta",
  // The client finds an announcement's number by its transaction.
  alone: ["announce", "certify"],
  gas: { announce: 32, certify: 1_024 },
  hookWork: 8_192,
  needs: [namespaces],
  parameters,
  tables: {
    /** DA2. A record is deleted from `keptUntilMs` on. Both times are block times, which a later halt delays (DA14). */
    records: {
      key: { number: t.u64 },
      value: { ...ANNOUNCED, certifyByMs: t.u64, keptUntilMs: t.u64, isCertified: t.bool },
      depth: 22,
      ordered: true,
    },
    /** Key 0 counts blobs. */
    counters: { key: { id: t.u8 }, value: { announced: t.u64, certified: t.u64 }, depth: 9 },
    /** DA12: the padded size of all blobs from the number `firstBlob` on that have a record. */
    space: { key: {}, value: { keptKib: t.u64, firstBlob: t.u64 }, depth: 4 },
    clock: DISPUTE_CLOCK,
    /** DA14: block time less dispute time, before the first halt that followed the announcement of `lastBlob` while it was the newest. */
    halts: { key: { lastBlob: t.u64 }, value: { lagMs: t.u64 }, depth: 22, ordered: true },
  },
  rows: { records: { deposit: true }, counters: "operator", halts: { follows: "records" } },
  operations: {
    announce: { name, root, size, epoch },
    /** `certificate` is what a node responds to the chunks. */
    certify: { certificate: t.trailingBytes(CERTIFICATE_BYTES_MAX) },
  },
  events: {
    announced: { number: t.u64, name, sender: t.indexed(t.account), root, size, fee: t.u128 },
    /** `index` is that of its entry in the namespace. */
    certified: { number: t.indexed(t.u64), name, sender: t.indexed(t.account), root, size, index: t.u64 },
  },
  queries: {
    /** `pieces` is what a blob of this epoch is extended to, and 0 with too few validators. Blobs are numbered from 1 to `announced`. */
    status: { input: {}, output: { ...parameters, epoch, pieces: t.u16, announced: t.u64, certified: t.u64, kept: t.u32 } },
  },
  errors: {
    tooFewValidators: `Blobs need at least ${VALIDATORS_MIN} validators. Send the data as an entry of the namespace instead.`,
    badSize: `A blob has 1 to ${BLOB_BYTES_MAX} bytes. Split larger data.`,
    wrongEpoch: "The validators have changed. Encode the blob for the present epoch and announce it again.",
    namespaceNotFound: "Nobody has opened this namespace. See: sealstone namespace show",
    notWriter: "Only another account may write this namespace.",
    badCertificate: "Send the certificate that a node of this chain responded to the pieces.",
    blobNotFound: "No blob has this number, or its time is over. Announce it again.",
    alreadyCertified: "The blob is certified already, and stands in its namespace.",
    tooLate: "The time for the certificate has passed, and validators have deleted the pieces. Announce the blob again.",
  },
});

export type BlobRecord = NonNullable<ReturnType<typeof blobs.tables.records.value.decode>>;
