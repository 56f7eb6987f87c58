/** `consortium change-owner`: hands a member to a new key, although other members see that key and can interfere (OG3).
 *  It never replaces a key file, and a key is saved before it signs the acceptance that makes it the owner (E13). */

import { existsSync } from "node:fs";
import { type Account, accountFromSeed, generateSeed } from "../../client/keys.ts";
import { CommandFailure, usageFailure } from "../../command/failure.ts";
import { readAccount } from "../../command/sdk/account.ts";
import {
  addWriterSlots,
  fetchMembers,
  hasSent,
  invite,
  type MemberAccess,
  NotDone,
  sendOperations,
  sendRequest,
} from "../../command/sdk/consortium.ts";
import { answered, rpcOf } from "../../command/sdk/node_option.ts";
import { assert } from "../../types/assert.ts";
import type { AccountId } from "../../types/ids.ts";
import { CHANGES } from "../../types/revisions.ts";
import { writeSeed } from "../keys.ts";

/** For each step. A member can end at most 16 invitations by changing its own owner, since each time uses two of its 32 (OG5). */
const TRIES_MAX = 20;
/** A leader has left no work for our transaction. */
const NO_WORK: readonly string[] = ["workExceeded", "blockFull"];
/** Also if another member has ended its invitation of the key. */
const PASSING_REASONS: readonly string[] = ["notMember", "unknownSender", ...NO_WORK];
const noInvitation = (account: AccountId): string =>
  `not done: this member has used up its invitations, and the new key needs one. Have another member run \`sealstone module consortium invite --account ${account} --seed-file ITS_OWNER_KEY\`, and run this command again`;

interface Handover {
  readonly id: AccountId;
  readonly seedFile: string;
}

/** Makes the key in `seedFile` the owner of the member `id`, and returns its account. Throws CommandFailure. */
export async function changeOwner(member: MemberAccess, { id, seedFile }: Handover): Promise<AccountId> {
  const owner = await (existsSync(seedFile) ? offerToSavedKey : offerToFreshKey)(member, { id, seedFile });
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const isAccepted = await succeeds(accept(member, owner), PASSING_REASONS);
    const listed = (await fetchMembers(member)).members.find((each) => each.member === id);
    if (listed?.owner === owner.id) return owner.id;
    if (isAccepted || listed?.offeredTo !== owner.id)
      throw usageFailure("not done: somebody else with the present owner's key has withdrawn the offer; try again with a new file");
  }
  throw new CommandFailure(
    "liveness",
    `not done: the key could not accept in ${TRIES_MAX} tries; keep ${seedFile}, and run this command again`,
  );
}

async function offerToSavedKey(member: MemberAccess, { id, seedFile }: Handover): Promise<Account> {
  const owner = await readAccount(seedFile);
  if (await hasSent(owner.id, member)) throw usageFailure("this key has been used; name a new file");
  if (await offer(member, id, owner)) return owner;
  throw usageFailure("not done: another member has claimed this key; name a file that does not exist, and the command makes a key");
}

/** A key that has not accepted owns nothing, so only the one whose offer stands is saved. */
async function offerToFreshKey(member: MemberAccess, { id, seedFile }: Handover): Promise<Account> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const seed = generateSeed();
    const owner = accountFromSeed(seed);
    assert(owner !== undefined, "a generated seed has 32 bytes");
    if (!(await offer(member, id, owner))) continue;
    writeSeed(seedFile, seed);
    return owner;
  }
  throw new CommandFailure(
    "liveness",
    `not done: another member has claimed each of ${TRIES_MAX} new keys first, and \`consortium members\` marks it as "offered to"; run this command again, or vote to remove that member`,
  );
}

/** False if another member has offered itself to the key first. From revision 6 none can claim a writer of ours, so the key becomes one.
 *  On an earlier chain that would only show the key to the others sooner. */
async function offer(member: MemberAccess, id: AccountId, owner: Account): Promise<boolean> {
  const { revision = 0 } = answered(await rpcOf(member).status(), member);
  const isProtected = revision >= CHANGES.offersToWriters.revision;
  // If the member has used up its writers, or the block is full, the offer is worth a try without.
  if (isProtected) await succeeds(sendOperations(member, addWriterSlots(id, owner)), ["limitReached", ...NO_WORK]);
  return succeeds(sendRequest(member, { type: "owner", owner: owner.id }), ["memberExists"]);
}

/** OG3: the key accepts with the one request that an invitation allows. Its nonce is given, since each query of an account reserves one. */
async function accept(member: MemberAccess, owner: Account): Promise<void> {
  if (!(await succeeds(invite(member, owner.id), ["limitReached"]))) throw usageFailure(noInvitation(owner.id));
  await sendRequest({ ...member, account: owner }, { type: "owner", owner: owner.id }, { nonce: 0 });
}

/** False if the step fails for one of these reasons. Any other failure is thrown. */
async function succeeds(step: Promise<void>, reasons: readonly string[]): Promise<boolean> {
  try {
    await step;
    return true;
  } catch (error) {
    if (error instanceof NotDone && reasons.includes(error.reason)) return false;
    throw error;
  }
}
