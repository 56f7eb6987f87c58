/** The funded accounts of a scenario's recorded clients. Their keys follow from its seed. */

import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { type GenesisHooks, isConsortiumRun, validatorKeysOf } from "../../../chaos/workload/genesis.ts";
import { createEd25519Signer, ed25519PublicKeyOf } from "../../../crypto/ed25519_sodium.ts";
import { toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { CLIENTS_MAX, type FundedAccount } from "./suite.ts";

export function clientAccountsOf({ seed: scenarioSeed, workload }: Scenario): readonly FundedAccount[] {
  const stream = createStream(scenarioSeed, "recorded clients' keys");
  return Array.from({ length: workload.hasOutsideClients === true ? CLIENTS_MAX : (workload.consistency?.clients ?? 0) }, () =>
    accountOf(stream.bytes(32)),
  );
}

export const memberAccountsOf = (scenario: Scenario): readonly FundedAccount[] =>
  isConsortiumRun(scenario) ? validatorKeysOf(scenario).map(accountOf) : [];

const accountOf = (seed: Uint8Array): FundedAccount => ({
  id: toHex<AccountId>(ed25519PublicKeyOf(seed)),
  seed,
  sign: createEd25519Signer(seed),
});

export const CLIENTS_GENESIS: GenesisHooks = {
  genesis: ({ scenario }) => ({ spenders: clientAccountsOf(scenario).map(({ id }) => ({ account: id })) }),
};
