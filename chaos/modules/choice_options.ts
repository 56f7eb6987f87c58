/** The options by which `simulate` and `chaos` add a declared module or a builder to their scenarios. */

import { runnable } from "../../command/runnable.ts";
import { BUILDER_OPTION } from "../../node/builder/file_option.ts";

export interface ModuleOptions {
  /** As the user gave it. */
  readonly applicationFile?: string | undefined;
  readonly moduleName?: string | undefined;
  readonly builderFile?: string | undefined;
}

export const MODULE_OPTIONS = {
  application: {
    type: "string",
    value: "FILE",
    about: "also run your own application, with its workload and with operations drawn from its state",
  },
  module: { type: "string", value: "NAME", about: "also run this built-in module, with operations drawn from its field types" },
  ...BUILDER_OPTION,
} as const;

export function moduleOptionsOf(values: {
  readonly application?: string | undefined;
  readonly module?: string | undefined;
  readonly builder?: string | undefined;
}): ModuleOptions {
  return {
    ...(values.application !== undefined && { applicationFile: values.application }),
    ...(values.module !== undefined && { moduleName: values.module }),
    ...(values.builder !== undefined && { builderFile: values.builder }),
  };
}

/** The same options, for a replay command. */
export function moduleArguments({ applicationFile, moduleName, builderFile }: ModuleOptions): readonly string[] {
  return [
    ...(applicationFile === undefined ? [] : [`--application ${quoted(applicationFile)}`]),
    ...(moduleName === undefined ? [] : [`--module ${moduleName}`]),
    ...(builderFile === undefined ? [] : [`--builder ${quoted(builderFile)}`]),
  ];
}

/** DB2. Without a scenario it shrinks what the seeds find. */
export function shrinkCommand(options: ModuleOptions, scenario: string | undefined): string {
  const source = scenario === undefined ? [] : [`--scenario ${quoted(scenario)}`];
  return [runnable("npm run simulate --"), ...moduleArguments(options), ...source, "--shrink"].join(" ");
}

/** For a shell. */
export const quoted = (word: string): string => (/^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);
