/** CO2 Makes a stranger able to send an operation: it gets money, and repeats what the operation's sender did before. */

import { FUNDS } from "../../chaos/workload/genesis.ts";
import { operation } from "../../chaos/workload/sending.ts";
import type { AccountId } from "../../types/ids.ts";
import type { Bench, Sending } from "./bench.ts";
import { cheaperOf, type Input, idOf, readdress } from "./inputs.ts";

/** How a stranger gets an operation through. */
export interface Recipe {
  /** Whose inputs these are. */
  readonly author: AccountId;
  readonly setUp: readonly Input[];
  readonly input: Input;
}

export const STRANGERS = Array.from({ length: 272 }, (_, index) => idOf(`stranger ${index}`));
export const [FIRST_STRANGER, SECOND_STRANGER] = STRANGERS as [AccountId, AccountId];

export const sendingOf = ({ author }: Pick<Recipe, "author">, input: Input, sender: AccountId): Sending => ({
  sender,
  slots: readdress(input, { from: author, to: sender }).slots,
});

/** The assets of which the simulator's clients have FUNDS. */
export const fundedAssetsOf = ({ options }: Bench): readonly number[] => [
  ...new Set(options.genesis.balances.flatMap(({ asset, amount }) => (amount === FUNDS ? [asset] : []))),
];

/** One transaction for each asset. The fee asset comes from its richest holder, since its issuer is at the end of its range. */
export function fundingOf(bench: Bench, strangers: readonly AccountId[]): readonly Sending[] {
  const { assets, balances, parameters } = bench.options.genesis;
  const richest = balances
    .filter(({ asset }) => asset === parameters.feeAsset)
    .reduce((most, each) => (each.amount > most.amount ? each : most));
  return fundedAssetsOf(bench).map((asset) => ({
    sender: (asset === parameters.feeAsset ? richest.account : assets.find((each) => each.asset === asset)?.issuer) as AccountId,
    slots: strangers.flatMap((account) => [
      operation("openAccount", { asset, account }),
      operation("transfer", { asset, account, amount: FUNDS }),
    ]),
  }));
}

/** The fewest steps of `setUp` after which the input succeeds. Undefined: no stranger can send it. Call it in a scope, after the funding. */
export function findRecipe(bench: Bench, whole: Recipe): Recipe | undefined {
  const send = (input: Input): boolean => bench.send(sendingOf(whole, input, FIRST_STRANGER)) === "ok";
  const taken: Input[] = [];
  const isFound = bench.scope(() => {
    const succeeds = (): boolean => bench.scope(() => send(whole.input));
    return succeeds() || whole.setUp.some((step) => send(step) && taken.push(step) > 0 && succeeds());
  });
  if (!isFound) return undefined;
  let setUp: readonly Input[] = taken;
  for (const step of taken.toReversed()) {
    const rest = setUp.filter((each) => each !== step);
    const isSpare = bench.scope(() => {
      for (const each of rest) send(each);
      return send(whole.input);
    });
    if (isSpare) setUp = rest;
  }
  return { ...whole, setUp };
}

/** The recipe with 1 in place of each number for which `holds` stays true. So amounts become the least that the module asks for, or stay. */
export function cheapestOf(recipe: Recipe, holds: (recipe: Recipe) => boolean): Recipe {
  let steps = [...recipe.setUp, recipe.input];
  const of = (all: readonly Input[]): Recipe => ({ ...recipe, setUp: all.slice(0, -1), input: all.at(-1) as Input });
  for (let at = steps.length - 1; at >= 0; at--) {
    for (const change of cheaperOf(steps[at] as Input)) {
      const tried = steps.with(at, (steps[at] as Input).with(change));
      if (holds(of(tried))) steps = tried;
    }
  }
  return of(steps);
}
