/** OG8: the development chain as a consortium. Its validators' keys are those of the public accounts, so account i is member i. */

import { CommandFailure } from "../../command/failure.ts";
import type { Genesis } from "../../types/genesis.ts";
import { CONSORTIUM_MEMBERS, consortium, withoutMoney } from "../../types/modules/consortium.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";

/** Nobody should wait for a vote's effect on a testnet. */
const MEMBERS = { ...CONSORTIUM_MEMBERS, epochMsMin: 500, absentMs: 2_000 };

export const activatesConsortium = (activated: readonly { readonly api: object }[] = []): boolean =>
  activated.some(({ api }) => api === consortium);

/** `plain` has every node as a validator, and only the plan of the modules and the application. The last `candidates` are no founders. */
export function asConsortium({ markets: _, ...plain }: Genesis, candidates = 0): Genesis {
  const validators = plain.validators.slice(0, plain.validators.length - candidates);
  return withoutMoney({ ...plain, parameters: { ...plain.parameters, sealingSuite: SEALING_SUITES.none }, validators, members: MEMBERS });
}

export const onlyWithUp = (): CommandFailure =>
  new CommandFailure("usage", "a consortium has no load to measure; start it with `testnet up --module consortium`, or use `chaos`");

/** The weight of each node at genesis. `changeMembers` keeps it up to date. */
export const foundersOf = ({
  validators,
  candidates = 0,
}: {
  readonly validators: number;
  readonly candidates?: number | undefined;
}): number[] => Array.from({ length: validators }, (_, node) => Number(node < validators - candidates));
