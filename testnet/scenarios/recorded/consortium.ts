/** OG8: in a consortium the accounts of a scenario's clients are writers of the founders. */

import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { isConsortiumRun } from "../../../chaos/workload/genesis.ts";
import type { ClientSuite, FundedAccount, ScenarioCluster } from "./suite.ts";

/** The scenario's own requests count their nonces from 0, and the SDK goes on above the highest that is used. */
const FIRST_NONCE = 128;

/** The suite, with a `setUp` that first makes account i a writer of founder i mod `seats`. */
export function withWriters(suite: ClientSuite, scenario: Scenario, serving: () => readonly { readonly rpc: string }[]): ClientSuite {
  if (!isConsortiumRun(scenario)) return suite;
  const seats = scenario.members?.seats ?? 0;
  async function setUp(cluster: ScenarioCluster): Promise<unknown> {
    const { addWriterSlots, sendOperations } = await import("../../../command/sdk/consortium.ts");
    const add = (account: FundedAccount, index: number): Promise<void> => {
      const slots = cluster.accounts.filter((_, at) => at % seats === index).flatMap((writer) => addWriterSlots(account.id, writer));
      return sendOperations({ node: serving()[0]?.rpc ?? "", chainId: cluster.chainId, account }, slots, { nonce: FIRST_NONCE });
    };
    await Promise.all(cluster.members.slice(0, seats).map(add));
    return suite.setUp?.(cluster);
  }
  return { ...suite, setUp };
}
