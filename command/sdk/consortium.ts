/** What the members of a consortium send to change who belongs to it (OG3, OG4), for the commands and the testnet. */

import { setTimeout as pause } from "node:timers/promises";
import type { Account } from "../../client/keys.ts";
import { followOffers } from "../../client/offers.ts";
import { createRouteCaller } from "../../client/route_caller.ts";
import { signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { hashTransaction } from "../../crypto/hashes.ts";
import type { ValidatorKeys } from "../../crypto/key_file.ts";
import { validatorFromJson } from "../../node/config/genesis_file.ts";
import { loadBlsBackend } from "../../node/machine/bls_backend.ts";
import { publicPartOf } from "../../node/operator/new_genesis.ts";
import { fromHex } from "../../types/bytes.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import {
  keyProofBytes,
  type MemberOperation,
  type MemberRequest,
  memberRequestSigningBytes,
  signedMemberRequestCodec,
} from "../../types/members/member_request.ts";
import { ANY_STORE, isVoter } from "../../types/members/members.ts";
import { membersRoute } from "../../types/members/routes.ts";
import { consortium, NO_MONEY, writerConsentBytes } from "../../types/modules/consortium.ts";
import type { Layout, Values } from "../../types/modules/declaration.ts";
import { encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { buildTransaction, type Operation } from "../../types/transactions/transaction.ts";
import { CommandFailure, usageFailure } from "../failure.ts";
import { accountOfKeys, nextEnvelope } from "./account.ts";
import { printable } from "./client.ts";
import { answered, baseUrlOf, describeFailure, REQUEST_DEADLINE_MS, rpcOf } from "./node_option.ts";

/** A member, and the node through which it acts. */
export interface MemberAccess {
  readonly node: string;
  readonly chainId: ChainId;
  readonly account: Account;
}

export interface Candidate {
  readonly id: AccountId;
  readonly address: string;
  /** Its signed request to register. */
  readonly bytes: Uint8Array;
}

/** A node has refused the transaction, or it has failed in a block. */
export class NotDone extends CommandFailure {
  /** The code of the refusal, or the name of the result. */
  readonly reason: string;

  constructor({ reason, text }: { readonly reason: string; readonly text: string }) {
    super("usage", printable(`not done: ${text}`));
    this.reason = reason;
  }
}

const FOLLOWING = { deadlineMs: 30_000, pauseMsMin: 20, pauseMsMax: 500 };
/** A candidate cannot ask the closed network for its height. */
const NEVER = Height.of(Number.MAX_SAFE_INTEGER);

/** The request to join, which needs no node. Like a founder's, its keys may sign from any store until its first `rotate`. */
export async function candidateOf(keys: ValidatorKeys, { chainId, address }: { readonly chainId: ChainId; readonly address: string }) {
  const account = accountOfKeys(keys);
  const { weight: _, ...publicKeys } = validatorFromJson(await publicPartOf(keys, 1));
  const message = keyProofBytes({ chainId, owner: account.id, store: ANY_STORE });
  const proof = { bls: (await loadBlsBackend()).suite.sign(keys.blsSecretKey, message), ed25519: signEd25519(keys.ed25519Seed, message) };
  const operation = { type: "register", address, keys: publicKeys, store: ANY_STORE, proof } as const;
  const bytes = signRequest(account, { chainId, sender: account.id, nonce: 0, expiryHeight: NEVER, feeMax: 0n, operation });
  return { id: account.id, address, bytes } satisfies Candidate;
}

/** Throws CommandFailure "usage" unless the bytes are a signed request to join this chain. */
export function readCandidate(bytes: Uint8Array, chainId: ChainId): Candidate {
  const decoded = signedMemberRequestCodec.decode(bytes);
  if (!decoded.ok || decoded.value.request.operation.type !== "register") throw usageFailure("this is no request to join a consortium");
  const { request, signature } = decoded.value;
  if (!verifyEd25519(fromHex(request.sender), memberRequestSigningBytes(request), signature))
    throw usageFailure("the request is damaged: its signature does not verify");
  if (request.chainId !== chainId) throw usageFailure(`the request is for the chain ${request.chainId}, and this member runs ${chainId}`);
  return { id: request.sender as AccountId, address: decoded.value.request.operation.address, bytes };
}

/** Casts the member's vote for the candidate. The first voter also invites and registers it. */
export async function admit(member: MemberAccess, { id, bytes }: Candidate): Promise<void> {
  // Read before the members, since another voter may register it at any moment.
  const isUsed = await hasSent(id, member);
  if (!(await fetchMembers(member)).members.some((each) => each.member === id)) {
    if (isUsed) throw usageFailure("this request has been used; the organisation applies again with new keys, by `consortium keygen`");
    await invite(member, id);
    await submit(member, bytes);
  }
  await sendRequest(member, { type: "approve", member: id, isExpulsion: false });
}

/** OG3: lets the account send one request about members. */
export const invite = (member: MemberAccess, account: AccountId): Promise<void> =>
  sendOperations(member, slotsOf(consortium.operations.invite, { account }));

/** Whether the account has used a nonce, so that an invitation gives it no request. */
export async function hasSent(account: AccountId, member: MemberAccess): Promise<boolean> {
  const { nonces } = answered(await rpcOf(member).account({ account, asset: NO_MONEY.parameters.feeAsset }), member);
  return nonces !== undefined && (nonces.base > 0 || nonces.used.length > 0);
}

/** Waits for the chain's first block, which enters the founders into the table. Throws CommandFailure. */
export async function fetchMembers(member: Pick<MemberAccess, "node">) {
  const call = createRouteCaller({ baseUrl: baseUrlOf(member.node), deadlineMs: REQUEST_DEADLINE_MS });
  for (const untilMs = performance.now() + FOLLOWING.deadlineMs; performance.now() < untilMs; await pause(FOLLOWING.pauseMsMax)) {
    const listed = answered(await call(membersRoute, {}), member);
    if (listed.members.length > 0) return listed;
  }
  throw new CommandFailure("liveness", "the node has no block yet; see `sealstone why`, and run this command again");
}

/** E14: the members whose votes count. */
export const votersIn = ({ members }: Awaited<ReturnType<typeof fetchMembers>>): readonly AccountId[] =>
  members.flatMap((each) =>
    isVoter({ ...each, isAdmitted: each.isAdmitted === true }, { isConsortium: true }) ? (each.member as AccountId) : [],
  );

export async function sendRequest(member: MemberAccess, operation: MemberOperation, how: { readonly nonce?: number } = {}): Promise<void> {
  await submit(member, signRequest(member.account, { ...(await envelopeOf(member)), ...how, operation }));
}

/** `id` is the member's, which differs from its account once it has a new owner. */
export const addWriterSlots = (id: AccountId, writer: Account): readonly Operation[] =>
  slotsOf(consortium.operations.addWriter, { account: writer.id, consent: writer.sign(writerConsentBytes(id)) });

export const removeWriterSlots = (account: AccountId): readonly Operation[] => slotsOf(consortium.operations.removeWriter, { account });

/** Sends operations of the module `consortium` in one transaction. Throws CommandFailure unless all succeed. */
export async function sendOperations(member: MemberAccess, operations: readonly Operation[], how: { readonly nonce?: number } = {}) {
  await submit(member, buildTransaction({ payload: { ...(await envelopeOf(member)), ...how, operations }, sign: member.account.sign }));
}

const slotsOf = (layout: Layout, input: Values): readonly Operation[] =>
  encodeLongOperation({ module: consortium.id, operation: layout.number, payload: encodePayload(layout, input) });

const signRequest = (account: Account, request: MemberRequest): Uint8Array =>
  signedMemberRequestCodec.encode({ request, signature: account.sign(memberRequestSigningBytes(request)) });

async function envelopeOf(member: MemberAccess) {
  const { chainId, account } = member;
  const rpc = rpcOf(member);
  const { finalHeight, chainId: served } = answered(await rpc.status(), member);
  if (served !== chainId) throw usageFailure(`${member.node} runs the chain ${served}, and this member belongs to ${chainId}`);
  const status = answered(await rpc.account({ account: account.id, asset: NO_MONEY.parameters.feeAsset }), member);
  return { chainId, sender: account.id, feeMax: 0n, ...nextEnvelope(status, finalHeight) };
}

async function submit(member: MemberAccess, bytes: Uint8Array): Promise<void> {
  const rpc = rpcOf(member);
  const { result } = await followOffers({ transaction: { hash: hashTransaction(bytes), bytes }, viaOf: () => rpc }, FOLLOWING);
  if (result.type === "dropped")
    throw new NotDone({ reason: result.refusal.code, text: `${result.refusal.code}: ${result.refusal.advice}` });
  if (result.type === "failed") {
    const { failure } = result;
    throw new NotDone({ reason: failure.type === "refused" ? failure.code : failure.type, text: describeFailure(failure, member.node) });
  }
  if (result.type !== "executed")
    throw new CommandFailure("liveness", "not done yet, but it may still happen; see `sealstone why`, and run this command again");
  const { code, codeName, operationCodes, operationCodeNames } = result.status;
  if (code === 0) return;
  const at = operationCodes.findIndex((each) => each !== 0);
  const own = Object.values(consortium.errors).find((error) => error.code === operationCodes[at]);
  const reason = own?.name ?? operationCodeNames[at] ?? codeName;
  throw new NotDone({ reason, text: own === undefined ? reason : `${reason}: ${own.advice}` });
}
