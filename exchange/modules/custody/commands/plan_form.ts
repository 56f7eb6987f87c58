/** UP13: the contract, the witnesses and a repair as a plan or a genesis template writes them. */

import * as z from "zod";
import { strict } from "../../../../node/config/named_modules.ts";
import type { PlanDefaults } from "../../../../node/config/plan_defaults.ts";
import { account, assetNumber, converted, type PlanForm } from "../../../../node/config/plan_values.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type AccountId, ZERO_HASH } from "../../../../types/ids.ts";
import type { CustodyParameters } from "../api.ts";
import { parseAddress } from "../crypto/address.ts";
import { findParametersError } from "../wire/parameters.ts";
import { encodeWitnesses, WITNESSES_MAX } from "../wire/terms.ts";

const address = converted(z.unknown(), (given) => parseAddress(given, "it"));
const witness = strict({ account: account.transform((id) => id as AccountId), address });
const listError = `must be a list of 1 to ${WITNESSES_MAX} witnesses, each { "account", "address" }`;
const hasPrefix = (json: unknown): boolean => typeof json === "string" && /^\s*0x/i.test(json);

export const planForm: PlanForm<CustodyParameters> = {
  fields: {
    asset: { example: "USD", isReadable: (json) => typeof json === "string", schemaOf: ({ names }) => assetNumber(names) },
    contract: { example: "0xCONTRACT", isReadable: hasPrefix, schemaOf: () => address.transform((text) => text.slice(2)) },
    token: { example: "0xTOKEN", isReadable: hasPrefix, schemaOf: () => address.transform((text) => text.slice(2)) },
    witnesses: {
      example: [{ account: "ACCOUNT", address: "0xADDRESS" }],
      isReadable: (json) => typeof json !== "string",
      schemaOf: () =>
        z
          .array(witness, { error: listError })
          .max(WITNESSES_MAX, { error: listError })
          .transform((list) => toHex(encodeWitnesses(list))),
    },
    repairHash: {
      example: ZERO_HASH,
      isReadable: hasPrefix,
      schemaOf: () => z.string().transform((text) => text.trim().slice(2).toLowerCase()),
    },
  },
  // Version 1 cannot read the contract that `custody deploy` deploys.
  templateVersion: 2,
  examples: { decimals: 6, evmChainId: 1 },
  check(values) {
    const error = findParametersError(values);
    if (error !== undefined) throw new InputError(error);
  },
  note: "Deploy the contract first, with the same witnesses. Name an asset whose number is free; the module registers it.",
};

export const planDefaults: PlanDefaults = () => ({
  repair: 0,
  repairCount: 0,
  repairHash: ZERO_HASH,
  token: new Uint8Array(0),
  withdrawalFeeMax: 0n,
});
