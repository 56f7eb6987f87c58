/** What the main thread and a shard's worker say to each other. Servers are numbered from 1. */

/** The tag of a message to the worker is twice the server's number, and one more to close the server. */
export const requestTagOf = (server: number): number => 2 * server;
export const closeTagOf = (server: number): number => 2 * server + 1;

/** The tag of a reply is the server's number. With this one, the bytes say why the worker ends. */
export const FAILURE_TAG = 0;

export const ENDS = { main: 0, worker: 1 } as const;
