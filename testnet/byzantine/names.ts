/** Parses strategy names as users type them: `equivocating_leader`, `equivocatingLeader`, or an unambiguous part. */

import { CommandFailure } from "../../node/command/failure.ts";
import { STRATEGIES, type StrategyName } from "../../simulator/scenario/manifest.ts";

/** Ends all strategies of a validator. */
export const HONEST = "honest";

/** The spelling of the file names in `simulator/byzantine/`. */
export const typedName = (name: StrategyName): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** Parses a comma-separated list; "honest" gives an empty one. Throws CommandFailure "usage" with suggestions. */
export function strategiesOf(text: string): readonly StrategyName[] {
  if (text.toLowerCase() === HONEST) return [];
  return [...new Set(text.split(",").map(strategyOf))];
}

function strategyOf(text: string): StrategyName {
  const typed = bare(text);
  const exact = STRATEGIES.find((name) => bare(name) === typed);
  if (exact !== undefined) return exact;
  const [first, ...others] = typed === "" ? [] : STRATEGIES.filter((name) => bare(name).startsWith(typed));
  if (first !== undefined && others.length === 0) return first;
  const said = JSON.stringify(text);
  if (first !== undefined) throw usage(`${said} may be ${namesOf([first, ...others])}: type more of it`);
  const near = nearest(text.toLowerCase().split(/[^a-z]+/));
  const hint = near.length === 0 ? "" : ` (did you mean ${namesOf(near)}?)`;
  throw usage(`${said} is no strategy${hint}. There are ${namesOf(STRATEGIES)}, and ${HONEST} to end them`);
}

const bare = (text: string): string => text.toLowerCase().replaceAll(/[^a-z]/g, "");

const namesOf = (names: readonly StrategyName[]): string => names.map(typedName).join(", ");

/** The strategies that share the most words with the input. Words match by their beginning, as "equivocate" and "equivocating" do. */
function nearest(words: readonly string[]): readonly StrategyName[] {
  const sharedBy = (name: StrategyName): number => {
    const parts = typedName(name).split("_");
    return words.filter((word) => parts.some((part) => isAlike(word, part))).length;
  };
  const most = Math.max(...STRATEGIES.map(sharedBy));
  return most === 0 ? [] : STRATEGIES.filter((name) => sharedBy(name) === most);
}

const LETTERS_ALIKE = 4;
const isAlike = (word: string, part: string): boolean =>
  word.length >= LETTERS_ALIKE && word.slice(0, LETTERS_ALIKE) === part.slice(0, LETTERS_ALIKE);

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
