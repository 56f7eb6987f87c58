/** How the model reports a broken rule, and the arithmetic that its parts share. */

export class BrokenRule extends Error {}

export function check(isKept: boolean, rule: string): asserts isKept {
  if (!isKept) throw new BrokenRule(rule);
}

export const percent = ({ lotValue }: { readonly lotValue: number }, rate: number): number => Math.ceil((lotValue * rate) / 100);
