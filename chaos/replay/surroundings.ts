/** DB3 The time zone, locale and environment of the fresh process, which differ from those of the command. */

import process from "node:process";

export interface Surroundings {
  readonly timeZone: string;
  readonly locale: string;
}

/** A number, a name and a flag can all be read from it. */
const INVENTED_VALUE = "7";

export function ownSurroundings(): Surroundings {
  const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions();
  return { timeZone, locale };
}

/** The zone is far away and off the full hour, and the locale has digits of its own. */
export function otherSurroundingsVariables(): Readonly<Record<string, string>> {
  const isEast = new Date().getTimezoneOffset() <= -120;
  const locale = ownSurroundings().locale.startsWith("ar") ? "fa_IR.UTF-8" : "ar_EG.UTF-8";
  return { TZ: isEast ? "Pacific/Marquesas" : "Pacific/Chatham", LC_ALL: locale, LANG: locale };
}

/** Removes the command's variables from this process, and gives every other name a value. Packages and the runtime get no invented value,
 *  since many refuse one that they do not know. */
export function invertEnvironment(commandNames: readonly string[]): void {
  const kept = Object.keys(otherSurroundingsVariables());
  const { env } = process;
  for (const name of commandNames) if (!kept.includes(name)) delete env[name];
  process.env = new Proxy(env, {
    get(_, name) {
      const value: unknown = Reflect.get(env, name);
      if (value !== undefined || typeof name !== "string" || commandNames.includes(name)) return value;
      const caller = new Error().stack?.split("\n")[2] ?? "";
      return /\b(node|ext):|[\\/]node_modules[\\/]/.test(caller) ? undefined : INVENTED_VALUE;
    },
    set: (_, name, value) => Reflect.set(env, name, value),
  });
}
