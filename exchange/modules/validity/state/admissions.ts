/** ZK14: the operator admits an account, which can then open although the public ids are used up. */

import type { RollupRecord } from "../api.ts";
import { admissionsOf } from "../earlier/admissions.ts";
import { ID_MAX } from "../wire/shapes.ts";
import type { Context, Input } from "./context.ts";

export function admit(context: Context, admission: Input<"admit">) {
  const record = context.tables.rollups.get({ rollup: admission.rollup });
  if (record === undefined) return "rollupNotFound";
  if (record.isRetired) return "rollupRetired";
  if (record.operator !== context.sender.id) return "notOperator";
  return reserveId(context, record, admission);
}

/** An admission takes the next id, so that the ids bound the admissions too. */
export function reserveId(context: Context, record: RollupRecord, admission: Input<"admit">) {
  const { tables, emit } = context;
  const admissions = admissionsOf(context);
  if (tables.owners.has(admission) || admissions.has(admission)) return "accountExists";
  if (record.lastId === ID_MAX) return "rollupFull";
  const id = record.lastId + 1;
  tables.rollups.put({ rollup: admission.rollup }, { ...record, lastId: id });
  admissions.put(admission, { id });
  emit.admitted({ ...admission, id });
  return "ok";
}
