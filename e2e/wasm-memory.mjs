// Measures a page's wasm memories for the benchmarks.

/** Call before the page loads. */
export async function trackMemories(page) {
  await page.addInitScript(() => {
    // Code that uses a memory has to ask for its buffer.
    const { get } = Object.getOwnPropertyDescriptor(WebAssembly.Memory.prototype, "buffer");
    window.memories = new Set();
    Object.defineProperty(WebAssembly.Memory.prototype, "buffer", {
      get() {
        window.memories.add(this);
        return get.call(this);
      },
    });
  });
}

/** The sum of all wasm memories, which never shrink. */
export const memoryBytes = (page) => page.evaluate(() => [...window.memories].reduce((sum, memory) => sum + memory.buffer.byteLength, 0));
