/** VM14: the programs that `--workload programs:hostile` deploys, for which the chaos scenario waits. Those with odd numbers are valid. */

export const HOSTILE_PROGRAMS = 18;

export const hostileNameOf = (number: number): string => `testnet-hostile-${number}`;
