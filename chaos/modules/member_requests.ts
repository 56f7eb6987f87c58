/** How a simulated owner signs a request about its member (E13). */

import { hashTransaction } from "../../crypto/hashes.ts";
import { PRICE_MULTIPLE_MAX } from "../../types/fees/prices.ts";
import {
  type MemberOperation,
  memberRequestSigningBytes,
  REQUEST_GAS,
  signedMemberRequestCodec,
} from "../../types/members/member_request.ts";
import { type Actor, feeOf } from "../workload/genesis.ts";
import type { WorkloadContext } from "../workload/module_workload.ts";
import { LATE } from "./clients.ts";
import { choicesOf } from "./declared.ts";

export function signRequest({ scenario, workload: { chainId } }: WorkloadContext, owner: Actor, operation: MemberOperation) {
  const isPriced = choicesOf(scenario.modules).some(({ name }) => name === "fees");
  const feeMax = BigInt((isPriced ? PRICE_MULTIPLE_MAX : 1) * feeOf(REQUEST_GAS));
  const request = { chainId, sender: owner.account, nonce: owner.nonce++, expiryHeight: LATE, feeMax, operation };
  const bytes = signedMemberRequestCodec.encode({ request, signature: owner.sign(memberRequestSigningBytes(request)) });
  return { bytes, hash: hashTransaction(bytes), expiryHeight: LATE };
}
