/** RV2: the changes of revision 5. `CHANGES` of revisions.ts has those of all revisions. */

export const REVISION_5_CHANGES = {
  // The kernel and consensus.

  // Validators and upgrades.

  // Guards, bridges, settlement and custody.
  spotLimitsAtCost: {
    revision: 5,
    modules: ["guards"],
    without: "Others can raise the default loss limit in spot through the price of any holding, so a thief can take most of the funds.",
  },

  // Orders and programs.
} as const;
