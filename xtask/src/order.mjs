// Finds an order of a wasm's functions in which similar ones are neighbors. Brotli pays for each match by its distance, and picks its
// code tables block by block, so the same functions compress better that way.

/** Functions are compared by the byte strings of this length that they share. */
const GRAM = 6;
/** A string that more functions have says nothing about any of them. */
const COMMON = 300;
const SECTION = { custom: 0, code: 10 };
const HEADER_BYTES = 8;

/** Reads numbers (LEB128), and strings of bytes that follow their length. */
function reader(bytes, at) {
  const number = () => (bytes[at] < 128 ? bytes[at++] : bytes[at++] - 128 + 128 * number());
  return { number, sized: (length = number()) => bytes.subarray(at, (at += length)), isDone: () => at >= bytes.length };
}

/** The id and the content of each section. */
function* sections(wasm) {
  for (const { number, sized, isDone } = reader(wasm, HEADER_BYTES); !isDone(); ) yield [number(), sized()];
}

/** A wasm without its custom sections: names, and notes of the tools that made it. */
export function stripped(wasm) {
  const kept = [...sections(wasm)].filter(([id]) => id !== SECTION.custom);
  return Buffer.concat([wasm.subarray(0, HEADER_BYTES), ...kept.flatMap(([id, content]) => [Buffer.from([id, ...leb128(content.length)]), content])]);
}

/** The bodies of the functions that a wasm defines. */
function bodies(wasm) {
  const { number, sized } = reader(new Map(sections(wasm)).get(SECTION.code) ?? [0], 0);
  return Array.from({ length: number() }, () => sized());
}

/** The new position of each body. Greedy: next comes the one that shares most with those just before it. */
function positions(bodies) {
  const grams = bodies.map((body) => new Set(Array.from({ length: body.length - GRAM + 1 }, (_, at) => body.readUIntLE(at, GRAM))));
  const holders = new Map();
  grams.forEach((own, index) => own.forEach((gram) => holders.get(gram)?.push(index) ?? holders.set(gram, [index])));
  // These constants were tuned on the main file.
  const scales = grams.map((own) => 1 / Math.sqrt((own.size + 8) * Math.sqrt(own.size + 8)));
  const fading = (body) => 1600 / (2000 + body.length);
  const [shared, left, placed] = [new Float64Array(bodies.length), new Set(bodies.keys()), []];
  for (let position = 0; left.size > 0; position += 1) {
    let [best] = left;
    for (const index of left) if (shared[index] * scales[index] > shared[best] * scales[best]) best = index;
    left.delete(best);
    placed[best] = position;
    for (const index of left) shared[index] *= fading(bodies[best]);
    for (const gram of grams[best]) {
      const others = holders.get(gram);
      if (others.length < COMMON) for (const index of others) shared[index] += 1 / Math.sqrt(others.length);
    }
  }
  return placed;
}

const leb128 = (value) => (value < 128 ? [value] : [(value & 127) | 128, ...leb128(value >> 7)]);
const sized = (bytes) => [...leb128(bytes.length), ...bytes];

/** A wasm without names that has `count` functions, imports included, with names that sort in that order. */
export function namedInOrder(wasm, count) {
  const placed = positions(bodies(Buffer.from(wasm)));
  const name = (position) => sized(Buffer.from(`f${String(position).padStart(6, "0")}`));
  const names = placed.flatMap((position, index) => [...leb128(count - placed.length + index), ...name(position)]);
  const section = [...sized(Buffer.from("name")), 1, ...sized([...leb128(placed.length), ...names])];
  return Buffer.concat([wasm, Buffer.from([SECTION.custom, ...sized(section)])]);
}
