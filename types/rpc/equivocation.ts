/** R12: a node's evidence against a validator, as its status shows it. */

import { type Infer, t } from "../schema/index.ts";
import { blockHash, count, height, LIST_MAX, validator } from "./values.ts";

const SIGNATURE_BYTES_MAX = 96;

const signed = t.object({
  kind: t.string.describe('"proposal", or the kind of a vote'),
  height,
  blockHash,
  signature: t.hex(SIGNATURE_BYTES_MAX),
});

const equivocation = t.object({ validator, epoch: count, view: count, first: signed, second: signed });
export type Equivocation = Infer<typeof equivocation>;

export const equivocations = t.list(equivocation, LIST_MAX);

/** For each accused validator the earliest evidence, with the index of a node that has it. `reports` is by node. */
export function earliestEquivocations(
  reports: readonly (readonly Equivocation[] | undefined)[],
): readonly (Equivocation & { readonly witness: number })[] {
  const all = reports.flatMap((report = [], witness) => report.map((each) => ({ ...each, witness })));
  all.sort((left, right) => left.validator - right.validator || left.epoch - right.epoch || left.view - right.view);
  return all.filter((each, at) => each.validator !== all[at - 1]?.validator);
}
