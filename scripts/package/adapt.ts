/** What the package needs beyond the bundler's output. */

/** Rewrites the names of files that are found by their URL, such as those of worker threads. Replaces `npm run testnet -- …` with
 *  `sealstone testnet …` in help texts and messages. */
export function adapted(bundled: string): string {
  return bundled
    .replace(/(new URL\("[^"]+)\.ts"/g, '$1.js"')
    .replace(/npm run (\w+) -- ?/g, "sealstone $1 ")
    .replace(/ +\(with Deno: deno task [^)]*\)/g, "");
}
