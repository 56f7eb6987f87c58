/** CM6: the members' requests by name, and those that change no validator set. */

import type { Script, ScriptContext, Step } from "../../../chaos/combined/script.ts";
import type { LegacyOperations } from "../../../chaos/modules/declared.ts";
import { signRequest } from "../../../chaos/modules/member_requests.ts";
import type { Actor } from "../../../chaos/workload/genesis.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import { type MemberOperation, signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { ownersOf } from "./workload.ts";

export const legacyOperations: LegacyOperations = {
  names: ["register", "rotate", "leave", "approve", "address", "owner", "bond", "unbond"] satisfies MemberOperation["type"][],
  nameOfTransaction(bytes) {
    const decoded = bytes[0] === TRANSACTION_KINDS.member ? signedMemberRequestCodec.decode(bytes) : undefined;
    return decoded?.ok === true ? decoded.value.request.operation.type : undefined;
  },
};

export const scripts = (context: ScriptContext): readonly Script[] =>
  ownersOf(context)
    .slice(0, 1)
    .map((owner) => request(context, owner));

function* request({ scenario }: ScriptContext, owner: Actor): Script {
  const ask =
    (operation: MemberOperation): Step =>
    (context) =>
      signRequest(context, owner, operation);
  yield ask({ type: "address", address: "/ip4/127.0.0.1/tcp/9000" });
  yield ask({ type: "owner", owner: owner.account });
  const amount = scenario.members?.parameters.bondMin;
  if (amount === undefined) return;
  yield ask({ type: "bond", amount: 2n * amount });
  yield ask({ type: "unbond", amount });
}
