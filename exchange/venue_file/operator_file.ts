/** VF7: the public file that an operator hands over. It comes from another party, and holds no secret. Its operator checks
 *  it against its secrets (VF9) before it runs anything (VF10). */

import * as z from "zod";
import { usageFailure } from "../../command/failure.ts";
import { KEY_FILE_FORMAT } from "../../crypto/key_file.ts";
import { hex, integer, timeMs } from "../../node/config/genesis_file.ts";
import { readJsonFile } from "../../node/config/json_file.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { NAME } from "./fields.ts";

export const OPERATOR_FORMAT = "sealstone-operator-1";
export const ROLES_MAX = 256;

const text = z.string({ error: "must be a text" }).trim().toLowerCase();
const key = (bytes: number) => text.pipe(hex(bytes));

const keys = <Shape extends z.ZodRawShape>(shape: Shape) =>
  z.strictObject(shape, {
    error: (issue) =>
      issue.code === "unrecognized_keys" ? `unknown key ${JSON.stringify(issue.keys[0])}` : `must have ${Object.keys(shape).join(", ")}`,
  });

const role = keys({
  name: text.refine(NAME.isValid, { error: `must be ${NAME.expected}` }),
  account: key(32).optional(),
  evmAddress: text.regex(/^0x[\da-f]{40}$/, { error: 'must be "0x" and 40 hex digits' }).optional(),
}).refine(
  ({ name, account, evmAddress }) => hasAccount(name) === (account !== undefined) && hasEvmKey(name) === (evmAddress !== undefined),
  {
    error: "a witness has account and evmAddress, a relayer or watcher only evmAddress, and any other role only account",
  },
);

const schema = keys({
  format: z.literal(OPERATOR_FORMAT, { error: `must be "${OPERATOR_FORMAT}"; all operators need the same release` }),
  createdAtMs: timeMs,
  node: keys({ host: text, port: integer(1, 65_535) }).optional(),
  // It has no weight, which its operator could raise.
  validator: keys({
    operator: integer(1, VALIDATORS_MAX),
    blsPublicKey: key(48),
    blsPossession: key(96),
    ed25519PublicKey: key(32),
    sealingPublicKey: key(32),
  }).optional(),
  roles: z.array(role, { error: "must be a list" }).max(ROLES_MAX),
}).refine(({ node, validator }) => validator === undefined || node !== undefined, { path: ["node"], error: "a validator needs a host" });

export type OperatorJson = z.output<typeof schema>;
export type Role = OperatorJson["roles"][number];

export interface Operator extends OperatorJson {
  /** Its path, for messages. */
  readonly file: string;
}

export const hasEvmKey = (name: string): boolean => /^((independent-)?witness|relayer|watcher)-\d+$/.test(name);
export const hasAccount = (name: string): boolean => !/^(relayer|watcher)-\d+$/.test(name);

/** Throws CommandFailure "usage", whose message never repeats a secret that was given by mistake. */
export async function readOperator(file: string): Promise<Operator> {
  const what = "the operator's file";
  const content = await readTextFile(file, what);
  const remedy = 'give the public file that "sealstone network keys --out" writes';
  if (content.includes(`"${KEY_FILE_FORMAT}"`) || /^\s*(0x)?[\da-f]{48,64}\s*$/i.test(content))
    throw usageFailure(`${file} holds a secret, which must stay with its operator; ${remedy}`);
  if (!content.includes("sealstone-operator")) throw usageFailure(`${file} is no operator's file; ${remedy}`);
  // With a repeated key, a person could read another value than the one that counts.
  const refuseRepeated = (message: string): never => {
    throw usageFailure(message);
  };
  return { ...(await readJsonFile(file, what, schema, refuseRepeated)), file };
}

/** Validators' operators come first, by their numbers. Throws CommandFailure "usage" if two claim the same number, role, key or port. */
export async function readOperators(files: readonly string[]): Promise<readonly Operator[]> {
  const operators: Operator[] = [];
  const claimants = new Map<string, string>();
  for (const file of files) {
    const operator = await readOperator(file);
    for (const claim of claimsOf(operator)) {
      if (claimants.has(claim)) throw usageFailure(`${claimants.get(claim)} and ${file} both have ${claim}; it may stand only once`);
      claimants.set(claim, file);
    }
    operators.push(operator);
  }
  const rankOf = ({ validator }: Operator): number => validator?.operator ?? VALIDATORS_MAX + 1;
  return operators.sort((left, right) => rankOf(left) - rankOf(right));
}

function claimsOf({ node, validator, roles }: Operator): readonly string[] {
  const ofValidator = validator === undefined ? [] : [validator.blsPublicKey, validator.ed25519PublicKey, validator.sealingPublicKey];
  const ofRoles = roles.flatMap(({ account, evmAddress }) => [account, evmAddress].filter((each) => each !== undefined));
  return [
    ...(validator === undefined ? [] : [`the operator's number ${validator.operator}`]),
    ...roles.map(({ name }) => `the role ${name}`),
    ...[...ofValidator, ...ofRoles].map((each) => `the key ${each}`),
    ...(node === undefined ? [] : [`port ${node.port} of ${node.host}`]),
  ];
}

/** By name: each role, and the operator that holds it. */
export const rolesOf = (operators: readonly Operator[]): ReadonlyMap<string, Role & { readonly holder: Operator }> =>
  new Map(operators.flatMap((holder) => holder.roles.map((each) => [each.name, { ...each, holder }])));
