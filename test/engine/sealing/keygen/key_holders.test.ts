/** E44: when a key is not dealt again. Holders are numbers; the last test attacks every sharing of random histories. */

import * as fc from "fast-check";
import t from "tap";
import type { KeygenValidator } from "../../../../engine/sealing/keygen/interface.ts";
import { NO_KEY_HOLDERS, needsFreshKey, withOthersExposed, withSharing } from "../../../../engine/sealing/keygen/key_holders.ts";
import { ValidatorIndex } from "../../../../types/ids.ts";

const validatorOf = (number: number): KeygenValidator => ({
  ed25519PublicKey: number.toString(16).padStart(64, "0"),
  sealingPublicKey: new Uint8Array(32).fill(number),
});
const range = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);
const sharingOf = (numbers: readonly number[], revealed: readonly number[] = []) => ({
  holders: numbers.map(validatorOf),
  revealed: revealed.map(ValidatorIndex.of),
});

/** Each of `sets` has held the key in turn, and the last one is about to. */
function isFreshFor(...sets: readonly (readonly number[])[]): boolean {
  const held = sets.slice(0, -1);
  const known = held.reduce((before, set) => withSharing(withOthersExposed(before, set.map(validatorOf)), sharingOf(set)), NO_KEY_HOLDERS);
  return needsFreshKey(known, (sets.at(-1) ?? []).map(validatorOf));
}

t.test("E44: needsFreshKey: by those who have left, and by what the next set tolerates", async (t) => {
  const four = range(4);
  const rows = [
    ["the same keys with other stores", [four, four, four], false],
    ["one of four is replaced", [four, [0, 1, 2, 4]], false],
    ["and then another one", [four, [0, 1, 2, 4], [0, 1, 4, 5]], true],
    ["and then its successor", [four, [0, 1, 2, 4], [0, 1, 2, 5]], true],
    ["one that has left comes back, and another leaves", [range(5), four, range(5), [1, 2, 3, 4]], true],
    ["two of seven leave", [range(7), range(5)], false],
    ["four become seven", [four, range(5), range(7)], false],
    ["four become seven without one of them", [four, range(5), range(8).slice(1)], true],
    ["four become ten, which tolerate the three that open the first sharing", [four, range(5), range(7), range(10)], true],
  ] as const;
  for (const [what, sets, isFresh] of rows) t.equal(isFreshFor(...sets), isFresh, what);
});

t.test("E44: needsFreshKey: a revealed share and a replaced sealing key each count as a holder that has left", async (t) => {
  const known = withSharing(NO_KEY_HOLDERS, sharingOf(range(4), [0]));
  t.notOk(needsFreshKey(known, [4, 1, 2, 3].map(validatorOf)), "the same holder counts once");
  t.ok(needsFreshKey(known, [0, 1, 2, 4].map(validatorOf)));
  const rotated = { ...validatorOf(3), sealingPublicKey: validatorOf(9).sealingPublicKey };
  t.ok(needsFreshKey(known, [...range(3).map(validatorOf), rotated]));
});

t.test("E44: where the key stays, former holders and f of the next set have fewer shares of each sharing than open it", async (t) => {
  const faults = ({ length }: readonly number[]): number => Math.floor((length - 1) / 3);
  const histories = fc.array(fc.subarray([...range(11)], { minLength: 7 }), { minLength: 2, maxLength: 3 });
  const kept = (await fc.sample(histories, { seed: 44, numRuns: 1_000 })).filter((sets) => !isFreshFor(...sets));
  t.ok(kept.length > 50, "enough histories keep the key");
  const opened = kept.filter((sets) =>
    sets.some((set, at) => {
      const gone = set.filter((holder) => sets.slice(at).some((later) => !later.includes(holder)));
      return gone.length + faults(sets.at(-1) ?? []) >= set.length - faults(set);
    }),
  );
  t.same(opened, []);
});
