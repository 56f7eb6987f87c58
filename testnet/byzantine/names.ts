/** Reads strategy names on the command line, where any spelling and any unambiguous prefix will do. */

import {
  FAST_STRATEGIES,
  isStrategyFile,
  STRATEGIES,
  type StrategyFile,
  type StrategyName,
  strategyNameOf,
} from "../../chaos/scenario/manifest.ts";
import { snakeCase, suggestionFor } from "../../chaos/scenario/spelling.ts";
import { CommandFailure } from "../../command/failure.ts";

/** Ends all strategies of a validator. */
export const HONEST = "honest";

/** A prefix that also fits an older strategy keeps meaning that one, as scripts expect. */
const LATER_STRATEGIES: readonly StrategyName[] = [
  "wrongCommits",
  "lyingChecker",
  "silentChecker",
  "starvedCommits",
  "uncheckedBatches",
  "workForFollowers",
  "scheduled",
  ...FAST_STRATEGIES,
];

/** The spelling in `status`, which scripts may match. */
export const typedName = (name: StrategyName | StrategyFile): string => (isStrategyFile(name) ? strategyNameOf(name) : snakeCase(name));

/** Parses a comma-separated list; "honest" gives an empty one. Throws CommandFailure "usage" with suggestions. */
export function strategiesOf(text: string): readonly (StrategyName | StrategyFile)[] {
  if (text.toLowerCase() === HONEST) return [];
  return [...new Set(text.split(",").map(strategyOf))];
}

function strategyOf(text: string): StrategyName | StrategyFile {
  if (isStrategyFile(text)) return text;
  const typed = bare(text);
  const exact = STRATEGIES.find((name) => bare(name) === typed);
  if (exact !== undefined) return exact;
  const matches = typed === "" ? [] : STRATEGIES.filter((name) => bare(name).startsWith(typed));
  const older = matches.filter((name) => !LATER_STRATEGIES.includes(name));
  const [first, ...others] = older.length > 0 ? older : matches;
  if (first !== undefined && others.length === 0) return first;
  const quoted = JSON.stringify(text);
  if (first !== undefined) throw usage(`${quoted} may be ${[first, ...others].join(", ")}: type more of it`);
  const suggestion = suggestionFor(text, [...STRATEGIES, HONEST]);
  throw usage(`unknown strategy ${quoted}${suggestion}. There are ${STRATEGIES.join(", ")}, and ${HONEST} to end them`);
}

const bare = (text: string): string => text.toLowerCase().replaceAll(/[^a-z]/g, "");

const usage = (message: string): CommandFailure => new CommandFailure("usage", message);
