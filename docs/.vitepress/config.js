/** The configuration of VitePress. scripts/docs/site/site.ts copies it beside the staged pages, and writes manual.json. */

import { readFileSync } from "node:fs";

const { sidebar, version } = JSON.parse(readFileSync(new URL("manual.json", import.meta.url), "utf8"));

export default {
  title: "Sealstone",
  description: "A Byzantine fault-tolerant consensus cluster",
  head: [["link", { rel: "icon", href: "/icon.svg" }]],
  // The site is read on loopback, and the long gate builds it.
  vite: { build: { minify: false, reportCompressedSize: false } },
  markdown: {
    // The pages are plain Markdown, so `<name>` and `{label}` are text.
    html: false,
    attrs: { disable: true },
    emoji: { enabled: [], shortcuts: {} },
    // Headings get the anchors that they have on GitHub.
    anchor: {
      slugify: (heading) =>
        heading
          .toLowerCase()
          .replace(/[^\p{L}\p{N}\s_-]/gu, "")
          .trim()
          .replace(/\s/g, "-"),
    },
    config(markdown) {
      // Vue would evaluate double braces.
      for (const name of ["text", "code_inline"]) {
        const render = markdown.renderer.rules[name];
        markdown.renderer.rules[name] = (...args) => render(...args).replaceAll("{{", "{<wbr>{");
      }
    },
  },
  themeConfig: {
    sidebar,
    nav: [
      { text: "Quick start", link: "/quick-start" },
      { text: "Reference", link: "/reference/commands" },
      { text: "Exchange", link: "/exchange/" },
      { text: version, link: "/source/CHANGELOG" },
    ],
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        detailedView: true,
        miniSearch: {
          // VitePress sends this function to the browser as text, so it can use nothing from outside.
          searchOptions: { combineWith: "AND", boostDocument: (id) => (/^\/(source|(exchange\/)?reference)\//.test(id) ? 0.4 : 1) },
        },
      },
    },
  },
};
