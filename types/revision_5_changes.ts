/** RV2: the changes of revision 5. `CHANGES` of revisions.ts has those of all revisions. */

export const REVISION_5_CHANGES = {
  // The kernel and consensus.

  // Validators and upgrades.
  checkedPages: {
    revision: 5,
    modules: ["kernel"],
    without: "In an application's handler, a table's list ignores a key prefix and unknown options, and returns other rows.",
  },
  namedReplacements: {
    revision: 5,
    modules: ["kernel"],
    without: "A plan that earlier tools have signed can empty a table that the new version changes, without a word.",
  },

  // Guards, bridges, settlement and custody.
  spotLimitsAtCost: {
    revision: 5,
    modules: ["guards"],
    without: "Others can raise the default loss limit in spot through the price of any holding, so a thief can take most of the funds.",
  },

  // Orders and programs.
} as const;
