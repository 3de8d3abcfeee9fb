// Tells Vue that <netsplit-lab> is a custom element, not one of its components.
export default {
  title: "A lab in VitePress",
  base: "/vitepress/",
  vue: { template: { compilerOptions: { isCustomElement: (tag) => tag === "netsplit-lab" } } },
};
