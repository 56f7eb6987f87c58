/** ZK14: gives today's handlers the admissions of versions 1 and 2. An upgrade moves none of them, since there may be millions. Each
 *  stays in `owners` until its account opens. */

import type { RollupRecord } from "../api.ts";
import type { Context, Input } from "../state/context.ts";
import { ADMIT_VERSION, type Admission, admissionInOpening, ownersKeyOf } from "./wire_admissions.ts";

interface Reserved {
  readonly id: number;
}

interface Admissions {
  get(key: Admission): Reserved | undefined;
  has(key: Admission): boolean;
  put(key: Admission, value: Reserved): void;
  delete(key: Admission): unknown;
}

/** The table `admissions`, together with the rows of earlier versions. */
export function admissionsOf({ api, changes, tables: { owners, admissions } }: Context): Admissions {
  const earlier: Admissions = {
    get: (key) => (changes.privatePlaces ? owners.get(ownersKeyOf(key)) : undefined),
    has: (key) => owners.has(ownersKeyOf(key)),
    put: (key, value) => owners.put(ownersKeyOf(key), value),
    delete: (key) => owners.delete(ownersKeyOf(key)),
  };
  if (api.version < ADMIT_VERSION) return earlier;
  return {
    get: (key) => admissions.get(key) ?? earlier.get(key),
    has: (key) => admissions.has(key) || earlier.has(key),
    put: (key, value) => admissions.put(key, value),
    delete: (key) => (admissions.has(key) ? admissions : earlier).delete(key),
  };
}

/** Undefined for an `open` that opens its sender's account. */
export function earlierAdmissionIn({ changes, sender }: Context, { operator }: RollupRecord, input: Input<"open">): Admission | undefined {
  return changes.privatePlaces && sender.id === operator ? admissionInOpening(input) : undefined;
}
