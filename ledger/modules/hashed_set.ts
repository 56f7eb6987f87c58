/** MK32: a validator set with its hash, which is computed once for each set. */

import { validatorSetContext } from "../../crypto/hashes.ts";
import type { ValidatorSet, ValidatorSetContext } from "../../types/votes/validator_set.ts";

const contexts = new WeakMap<ValidatorSet, ValidatorSetContext>();

export function hashedSetOf(set: ValidatorSet): ValidatorSetContext {
  const context = contexts.get(set) ?? validatorSetContext({ epoch: set.epoch, validators: set.validators });
  contexts.set(set, context);
  return context;
}
