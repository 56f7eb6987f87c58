/** A disk that fails reads or syncs. */

import { nameOf } from "../report/words.ts";
import { declareFault } from "./define.ts";
import { choice, flag, oneValidator, withDefault } from "./fields.ts";

export const diskError = declareFault({
  name: "diskError",
  about: "Syncs or reads of the store fail with EIO.",
  fields: {
    ...oneValidator,
    operation: withDefault(choice(["sync", "read"]), "sync", "What fails. Default: sync."),
    once: withDefault(flag, false, "Only the first one fails."),
    reboot: withDefault(flag, false, "The next start already lacks what the failed sync has lost."),
  },
  command: { example: "1", details: "It lasts until heal. A validator that has exited stays down until restart." },
  layer: "disk",
  duration: "lasting",
  unit: "I/O errors",
  process: "mayExit",
  canEndQuorum: true,
  describe: ({ validator, operation, once }) => `${once ? "one" : "each"} ${operation} of ${nameOf(validator)} fails with EIO`,
  label: ({ operation }) => `${operation} error`,
});
