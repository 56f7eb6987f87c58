/** CU25: the list of a repair, as a file holds it. */

import { type InferShape, t } from "../../../../types/schema/index.ts";
import { custody } from "../api.ts";

const { nextStep: _, ...step } = custody.operations.recover.fields;
const STEPS_MAX = 2 ** 22;

const fields = {
  chainId: t.hash,
  progress: t.u32,
  deficitMax: t.u128,
  unbacked: t.u128,
  /** Closed accounts that the steps need. Whoever applies the list opens them first. */
  openings: t.list(t.object({ account: t.account, asset: t.u32 }), STEPS_MAX),
  steps: t.list(t.object(step), STEPS_MAX),
};

export const repairListSchema = t.object(fields);
export type RepairList = InferShape<typeof fields>;
export type ListedStep = RepairList["steps"][number];
