/** Names of faults, strategies and other choices. The manual spells them in camelCase; snake_case and kebab-case mean the same. */

import { meantHint } from "../../types/near.ts";

export const snakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

export const camelCase = (text: string): string => text.replaceAll(/[_-]([a-z])/g, (_, letter: string) => letter.toUpperCase());

/** The name itself comes first. */
export const spellingsOf = (name: string): readonly string[] => [...new Set([name, snakeCase(name), snakeCase(name).replaceAll("_", "-")])];

/** No name is nearly this long, and comparing costs time. */
const TYPED_LENGTH_MAX = 64;
const SUGGESTIONS_MAX = 3;
const STEM_LETTERS = 4;

/** A suffix for an error message, such as ` (did you mean "kill"?)`. Empty if no name is close. */
export function suggestionFor(typed: unknown, names: readonly string[]): string {
  if (typeof typed !== "string" || typed.length > TYPED_LENGTH_MAX) return "";
  const mistyped = meantHint(camelCase(typed === typed.toUpperCase() ? typed.toLowerCase() : typed), names);
  if (mistyped !== "") return mistyped;
  const related = sharingMostStems(typed, names).slice(0, SUGGESTIONS_MAX);
  return related.length === 0 ? "" : ` (did you mean ${related.map((name) => JSON.stringify(name)).join(" or ")}?)`;
}

/** Finds "equivocatingLeader" for "equivocate", and "voteWithholding" for "withhold_votes". */
function sharingMostStems(typed: string, names: readonly string[]): readonly string[] {
  const stems = stemsOf(typed);
  const sharedBy = (name: string): number => stemsOf(name).filter((stem) => stems.includes(stem)).length;
  const most = Math.max(...names.map(sharedBy));
  return most === 0 ? [] : names.filter((name) => sharedBy(name) === most);
}

const stemsOf = (text: string): readonly string[] =>
  snakeCase(text)
    .split(/[^a-z]+/)
    .filter((word) => word.length >= STEM_LETTERS)
    .map((word) => word.slice(0, STEM_LETTERS));
