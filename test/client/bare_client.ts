/** Runs as a worker that has no more globals than a browser: loads the client there and does what a wallet does. */

import { parentPort, workerData } from "node:worker_threads";
import type { AccountStatus, KeyProof } from "../../client/answers.ts";
import type { ChainTrust } from "../../client/certified_header.ts";
import type { Operation } from "../../types/transactions/transaction.ts";

export interface BareTask {
  readonly trust: ChainTrust;
  readonly keyProof: KeyProof;
  readonly shown: Pick<AccountStatus, "account" | "asset" | "certified">;
  readonly seed: Uint8Array;
  readonly operation: Operation;
}

export interface BareResult {
  /** An open transaction, for comparison. */
  readonly open: Uint8Array;
  readonly isSealed: boolean;
  readonly isBundled: boolean;
  readonly available: bigint | undefined;
}

/** `Deno` stays: its own modules need it. */
const FOREIGN = ["process", "Buffer", "global", "setImmediate", "clearImmediate"];

async function run({ trust, keyProof, shown, seed, operation }: BareTask): Promise<BareResult> {
  for (const name of FOREIGN) Reflect.deleteProperty(globalThis, name);
  const { accountFromSeed } = await import("../../client/keys.ts");
  const { signOpen } = await import("../../client/open.ts");
  const { sealTransaction } = await import("../../client/seal.ts");
  const { prepareBundle } = await import("../../client/bundles.ts");
  const { verifyKeyProof } = await import("../../client/key_proof.ts");
  const { verifyAccount } = await import("../../client/account_proof.ts");
  await Promise.all([import("../../client/rpc.ts"), import("../../client/follow.ts"), import("../../client/genesis.ts")]);
  const left = FOREIGN.filter((name) => name in globalThis);
  if (left.length > 0) throw new Error(`there is ${left.join(", ")}`);

  const account = accountFromSeed(seed);
  const proven = verifyKeyProof(keyProof, trust);
  const verdict = verifyAccount(shown, trust);
  if (account === undefined || !proven.ok || !verdict.ok) throw new Error("account, key and proof are right");
  const { height } = proven.header;
  const common = { account, chainId: trust.chainId, nonce: 0, expiryHeight: height, operations: [operation] };
  const open = signOpen({ ...common, feeMax: 9n });
  if (!open.ok) throw new Error(open.reason);
  const sealed = sealTransaction({ ...common, key: proven.key, gasLimit: 1, fee: 9 });
  const bundle = prepareBundle({ transactions: [open.transaction], from: height, to: height, tip: 1n, rules: 2 });
  return { open: open.transaction.bytes, isSealed: sealed.ok, isBundled: bundle.ok, available: verdict.available };
}

run(workerData as BareTask).then(
  (result) => parentPort?.postMessage({ result }),
  (error: unknown) => parentPort?.postMessage({ error: String(error) }),
);
