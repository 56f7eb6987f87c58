/** `sealstone network keys`: makes one operator's keys, and its public file (VF7). It needs no venue file, since that names a contract
 *  which is deployed with these keys. */

import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../command/failure.ts";
import { integerOf } from "../../../command/options.ts";
import { type JsonChoice, printResult } from "../../../command/result.ts";
import { jsonText } from "../../../testnet/export/parts.ts";
import { FIRST_PORTS } from "../../../testnet/export/placement.ts";
import { VALIDATORS_MAX } from "../../../types/limits.ts";
import { NAME } from "../../venue_file/fields.ts";
import { OPERATOR_FORMAT, type OperatorJson, ROLES_MAX, readOperator } from "../../venue_file/operator_file.ts";
import { impliedRolesOf, requireDialable } from "./founding.ts";
import { completeKeys, type Duties, PUBLIC_FILE, publicKeysIn } from "./key_folder.ts";

export interface KeysOptions extends JsonChoice {
  readonly out: string;
  readonly operator?: string;
  readonly host?: string;
  readonly port?: string;
  readonly roles?: string;
}

export async function runKeys(folder: string, options: KeysOptions): Promise<void> {
  const made = await makeKeys(folder, options);
  const names = [...(made.validator === undefined ? [] : ["a validator"]), ...made.roles.map(({ name }) => name)];
  const text = `${folder} has the secret keys of ${names.join(", ")}. Back it up, and give it to nobody.
Send ${options.out} to every other operator. It holds no secret.`;
  printResult(made, { json: options.json, text, pipe: "text" });
}

/** It may run again with other roles or another host, and then keeps all keys. Throws CommandFailure. */
export async function makeKeys(folder: string, options: KeysOptions): Promise<OperatorJson> {
  const duties = dutiesOf(options);
  const kept = join(folder, PUBLIC_FILE);
  const earlier = existsSync(kept) ? await readOperator(kept) : undefined;
  if (existsSync(options.out) && !(await isCopyOf(options.out, earlier)))
    throw usageFailure(`${options.out} exists, and is not the public file of ${folder}; name another with --out`);
  try {
    await completeKeys(folder, duties);
    // The time goes into the chain id, so a second run keeps it, unless the clock was ahead.
    const createdAtMs = Math.min(earlier?.createdAtMs ?? Infinity, Date.now());
    const made: OperatorJson = { format: OPERATOR_FORMAT, createdAtMs, ...(await publicKeysIn(folder, duties)) };
    mkdirSync(dirname(options.out), { recursive: true });
    for (const file of [kept, options.out]) writeFileSync(file, jsonText(made), { flush: true });
    return made;
  } catch (cause) {
    if (cause instanceof CommandFailure || systemCodeOf(cause) === undefined) throw cause;
    throw new CommandFailure("environment", `the operator's files cannot be written: ${messageOf(cause)}`, { cause });
  }
}

async function isCopyOf(file: string, own: OperatorJson | undefined): Promise<boolean> {
  const other = await readOperator(file).catch((error: unknown) => (error instanceof CommandFailure ? undefined : Promise.reject(error)));
  return own !== undefined && JSON.stringify(other?.roles) === JSON.stringify(own.roles);
}

function dutiesOf(options: KeysOptions): Duties {
  const operator = integerOf(options.operator, { name: "--operator", min: 1, max: VALIDATORS_MAX, fallback: 0 }) || undefined;
  const roles = [...new Set([...impliedRolesOf(operator), ...(options.roles?.match(/[^\s,]+/g) ?? [])])];
  const wrong = roles.find((role) => !NAME.isValid(role));
  if (wrong !== undefined) throw usageFailure(`--roles: ${JSON.stringify(wrong)} must be ${NAME.expected}`);
  if (roles.length > ROLES_MAX) throw usageFailure(`--roles: one file holds at most ${ROLES_MAX}`);
  if (roles.length === 0) throw usageFailure("which keys? Give --operator N for a validator, or --roles for others");
  if (options.host === undefined) {
    if ((operator ?? options.port) === undefined) return { operator, node: undefined, roles };
    throw usageFailure("--host is needed: the name or address at which the other operators reach your node");
  }
  // A node cannot listen on a name.
  const host = options.host.toLowerCase().replace(/^localhost$/, "127.0.0.1");
  requireDialable(host, "--host");
  const port = integerOf(options.port, { name: "--port", min: 1, max: 65_535, fallback: FIRST_PORTS.port });
  return { operator, node: { host, port }, roles };
}
