/** `sealstone signer`: a validator's remote signer. It has no prebuild, whose shared chunks would bring in code that it never needs. */

import { ignoreStraySignals } from "../command/signals.ts";
import { exitIfUnsupported } from "../node/operator/platform.ts";

await exitIfUnsupported();
ignoreStraySignals();
const { runCommand } = await import("../command/run.ts");
const { runSignerCommandLine } = await import("../node/signer/command_line.ts");
const { blobSigningBytes, decodeAnnouncement } = await import("../exchange/modules/blobs/wire/announcement.ts");

await runCommand({
  name: "signer",
  run: (args) =>
    runSignerCommandLine(args, (chainId, bytes) => {
      const announcement = decodeAnnouncement(bytes);
      return announcement && blobSigningBytes(chainId, announcement);
    }),
});
