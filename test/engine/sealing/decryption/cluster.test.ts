/** O1, O2 and O3 of the opening under an adversarial network with f Byzantine validators: whatever they do, all honest validators open everything,
 *  alike and rightly, and nobody honest is blamed. The same with the real group, in fewer runs. */

import t from "tap";
import { fast, LIES, type Lie, noble, type Tested } from "../../../crypto/sealing/support.ts";
import { createPrng } from "../../../support/prng.ts";
import { MISBEHAVIOURS, type Misbehaviour } from "./byzantine.ts";
import { runCluster } from "./cluster.ts";
import { type Keys, keysOf, type Sealed } from "./fixture.ts";

const CLUSTER_SIZES = [4, 7] as const;
const keys = new Map<number, Keys>(CLUSTER_SIZES.map((size) => [size, keysOf(fast, size)]));

/** Everything about a run follows from its seed. */
function runSeed(tested: Tested, given: { readonly size: number; readonly seed: number; readonly keys: Keys; readonly laneMax: number }) {
  const prng = createPrng(given.seed * 31 + given.size);
  const faultCount = Math.floor((given.size - 1) / 3);
  const byzantineValidators = new Map<number, Misbehaviour>();
  while (byzantineValidators.size < faultCount)
    byzantineValidators.set(prng.below(given.size), MISBEHAVIOURS[prng.below(MISBEHAVIOURS.length)] as Misbehaviour);
  const kindOf = (): Sealed => (prng.below(3) > 0 ? "honest" : (LIES[prng.below(LIES.length)] as Lie));
  const lanes = Array.from({ length: 1 + prng.below(3) }, () => Array.from({ length: prng.below(given.laneMax) }, kindOf));
  const fewSealed = prng.below(3) === 0 ? given.laneMax : 0;
  const result = runCluster({
    tested,
    keys: given.keys,
    seed: given.seed,
    lanes,
    config: { fewSealed, offloadMin: given.seed % 2 === 0 ? 0 : given.laneMax, openMs: 100 },
    byzantineValidators,
    dropRate: [0, 0.1, 0.4][prng.below(3)] as number,
    calmMs: 400,
  });
  return { ...result, byzantineValidators, isFew: fewSealed > 0 };
}

for (const size of CLUSTER_SIZES) {
  t.test(
    `O2, O3: ${size} validators, random Byzantine validators, network and ciphertexts, all honest open alike and blame nobody honest`,
    async (t) => {
      const broken: string[] = [];
      for (let seed = 0; seed < 120; seed++) {
        const result = runSeed(fast, { size, seed, keys: keys.get(size) as Keys, laneMax: 12 });
        for (const fault of result.faults) broken.push(`seed ${seed} (${[...result.byzantineValidators].join(" ")}): ${fault}`);
      }
      t.same(broken.slice(0, 10), []);
    },
  );
}

t.test("O2, O3: the noble backend, random runs, all honest open alike and blame nobody honest", async (t) => {
  const real = keysOf(noble, 4);
  for (const seed of [3, 4, 5]) {
    const { faults, byzantineValidators } = runSeed(noble, { size: 4, seed, keys: real, laneMax: 4 });
    t.same(faults, [], `seed ${seed} (${[...byzantineValidators].join(" ")})`);
  }
});

/** Byzantine acts that every run shows, and who blames: an opener or, where few are sealed, everybody. */
const EVIDENT: readonly Misbehaviour[] = [
  "corruptShares",
  "corruptAndDeny",
  "corruptAndProveOther",
  "rubbishProofs",
  "wrongSeeds",
  "falseFailures",
];
for (const misbehaviour of EVIDENT) {
  t.test(`O3: ${misbehaviour} by one of four, everything opens and the Byzantine validator is blamed`, async (t) => {
    const lanes = [Array.from({ length: 12 }, (): Sealed => "honest")];
    // The lowest index is chosen to combine wherever it sent a share.
    const byzantineValidators = new Map([[0, misbehaviour]]);
    const config = { fewSealed: 0, offloadMin: Number.POSITIVE_INFINITY, openMs: 100 };
    const result = runCluster({
      tested: fast,
      keys: keys.get(4) as Keys,
      seed: 9,
      lanes,
      config,
      byzantineValidators,
      dropRate: 0,
      calmMs: 0,
    });
    t.same(result.faults, []);
    t.same([...result.blamed], [0]);
  });
}

t.test("fall-back: one validator dead and one that withholds its shares, of seven, everything opens", async (t) => {
  const lanes = [Array.from({ length: 14 }, (): Sealed => "honest"), ["honest", "wrongHidden", "honest"] satisfies Sealed[]];
  const config = { fewSealed: 0, offloadMin: Number.POSITIVE_INFINITY, openMs: 100 };
  const given = { tested: fast, keys: keys.get(7) as Keys, seed: 2, lanes, config, dropRate: 0, calmMs: 0 };
  const result = runCluster({ ...given, byzantineValidators: new Map<number, Misbehaviour>([[3, "withholdShares"]]), dead: [5] });
  t.same(result.faults, []);
  t.ok(result.endMs < 500, `open after ${result.endMs} ms`);
});
