/** Who ends, who stays, and what operators read when two processes run with one validator's key. */

import t from "tap";
import { createDuplicateNodes } from "../../../node/network/duplicate_nodes.ts";
import type { DuplicateNode } from "../../../p2p/interface.ts";
import { ValidatorIndex } from "../../../types/ids.ts";

const ADDRESS = "/ip4/10.0.0.5/tcp/41234";
const by = (type: DuplicateNode["type"], validator: number, address = ADDRESS): DuplicateNode => ({
  type,
  by: ValidatorIndex.of(validator),
  address,
});

/** One of four validators, with what it has said. */
function createDuplicates(options: { weights?: readonly number[]; linked?: readonly number[]; mayHaveSigned?: boolean } = {}) {
  const given = { weights: [1, 1, 1, 1], linked: [], mayHaveSigned: false, ...options };
  const [taken, warnings]: string[][] = [[], []];
  const state = { linked: given.linked as readonly number[], nowMs: 0 };
  const duplicates = createDuplicateNodes({
    weights: () => given.weights,
    linked: () => state.linked.map(ValidatorIndex.of),
    mayHaveSigned: () => given.mayHaveSigned,
    elapsedMs: () => state.nowMs,
    log: { warn: (_: unknown, text?: string) => void warnings?.push(text ?? "") } as never,
    onTaken: (message) => void taken?.push(message),
  });
  return { duplicates, state, taken: taken ?? [], warnings: warnings ?? [] };
}

t.test("createDuplicateNodes: refused by more than a third and more than are linked, the process ends, once", async (t) => {
  const cases: [name: string, options: Parameters<typeof createDuplicates>[0], refusedBy: number[], isTaken: boolean][] = [
    ["one liar of four", {}, [1], false],
    ["the same one again and again", {}, [1, 1, 1], false],
    ["two of four", {}, [1, 2], true],
    ["two of four, while the third is linked", { linked: [0] }, [1, 2], true],
    ["two, while as many are linked", { weights: [1, 1, 1, 1, 1], linked: [0, 3] }, [1, 2], false],
    ["exactly a third", { weights: [1, 1, 1, 1, 1, 1] }, [1, 2], false],
    ["one that weighs more than a third", { weights: [2, 3, 1, 1] }, [1], true],
  ];
  for (const [name, options, refusedBy, isTaken] of cases) {
    const { duplicates, taken } = createDuplicates(options);
    for (const validator of refusedBy) duplicates.onDuplicate(by("refused", validator));
    t.equal(taken.length, isTaken ? 1 : 0, name);
    for (const validator of refusedBy) duplicates.onDuplicate(by("refused", validator));
    t.equal(taken.length, isTaken ? 1 : 0, `${name}: said once`);
  }
});

t.test("createDuplicateNodes: a validator that takes us after all counts no more among those that refused", async (t) => {
  const { duplicates, taken } = createDuplicates();
  duplicates.onDuplicate(by("refused", 1));
  duplicates.onLinkUp(ValidatorIndex.of(1));
  duplicates.onDuplicate(by("refused", 2));
  t.same(taken, []);
});

t.test(
  "createDuplicateNodes: the reason names the place, the validators and the operator's move; what was signed is not denied",
  async (t) => {
    const newcomer = createDuplicates();
    newcomer.duplicates.onDuplicate(by("refused", 2));
    newcomer.duplicates.onDuplicate({ ...by("refused", 0), address: undefined });
    t.match(newcomer.taken, [
      /from 10\.0\.0\.5 and an unknown address, and v0, v2 were linked with it first; .*has signed nothing.*stop the other/,
    ]);
    // Its links broke, and the other process took its place.
    const displaced = createDuplicates({ mayHaveSigned: true });
    for (const validator of [0, 2]) displaced.duplicates.onDuplicate(by("refused", validator));
    t.notMatch(displaced.taken[0], /signed nothing/);
    t.match(displaced.taken[0], /keep its data directory/);
  },
);

t.test("createDuplicateNodes: a duplicate is logged once a minute, whoever reports it, and one liar cannot fill the log", async (t) => {
  const { duplicates, state, warnings } = createDuplicates({ linked: [0, 1, 2] });
  for (const validator of [0, 1, 2]) duplicates.onDuplicate(by("rival", validator, `/ip4/10.0.0.5/tcp/${40_000 + validator}`));
  t.match(warnings, [/from 10\.0\.0\.5; it was refused and signs nothing: stop it there/]);
  state.nowMs = 60_000;
  duplicates.onDuplicate(by("rival", 0));
  t.equal(warnings.length, 2);
  for (let host = 0; host < 1_000; host++) duplicates.onDuplicate(by("rival", 1, `/ip4/10.1.${host >> 8}.${host & 255}/tcp/1`));
  t.ok(warnings.length < 10, `${warnings.length} lines`);
  duplicates.onDuplicate(by("rival", 2, "/ip4/10.0.0.9/tcp/1"));
  t.match(warnings.at(-1), /from 10\.0\.0\.9/, "others are heard all the same");
});
