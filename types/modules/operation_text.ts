/** Decodes long operations for people: the node's transaction details and the explorer show the same thing. */

import type { AccountId } from "../ids.ts";
import type { ModuleApi } from "./declaration.ts";
import { decodePayload } from "./layout.ts";
import type { LongOperation } from "./long_operation.ts";
import { KERNEL_ID, SUBMIT_PLAN, signedPlanCodec } from "./upgrade_plan.ts";

export interface DescribedOperation {
  /** Such as "names.claim". */
  readonly kind: string;
  /** The fields in their JSON form. */
  readonly terms: Readonly<Record<string, string | number | boolean>>;
  /** The values of its fields of the type `t.account`. */
  readonly accounts: readonly AccountId[];
}

/** Uses the first declaration of `apis` by which the payload decodes. Undefined if there is none. */
export function describeLongOperation(
  { module, operation, payload }: LongOperation,
  apis: readonly ModuleApi[],
): DescribedOperation | undefined {
  if (module === KERNEL_ID) return operation === SUBMIT_PLAN ? describePlan(payload) : undefined;
  for (const api of apis) {
    const layout = api.id === module ? Object.values(api.operations)[operation] : undefined;
    const values = layout && decodePayload(layout, payload);
    if (layout === undefined || values === undefined) continue;
    const accounts = Object.entries(layout.fields).flatMap(([name, { kind }]) =>
      kind.type === "account" ? [values[name] as AccountId] : [],
    );
    return { kind: `${api.name}.${layout.name}`, terms: layout.schema.write(values) as DescribedOperation["terms"], accounts };
  }
  return undefined;
}

/** False if `describeLongOperation` finds no account in this operation, whatever its payload. It is far cheaper. */
export const mayNameAccount = ({ module, operation }: Omit<LongOperation, "payload">, apis: readonly ModuleApi[]): boolean =>
  apis.some(
    ({ id, operations }) =>
      id === module && Object.values(Object.values(operations)[operation]?.fields ?? {}).some(({ kind }) => kind.type === "account"),
  );

function describePlan(payload: Uint8Array): DescribedOperation | undefined {
  const signed = signedPlanCodec.decode(payload);
  if (!signed.ok) return undefined;
  const { plan, signatures } = signed.value;
  const modules = plan.modules.map(({ id, version }) => `module ${id} version ${version}`).join(", ");
  const terms = { name: plan.name, sequence: plan.sequence, height: plan.height, modules, signatures: signatures.length };
  return { kind: "kernel.submitPlan", terms, accounts: [] };
}
