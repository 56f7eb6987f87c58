/** Planted bugs of blobs. The simulator must find those of state, holder and coding, and the module's tests those of disk and network. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const SIMULATED = { class: "blobs", scenario: "blobs_state_sync" } as const;
const STATE = { ...SIMULATED, file: "modules/blobs/state/index.ts", rule: "DA3" } as const;
const HOLDER = "modules/blobs/node/holder.ts";
const NODE = { class: "blobs", test: "modules/blobs/test/node.test.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...STATE,
    name: "blob-space-without-padding",
    rule: "DA12",
    find: "{ number, kib: paddedKibOf(size) }",
    replace: "{ number, kib: Math.ceil(size / 1_024) }",
    what: "An announcement counts its size without the padding that validators store.",
  },
  {
    ...SIMULATED,
    file: HOLDER,
    name: "pieces-signed-before-synced",
    rule: "DA2",
    find: "      disk.write(number,",
    replace: "      respond(sign());\n      disk.write(number,",
    what: "A validator signs for its pieces before they are synced.",
  },
  {
    class: "blobs",
    scenario: "blobs_weights",
    file: "modules/blobs/wire/layout.ts",
    name: "runs-rounded-down",
    rule: "DA1",
    find: "Math.ceil((DATA_PIECES * weight)",
    replace: "Math.floor((DATA_PIECES * weight)",
    what: "The honest part of a quorum can hold fewer pieces than rebuilding takes.",
  },
  {
    ...SIMULATED,
    file: "modules/blobs/crypto/coding.ts",
    name: "no-second-encoding",
    rule: "DA4",
    find: "tree.root === blob.root ?",
    replace: "true ?",
    what: "A reader takes what it has decoded, so readers of a badly encoded blob disagree.",
  },
  {
    ...SIMULATED,
    file: "modules/blobs/node/chain.ts",
    name: "certified-pieces-deleted",
    rule: "DA7",
    find: "!blob.isCertified && ",
    replace: "",
    what: "A validator deletes the pieces of a certified blob when the time for the certificate ends.",
  },
  {
    ...STATE,
    name: "blob-without-quorum",
    find: " || !isQuorum(weightOfSigners(set, signers), totalWeightOf(set))",
    replace: "",
    what: "Any validators can certify a blob.",
  },
  {
    ...STATE,
    name: "blob-of-any-set",
    find: "validatorSetContext(certificate.set).hash !== record.validators",
    replace: "false",
    what: "A certificate counts with whatever validator set it carries.",
  },
  {
    ...STATE,
    name: "blob-signature-unchecked",
    find: "!context.isVerified()",
    replace: "false",
    what: "A certificate counts with any signature.",
  },
  {
    ...STATE,
    name: "blob-appended-twice",
    find: 'if (record.isCertified) return "alreadyCertified";',
    replace: "",
    what: "A repeated certificate appends the blob again.",
  },
  {
    ...STATE,
    name: "blob-certified-late",
    find: "block.timeMs >= record.certifyByMs",
    replace: "false",
    what: "A blob is certified after the validators have deleted its pieces.",
  },
  {
    ...NODE,
    file: HOLDER,
    name: "other-run-accepted",
    rule: "DA2",
    find: "run?.start !== range.start || run.count !== range.count",
    replace: "run === undefined",
    what: "A validator signs for any pieces of the blob, so all may hold the same.",
  },
  {
    ...NODE,
    file: HOLDER,
    name: "pieces-deleted-in-replay",
    rule: "DA7",
    find: " || number > chain.announced()",
    replace: "",
    what: "A validator that replays old blocks deletes the pieces of later blobs.",
  },
  {
    ...NODE,
    file: "modules/blobs/node/piece_store.ts",
    name: "piece-directory-unsynced",
    rule: "DA7",
    find: "      files.syncDirectory(directory);\n      sizes.set(",
    replace: "      sizes.set(",
    what: "A power cut removes the name of a run that the validator has signed for.",
  },
];
