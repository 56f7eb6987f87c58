/** The SSZ library needs Node's Buffer whenever a list type is created, for Merkle roots that we never compute. Where Buffer is missing,
 *  a stand-in is installed until `codecs.ts` has loaded all types. It is then removed, so that other code on the page does not find it. */

const host = globalThis as { Buffer?: unknown };

const isLent = host.Buffer === undefined;

export function lend(): void {
  if (isLent) host.Buffer = { from: (memory: ArrayBuffer, start: number, length: number) => new Uint8Array(memory, start, length) };
}

export function takeBack(): void {
  if (isLent) delete host.Buffer;
}

lend();
