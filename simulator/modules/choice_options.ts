/** The options by which `simulate` and `chaos` add a declared module to their scenarios. */

export interface ModuleOptions {
  /** As the user gave it. */
  readonly applicationFile?: string | undefined;
  readonly moduleName?: string | undefined;
}

export const MODULE_OPTIONS = {
  application: { type: "string", value: "FILE", about: "also run your own application, with operations drawn from its field types" },
  module: { type: "string", value: "NAME", about: "also run this built-in module, with operations drawn from its field types" },
} as const;

export function moduleOptionsOf(values: {
  readonly application?: string | undefined;
  readonly module?: string | undefined;
}): ModuleOptions {
  return {
    ...(values.application !== undefined && { applicationFile: values.application }),
    ...(values.module !== undefined && { moduleName: values.module }),
  };
}

/** The same options, for a replay command. */
export function moduleArguments({ applicationFile, moduleName }: ModuleOptions): readonly string[] {
  return [
    ...(applicationFile === undefined ? [] : [`--application ${quoted(applicationFile)}`]),
    ...(moduleName === undefined ? [] : [`--module ${moduleName}`]),
  ];
}

/** For a shell. */
export const quoted = (word: string): string => (/^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);
