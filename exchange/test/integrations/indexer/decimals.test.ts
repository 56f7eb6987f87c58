/** The indexer's fast decimals against the SDK's. */

import * as fc from "fast-check";
import t from "tap";
import { formatSteps, formatUnits, trimZeros } from "../../../../types/assets/units.ts";
import { addDecimals, decimalOf, formatterOf } from "../../../integrations/indexer/decimals.ts";

const units = fc.bigInt(-(2n ** 128n), 2n ** 128n);
const holds = (property) => fc.assert(property, { seed: 1, numRuns: 200 });

t.test("IX4: decimals are exact at any size", async (t) => {
  const adds = (left, right, digits) =>
    addDecimals(decimalOf(left, digits), decimalOf(right, digits + 2)) === formatUnits(100n * left + right, digits + 2);
  await t.resolves(holds(fc.property(units, units, fc.nat(38), adds)));
  const steps = fc.record({ numerator: fc.bigInt(1n, 5_000n), denominator: fc.constantFrom(1n, 3n, 8n, 10n ** 18n) });
  const formats = (step, count) => formatterOf(step)(count) === trimZeros(formatSteps(BigInt(count), step));
  await t.resolves(holds(fc.property(steps, fc.oneof(fc.integer(), fc.maxSafeInteger()), formats)));
});
