/** Nominal types over primitives: a View is not a Height, although both are numbers at run time. */

declare const brand: unique symbol;

/** An exported interface, so that the package's declaration files can name a brand in an inferred type. */
export interface Branded<Name extends string> {
  readonly [brand]: Name;
}

export type Brand<Base, Name extends string> = Base & Branded<Name>;
