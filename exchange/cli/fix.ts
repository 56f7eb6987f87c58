/** `sealstone fix`: a FIX 4.4 order-entry gateway that runs at the trader's. */

import type { Command } from "commander";
import { EXIT_CODES } from "../../command/failure.ts";
import { withTrustOptions } from "../../command/sdk/client.ts";
import type { Ending } from "../../command/sdk/commands.ts";
import { metricsOption } from "../../command/sdk/fee_funds/watch.ts";
import { baseUrlOf } from "../../command/sdk/node_option.ts";
import { fromOption } from "../../command/sdk/testnet_account.ts";
import type { FixChoice } from "../integrations/fix/run.ts";

export function addFix(program: Command, ending: Ending): void {
  withTrustOptions(program.command("fix"))
    .description("run a FIX 4.4 order-entry gateway for spot and perpetuals; needs jspurefix")
    .requiredOption("--data <directory>", "where it keeps sequence numbers, orders and reports across restarts")
    .option("--seed-file <file>", "the key that signs orders, best an agent's; default: SEALSTONE_SEED")
    .addOption(fromOption())
    .option("--other-node <urls...>", "further nodes to fail over to", (url, before: readonly string[] = []) => [
      ...before,
      baseUrlOf(url, "--other-node"),
    ])
    .option("--host <address>", "the IP address to listen on; any but loopback needs a password", "127.0.0.1")
    .option("--port <number>", "the port to listen on; 0 takes a free one", "9878")
    .option("--password-file <file>", "holds the Password (554) that a Logon must have; default: SEALSTONE_FIX_PASSWORD")
    .option("--comp-id <id>", "the gateway's CompID, which is the client's TargetCompID", "SEALSTONE")
    .option("--client-comp-id <id>", "the client's SenderCompID", "CLIENT")
    .option("--cancel-on-disconnect", "cancel the session's orders whenever it ends, except for its daily reset")
    .option(
      "--reset-time <time>",
      'when the client may start a new trading day: a time in UTC, "17:00 America/New_York", or never',
      "00:00",
    )
    .addOption(metricsOption())
    .action(async (choice: FixChoice) => {
      // Every command loads this file, and only this one needs the gateway.
      const { runFix } = await import("../integrations/fix/run.ts");
      if (!(await runFix(choice))) ending.exitCode = EXIT_CODES.liveness;
    });
}
