/** What each builder of a testnet runs. */

export interface BuilderChoice {
  readonly strategy: "plain" | "aggressive";
  /** Absolute: the user's file that composes its blocks. */
  readonly file?: string;
}

export interface GivenBuilder extends BuilderChoice {
  /** The seed of the builder's Ed25519 key. */
  readonly seed: Uint8Array;
  /** Its bids name a transaction that nobody holds. */
  readonly bidsUnheld: boolean;
}

/** Both strategies compete as soon as there are two builders. `builderFile` is that of the first. */
export function builderChoiceOf(
  index: number,
  plan: { readonly given?: readonly GivenBuilder[] | undefined; readonly builderFile?: string | undefined },
): BuilderChoice {
  const { strategy = index % 2 === 0 ? "plain" : "aggressive", file = index === 0 ? plan.builderFile : undefined } =
    plan.given?.[index] ?? {};
  return file === undefined ? { strategy } : { strategy, file };
}
