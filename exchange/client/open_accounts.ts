/** CL52: an id has no checksum, so one that will get money or control must have an open account, and be no program. */

import type { Client } from "../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../client/modules/errors.ts";
import { proveLatestEntry } from "../../client/modules/latest_proof.ts";
import type { AccountId } from "../../types/ids.ts";
import { programs } from "../modules/programs/api.ts";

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
  if (account === client.account) return;
  if (await isProgram(client, account, signal))
    throw refusal(`the ${role} ${account} is a program`, "Name an account that has a key. Pay a program by a call.");
  if (open) return;
  const { feeAsset } = (await client.chain()).genesis.parameters;
  for (const asset of new Set([feeAsset, ...assets])) {
    const { available } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0, signal }), { signal });
    if (available === undefined) continue;
    if (!client.provesTerms || (await client.balance({ account, asset, signal })).isOpen) return;
  }
  throw refusal(`the ${role} ${account} is not open`, "Check the id. If it is right, give `open: true` or --open.");
}

const refusal = (cause: string, advice: string): ClientError =>
  new ClientError(`Nothing was sent, since ${cause}. ${advice}`, { type: "notSent", reason: "payeeNotFound", advice });

/** A program's account is open, and a module's payment reaches it, but its code never learns whose money that is. */
async function isProgram(client: Client, program: AccountId, signal: AbortSignal | undefined): Promise<boolean> {
  const { instances } = client.use(programs).programs;
  const row = await (client.provesTerms ? proveLatestEntry(instances, { program }, signal) : instances.get({ program }, { signal }));
  const isInGenesis = (await client.chain()).genesis.plan?.modules.some(({ id }) => id === programs.id) === true;
  if (!row.ok && row.reason === "moduleInactive" && !isInGenesis) return false;
  return (
    orThrow<{ readonly ok: true; readonly value: unknown }>(row, { what: "Nothing was sent, since the id may be that of a program" })
      .value !== undefined
  );
}
