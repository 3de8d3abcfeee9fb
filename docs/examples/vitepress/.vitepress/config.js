// Loads <netsplit-lab> on every page, and tells Vue that it is a custom element, not one of its components.
export default {
  title: "A lab in VitePress",
  base: "/vitepress/",
  head: [["script", { src: "http://127.0.0.1:8080/embed.js", defer: "" }]],
  vue: { template: { compilerOptions: { isCustomElement: (tag) => tag === "netsplit-lab" } } },
};
