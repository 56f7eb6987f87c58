/** What each version of lending changed. Code asks for a rule by its name, and only this file compares the version with a number. */

/** There is no event `holdingSeized`. False where the module is not active. */
export const lacksSeizureEvents = (version: number): boolean => version === 1;
