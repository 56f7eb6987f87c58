/** CL52: an id has no checksum, so one that will get money or control must have an open account. */

import type { AccountId } from "../../types/ids.ts";
import type { Client } from "./client.ts";
import { ClientError, inputError, show } from "./errors.ts";

export interface OpenOption {
  /** Accepts an id that has no open account yet. */
  readonly open?: boolean | undefined;
}

export interface NamedAccount extends OpenOption {
  readonly account: AccountId;
  /** For the message, such as "safe account". */
  readonly role: string;
  /** An account in one of these counts, as does one in the fee asset. */
  readonly assets?: readonly number[] | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** Throws ClientError "payeeNotFound". The client's own account needs no check. */
export async function checkIsOpen(client: Client, { account, role, assets = [], open = false, signal }: NamedAccount): Promise<void> {
  if (typeof open !== "boolean") throw inputError(`\`open\` must be true or false, not ${show(open)}.`);
  if (open || account === client.account) return;
  const { feeAsset } = (await client.chain()).genesis.parameters;
  for (const asset of new Set([feeAsset, ...assets])) {
    const { available } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0, signal }), { signal });
    if (available === undefined) continue;
    if (!client.provesTerms || (await client.balance({ account, asset, signal })).isOpen) return;
  }
  const advice = "Check the id. If it is right, give `open: true` or --open.";
  throw new ClientError(`Nothing was sent, since the ${role} ${account} is not open. ${advice}`, {
    type: "notSent",
    reason: "payeeNotFound",
    advice,
  });
}
