/** The settings of VitePress. `../main.ts` writes the pages that it reads. */
import { readFileSync } from "node:fs";
import { defineConfig } from "vitepress";
import { parseContents } from "../../reference/contents.ts";
import { toAnchor } from "../../suite/page-links.ts";
import { search } from "./search.ts";

const contents = parseContents(
  readFileSync(new URL("../../../docs/README.md", import.meta.url), "utf8"),
);

/** The only HTML in a page, as it looks after escaping. It keeps the anchor of a former heading. */
const OLD_ANCHOR = /&lt;a id=&quot;([\w-]+)&quot;&gt;&lt;\/a&gt;/g;

export default defineConfig({
  title: "Triad",
  description: "Durable teams of LLM agents",
  srcDir: ".pages",
  outDir: "dist",
  head: [["link", { rel: "icon", href: "data:," }]],
  ignoreDeadLinks: "localhostLinks",
  // Pages are plain Markdown, so `<id>`, `{ a }` and `{{input}}` are text.
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify: toAnchor },
    config({ renderer: { rules } }) {
      // The style sheet gives a least width to cells with sentences, and none to those with figures.
      rules["td_open"] = (tokens, index, options, _env, renderer) => {
        const words = tokens[index + 1]?.content.split(" ") ?? [];
        if (words.length > 6) tokens[index]?.attrJoin("class", "prose");
        return renderer.renderToken(tokens, index, options);
      };
      for (const name of ["text", "code_inline"]) {
        const render = rules[name];
        if (render) rules[name] = (...args) => render(...args).replaceAll("{{", "&#123;&#123;");
      }
      const { text, fence } = rules;
      if (text) rules.text = (...args) => text(...args).replaceAll(OLD_ANCHOR, '<a id="$1"></a>');
      rules.fence = (tokens, index, ...rest) => {
        const { info, content = "" } = tokens[index] ?? {};
        return info === "mermaid"
          ? `<Diagram encoded-source="${encodeURIComponent(content)}" />`
          : (fence?.(tokens, index, ...rest) ?? "");
      };
    },
  },
  vite: {
    // The search's index is one large file, which is loaded at the first search.
    build: { chunkSizeWarningLimit: 2000 },
    // The workspace's tsconfig.json names a target that this esbuild does not know.
    esbuild: { tsconfigRaw: "{}" },
  },
  themeConfig: {
    nav: [
      { text: "Get started", link: "/start/getting-started" },
      { text: "Reference", link: "/reference/define-agent" },
      { text: "Changelog", link: "/project/CHANGELOG" },
      { text: "Internals", link: "/internals/" },
    ],
    sidebar: contents.map(({ title, pages }, index) => ({
      text: title,
      collapsed: index > 0,
      items: pages.map((page) => ({ text: page.title.replaceAll("`", ""), link: `/${page.path}` })),
    })),
    outline: [2, 3],
    search: { provider: "local", options: search },
  },
});
