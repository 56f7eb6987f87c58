/** The sizes of the files that users hand to a command or a page, in bytes. */

const MIB = 2 ** 20;

/** For what people write by hand, and for keys. A scenario with the most faults, 10,000, takes 1 MB. */
export const SETTINGS_BYTES_MAX = 2 * MIB;

/** For what programs write, and for tables. Above the largest genesis: 65,536 balances take 12 MB. */
export const FILE_BYTES_MAX = 64 * MIB;

/** For files that grow with a chain: the claims of a million accounts take 150 MB. The runtimes hold no longer text, so no release
 *  wrote one. */
export const LARGE_FILE_BYTES_MAX = 512 * MIB;

/** For the state beside a genesis, which a node holds in memory twice while it starts. A million accounts take 130 MB. */
export const STATE_FILE_BYTES_MAX = 32 * 1024 * MIB;

export const sizeText = (bytes: number): string => (bytes % MIB === 0 ? `${bytes / MIB} MiB` : `${bytes} bytes`);
