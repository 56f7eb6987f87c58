/** The part of blobs in a testnet: senders, and readers who do without f validators. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { findErasureCode, INSTALL_CODE } from "../../node/erasure_code.ts";
import { VALIDATORS_MIN } from "../../wire/layout.ts";
import type { BlobSettings } from "./run.ts";

const [MIB_MAX, SENDERS] = [64, 4];

export const testnet: ModuleTestnet<BlobSettings> = {
  options: {
    blobs: {
      type: "string",
      key: "rate",
      value: "MIB",
      default: "1",
      about: `MiB of blobs per second, up to ${MIB_MAX}, or a fraction such as 0.1; needs @typeberry/native`,
    },
  },
  about: "Senders publish blobs, and readers fetch them back to check data availability.",
  parameters: { feePerKib: 1n, certifyMs: 60_000, keepMs: 86_400_000 },
  plan(values, { application }) {
    const text = values.blobs as string | undefined;
    const mibPerSecond = /^0\.\d+$/.test(text ?? "")
      ? Number(text)
      : integerOf(text, { name: "--blobs", min: 0, max: MIB_MAX, fallback: 0 });
    if (mibPerSecond === 0) return undefined;
    if (application === "null") throw usageFailure("--blobs needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --blobs: a chain with modules always certifies results");
    const traffic = `${mibPerSecond} MiB of blobs a second`;
    return { settings: { mibPerSecond }, accounts: SENDERS, extraAssets: 0, activates: true, offOption: "--blobs 0", traffic };
  },
  workload({ validators }) {
    if (Number(validators) < VALIDATORS_MIN) return { leftOut: `needs ${VALIDATORS_MIN} validators` };
    return findErasureCode() === undefined ? { leftOut: `needs ${INSTALL_CODE}` } : { options: { blobs: "0.02" } };
  },
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startBlobs(settings, context),
};
