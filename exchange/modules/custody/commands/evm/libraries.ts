/** Loads the optional peers of custody, and declares the little that is used of them. */

import { createRequire } from "node:module";
import { CommandFailure } from "../../../../../command/failure.ts";
import { findPeer, findPeerFolder } from "../../../../../command/peers.ts";

export interface TypedData {
  readonly domain: object;
  readonly types: object;
  readonly primaryType: string;
  readonly message: object;
}

export interface ViemAccount {
  readonly address: string;
  signTransaction(transaction: object): Promise<string>;
  signTypedData(data: TypedData): Promise<string>;
}

interface Libraries {
  readonly "viem/accounts": { privateKeyToAccount(key: string): ViemAccount };
  readonly "viem/utils": {
    keccak256(hex: string): string;
    getContractAddress(creation: { readonly from: string; readonly nonce: bigint }): string;
    parseAbi(signatures: readonly string[]): unknown;
    encodeFunctionData(call: { readonly abi: unknown; readonly args: readonly unknown[] }): string;
    encodeDeployData(call: { readonly abi: unknown; readonly bytecode: string; readonly args: readonly unknown[] }): string;
    recoverTypedDataAddress(data: TypedData & { readonly signature: string }): Promise<string>;
  };
  readonly solc: {
    compile(input: string): string;
  };
}

const loaded = new Map<string, unknown>();

/** Throws CommandFailure "environment" if the library is not installed. */
export function loadLibrary<Name extends keyof Libraries>(specifier: Name): Libraries[Name] {
  if (!loaded.has(specifier)) {
    requirePeers([specifier.replace(/\/.*/, "")]);
    const file = findPeer(specifier) ?? specifier;
    loaded.set(specifier, createRequire(file)(file));
  }
  return loaded.get(specifier) as Libraries[Name];
}

/** Their folders. Throws CommandFailure "environment", which names all that are missing. */
export function requirePeers(names: readonly string[]): readonly string[] {
  const missing = names.filter((name) => findPeerFolder(name) === undefined);
  if (missing.length === 0) return names.flatMap((name) => findPeerFolder(name) ?? []);
  throw new CommandFailure("environment", `custody needs ${missing.join(", ")}. Install with: sealstone install ${missing.join(" ")}`);
}
