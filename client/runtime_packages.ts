/** CL29: loads a package in the background, on Node and Deno alone. */

interface Runtime {
  readonly process?: { readonly versions?: { readonly node?: string } };
  readonly Deno?: { readonly permissions?: { querySync?(permission: { readonly name: string }): { readonly state: string } } };
}

/** Without one of these, Deno would ask the user while it loads the packages. */
const DENO_PERMISSIONS = ["read", "env", "sys", "ffi"];

/** The name is a variable, so that bundlers leave these packages out of pages and Workers. Rejects if the package is not at hand. */
export async function loadPackage<Module>(name: string): Promise<Module> {
  const { process, Deno } = globalThis as Runtime;
  const isAllowed =
    Deno === undefined || DENO_PERMISSIONS.every((each) => Deno.permissions?.querySync?.({ name: each }).state === "granted");
  if (process?.versions?.node === undefined || !isAllowed) throw new Error(`this runtime does not load ${name}`);
  return await import(/* webpackIgnore: true */ /* @vite-ignore */ name);
}

/** Returns a function that starts the load at its first call, and gives the result once there is one. */
export function inBackground<Value>(loadValue: () => Promise<Value>): () => Value | undefined {
  let value: Value | undefined;
  let hasStarted = false;
  return () => {
    if (!hasStarted)
      loadValue().then(
        (loaded) => {
          value = loaded;
        },
        () => undefined,
      );
    hasStarted = true;
    return value;
  };
}
