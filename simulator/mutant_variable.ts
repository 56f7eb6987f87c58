/** The environment variable that names the planted bug for `mutants/preload.ts`. It is here because the package lacks that folder. */

export const MUTANT_VARIABLE = "SEALSTONE_MUTANT";
