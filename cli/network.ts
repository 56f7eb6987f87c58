/** `sealstone network init`: its options and help. `network_init.ts` does the work, and loads only when the command runs. */

import { type Command, Option } from "commander";
import { FINALITY_OPTION } from "../command/finality_option.ts";
import { withOptions } from "../command/options.ts";
import { REVISION_OPTION } from "../command/revision_option.ts";
import { ENGINE_NAMES, TARGET_OPTIONS } from "../testnet/export/options.ts";
import type { FoundVenue, InitOptions } from "./network_init.ts";

export function addNetwork(program: Command, foundVenue: FoundVenue): Command {
  const network = program.command("network").description("create the keys, genesis and configurations of a new network");
  const init = network
    .command("init")
    .summary("write one folder for each host")
    .description(
      "Write the keys, genesis and configurations of a new network, one folder for each host. Without --hosts, four validators run on this machine. No file is ever overwritten.",
    )
    .argument("<directory>", "a new or empty directory");
  withOptions(init, { ...TARGET_OPTIONS, ...FINALITY_OPTION, ...REVISION_OPTION })
    .option("--name <NAME>", "the name of the chain (default: sealstone)")
    .option(
      "--template <FILE>",
      "a genesis template, as for `sealstone genesis` (default: the asset USD, one funded account, and markets unless you pass --application)",
    )
    .addOption(
      new Option(
        "--venue <FILE>",
        "a venue.yaml, as `sealstone init --venue` writes it; --name, --hosts and --validators override it",
      ).conflicts("template"),
    )
    .option(
      "--round-trip <T>",
      "the longest round trip between two validators, such as 230ms; fixes the timeouts to suit it (default: measured)",
    )
    .option("--application <FILE>", "the code of your own application, which the chain runs from its first block")
    .addOption(new Option("--deploy <ENGINE>", "also write the files of systemd, Docker Compose or Kubernetes").choices(ENGINE_NAMES))
    .action(async (directory: string, options: InitOptions) =>
      (await import("./network_init.ts")).runNetworkInit(directory, options, foundVenue),
    );
  return network;
}
