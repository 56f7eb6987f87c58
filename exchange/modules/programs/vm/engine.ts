/** The part of the runtime's WebAssembly engine that the VM uses. Pure folders compile without the types of any runtime. */

export interface Counter {
  value: number;
}

export interface Engine {
  validate(code: Uint8Array): boolean;
  readonly Module: new (code: Uint8Array) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Readonly<Record<string, unknown>> };
  readonly Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  readonly RuntimeError: new () => Error;
}

declare const WebAssembly: Engine;

export const engine: Engine = WebAssembly;
