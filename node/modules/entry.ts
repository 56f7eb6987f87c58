/** What a node needs of one entry of the module list. The programs in scripts/ pass the list in; node/ imports no module. */

export interface NodeModuleEntry {
  readonly api: { readonly name: string };
}
