/** The option `--builder`, as `testnet`, `chaos` and `simulate` share it. It loads nothing. */

export const BUILDER_OPTION = {
  builder: { type: "string", value: "FILE", about: "your own builder, which takes the place of the first one or is added" },
} as const;
