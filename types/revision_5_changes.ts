/** RV2: the changes of revision 5. `CHANGES` of revisions.ts has those of all revisions. */

export const REVISION_5_CHANGES = {
  // The kernel and consensus.

  // Validators and upgrades.

  // Guards, bridges, settlement and custody.

  // Orders and programs.
} as const;
