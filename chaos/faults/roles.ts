/** The roles that a scenario can name in place of a validator's index (SC16). */

/** `others`: the validators that the fault does not name in any other way. */
export type Role = "leader" | "random" | "minority" | "others";
export type Target = number | Role;

/** The fields of an action that name a role, as the file has them. */
export interface Targets {
  readonly validator?: Role;
  readonly from?: readonly Target[];
  readonly to?: readonly Target[];
  readonly groups?: readonly (readonly Target[])[];
}

/** The action as the file names it, with roles among its indices. */
export type Named<Action> = Action extends unknown
  ? { readonly [Key in keyof Action]: Key extends keyof Targets ? Action[Key] | NonNullable<Targets[Key]> : Action[Key] }
  : never;
