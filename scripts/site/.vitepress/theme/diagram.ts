/** Draws a Mermaid diagram in the browser. Only pages with a diagram load the library. */
import { useData } from "vitepress";
import { defineComponent, h, onMounted, ref, watch } from "vue";

/** Mermaid needs a new element id for each drawing. */
let drawings = 0;

export const Diagram = defineComponent({
  props: { encodedSource: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const svg = ref<string>();
    const getSource = (): string => decodeURIComponent(props.encodedSource);

    async function draw(): Promise<void> {
      const { default: mermaid } = await import("mermaid");
      mermaid.initialize({ startOnLoad: false, theme: isDark.value ? "dark" : "neutral" });
      svg.value = (await mermaid.render(`diagram-${++drawings}`, getSource())).svg;
    }
    onMounted(draw);
    watch([isDark, getSource], draw);

    return () =>
      svg.value === undefined
        ? h("pre", { class: "diagram" }, getSource())
        : h("div", { class: "diagram", innerHTML: svg.value });
  },
});
