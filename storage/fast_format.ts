/** E39: a store takes format 6 before it first holds anything of fast finality. Earlier releases then refuse it by its format, and do not
 *  take the new data for damage. The stores of all other chains stay in format 5, so that release 0.2.0 can still open them. */

import type { Durable } from "../engine/replica/interface.ts";
import { assert } from "../types/assert.ts";
import type { Block } from "../types/blocks/block.ts";
import { isFastKind } from "../types/votes/fast_finality.ts";
import type { VotePayload } from "../types/votes/vote.ts";
import type { Files } from "./files/files.ts";
import { readIdentity, writeIdentity } from "./files/identity_file.ts";
import { FAST_STORE_FORMAT } from "./logs/frame.ts";

/** Returns a function to call before data is written. It raises the format, durably, if that data needs it. */
export function createFormatRaiser(files: Files, directory: string): (data: Partial<Durable>) => void {
  let isRaised = false;
  return (data) => {
    if (isRaised || !needsFastFormat(data)) return;
    const identity = readIdentity(files, directory);
    assert(identity !== undefined, "an open store has an identity");
    if (identity.format !== FAST_STORE_FORMAT) writeIdentity(files, directory, identity, FAST_STORE_FORMAT);
    isRaised = true;
  };
}

function needsFastFormat({ records = [], blocks = [], finality = [], evidence = [], beaten = [], stop }: Partial<Durable>): boolean {
  return (
    beaten.length > 0 ||
    records.some(({ isVoteFast, admittedBy }) => isVoteFast === true || isFast(admittedBy)) ||
    blocks.some(({ block }) => hasFastJustification(block)) ||
    finality.some(({ certificate }) => isFast(certificate)) ||
    evidence.some((pair) => pair.type === "doubleVote" && (isFast(pair.first) || isFast(pair.second))) ||
    (stop?.type === "stopped" && (stop.stop.kind === "fastVote" || stop.stop.kind === "keep"))
  );
}

const isFast = (signed: { readonly ballot: VotePayload } | undefined): boolean => signed !== undefined && isFastKind(signed.ballot.kind);

/** The justification of a block from catch-up is not verified, so any of its certificates may be of any kind. */
const hasFastJustification = (block: Block): boolean => isFast(block.parentCertificate) || block.timeoutCertificates.some(isFast);
