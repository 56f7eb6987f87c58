/** `sealstone network keys`, `join` and `run`: their options and help. Their work loads only when they run. */

import { type Command, Option } from "commander";
import { FINALITY_OPTION } from "../../../command/finality_option.ts";
import { withOptions } from "../../../command/options.ts";
import { REVISION_OPTION } from "../../../command/revision_option.ts";
import type { Ending } from "../../../command/sdk/commands.ts";
import { ENGINE_NAMES, TARGET_OPTIONS } from "../../../testnet/export/options.ts";
import { FIRST_PORTS } from "../../../testnet/export/placement.ts";
import type { JoinOptions } from "./join.ts";
import type { KeysOptions } from "./keys.ts";

export function addOperatorCommands(network: Command, ending: Ending): void {
  network
    .command("keys")
    .summary("make one operator's keys, and the public file that it hands over")
    .description(
      "Make one operator's keys, and the public file that it hands over. Run it again to change the roles or the host; no key is ever replaced.",
    )
    .argument("<directory>", "the folder for the secret keys")
    .requiredOption("--out <FILE>", "the public file")
    .option("--operator <N>", "your number, from 1: you run a validator, reporter-N and witness-N")
    .option("--host <HOST>", "the name or address at which the others reach your node; without --operator it is a full node")
    .option("--port <N>", `its peer port (default: ${FIRST_PORTS.port})`)
    .option("--roles <A,B>", "further accounts and programs of the venue file that you hold, such as signer-1,relayer-1")
    .action(async (directory: string, options: KeysOptions) => (await import("./keys.ts")).runKeys(directory, options));
  const join = network
    .command("join")
    .summary("check a genesis, and write one operator's folder")
    .description(
      "Check that a genesis follows from the venue file and the public files, and that these have your keys. Then write the folder of your node and programs.",
    )
    .argument("<directory>", "a new or empty directory")
    .argument("<operators...>", "the public files of all operators, in any order")
    .requiredOption("--keys <DIR>", "your folder from `sealstone network keys`")
    .requiredOption("--venue <FILE>", "the agreed venue.yaml")
    .requiredOption("--genesis <FILE>", "what `sealstone genesis --venue` has written")
    .addOption(new Option("--deploy <ENGINE>", "write the files of systemd, Docker Compose or Kubernetes").choices(ENGINE_NAMES))
    .option("--rpc-port <N>", `the RPC port of your node (default: ${FIRST_PORTS.rpcPort})`)
    .option("--round-trip <T>", "the longest round trip between two validators, such as 230ms (default: measured)")
    .option("--closed <HOST:PORT,...>", "your validator admits only validators, builders and these full nodes, which it dials")
    .option("--no-metrics", "your programs open no port for metrics")
    .option("--ipv6", "containers reach the other hosts over IPv6; a validator's IPv6 address implies it")
    .option("--application <FILE>", "the code of the chain's own application, as given to `sealstone genesis`");
  const revision = { ...REVISION_OPTION.revision, about: "require this revision of the rules (default: that of the genesis)" };
  withOptions(join, { source: TARGET_OPTIONS.source, ...FINALITY_OPTION, revision }).action(
    async (directory: string, files: string[], options: JoinOptions) => (await import("./join.ts")).runJoin(directory, files, options),
  );
  network
    .command("run")
    .summary("run the node and programs of one operator's folder")
    .description(
      "Run the node and programs of one operator's folder until SIGINT or SIGTERM, and print their logs. A program that ends is restarted. If the node ends, this ends with its exit code.",
    )
    .argument("<directory>", "what `sealstone network join` has written without --deploy")
    .action(async (directory: string) => {
      ending.exitCode = await (await import("./run.ts")).runServices(directory);
    });
}
