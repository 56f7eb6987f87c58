/** CL53: which host names are this machine, and the variables of the environment that send requests through a proxy. */

type Variables = Readonly<Record<string, string | undefined>>;

const PROXY_VARIABLES = ["HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY"].flatMap((name) => [name, name.toLowerCase()]);
/** Node knows no ranges, and wants the brackets. */
const LOOPBACK_ENTRIES = ["localhost", "127.0.0.1", "127.0.0.0/8", "::1", "[::1]"];

/** `name` is the host as a URL has it. */
export const isLoopbackName = (name: string): boolean => /^(localhost|127(\.\d{1,3}){3}|\[::1\])$/i.test(name);

export const hasProxy = (variables: Variables): boolean => PROXY_VARIABLES.some((name) => (variables[name] ?? "") !== "");

/** The variables to set, so that loopback is exempt from a proxy. The runtimes prefer different spellings, so both get all entries. */
export function loopbackExemptionOf(variables: Variables): Variables {
  if (!hasProxy(variables)) return {};
  const given = [variables.NO_PROXY, variables.no_proxy].flatMap((list) => list?.split(/[,\s]+/) ?? []).filter((entry) => entry !== "");
  // Node takes the star only if it stands alone.
  const list = given.includes("*") ? "*" : [...new Set([...given, ...LOOPBACK_ENTRIES])].join(",");
  return { NO_PROXY: list, no_proxy: list };
}
