/** Reads venue files with ids that follow from the accounts' names, and starts the ledger on their genesis. */

import { createHash } from "node:crypto";
import { verifyEd25519 } from "../../../crypto/ed25519_sodium.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { createLedger } from "../../../ledger/ledger.ts";
import { MODULES } from "../../../modules/index.ts";
import { loadStates } from "../../../node/modules/entry.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { venueGenesisOf } from "../../venue_file/genesis.ts";
import { parseVenue } from "../../venue_file/read.ts";

export const idOf = (name) => createHash("sha256").update(name).digest("hex");
export const OPTIONS = { modules: MODULES, file: "venue.yaml", accountOf: (name, given) => given ?? idOf(name) };
export const venueOf = (text, more = {}) => parseVenue(text, { ...OPTIONS, ...more });

export async function ledgerOf(venue) {
  const validator = {
    blsPublicKey: new Uint8Array(48).fill(1),
    blsPossession: new Uint8Array(96),
    ed25519PublicKey: idOf("validator"),
    sealingPublicKey: new Uint8Array(32),
    weight: 1,
  };
  const chain = { ...venueGenesisOf(venue, [validator.ed25519PublicKey]), name: venue.name, application: "ledger", timeMs: 1, epoch: 0 };
  const genesis = withRevision({ ...chain, validators: [validator] }, LATEST_REVISION);
  const backends = { bls: {}, verifyEd25519 };
  return { genesis, ledger: createLedger({ genesis, chainId: chainIdOf(genesis), modules: await loadStates(MODULES), backends }) };
}
