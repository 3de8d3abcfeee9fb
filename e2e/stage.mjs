// Points at the stage, with or without a scene. Points are `[x, y]` in the window unless stated otherwise.
import { settled } from "./fixtures.mjs";

/** Returns a function from a run position, as in `getState().nodes`, to the window. */
export async function runToWindow(page) {
  await settled(page);
  const [left, top, scaleX, scaleY] = await page.locator(".layers").first().evaluate((layers) => {
    const [x, y, stretchX, stretchY] = (layers.dataset.placement ?? "0 0 1 1").split(" ").map(Number);
    const { a, d, e, f } = layers.querySelector("svg.layer.above").getScreenCTM();
    return [e + x * a, f + y * d, stretchX * a, stretchY * d];
  });
  return ([x, y]) => [left + x * scaleX, top + y * scaleY];
}

/** The button of a node. */
export const nodeButton = (page, id) => page.locator(`.node[aria-label^="${id},"]`).first();

/** The center of a node as it is drawn. */
export async function nodeCenter(page, id) {
  const { x, y, width, height } = await nodeButton(page, id).evaluate((node) => node.querySelector(".reach").getBoundingClientRect().toJSON());
  return [x + width / 2, y + height / 2];
}

/** Returns a handle to a function in the page, which gives the point at a share of the way along a link. */
export const linkPointer = (page) =>
  page.evaluateHandle(() => (from, to, share) => {
    const find = (a, b) => document.querySelector(`.link[aria-label="Link ${a}–${b}"] .route`);
    const [line, along] = find(from, to) ? [find(from, to), share] : [find(to, from), 1 - share];
    const { x, y } = line.getPointAtLength(line.getTotalLength() * along);
    const point = new DOMPoint(x, y).matrixTransform(line.getScreenCTM());
    return [point.x, point.y];
  });

/** The point at a share of the way from one node to another. */
export const onLink = async (page, from, to, share) => (await linkPointer(page)).evaluate((point, way) => point(...way), [from, to, share]);

/** The share of its way that a message has behind it. */
export const progress = (flight, time_us) => 1 - (flight.due_us - time_us) / (flight.due_us - flight.sent_us);

/** A point `distance` pixels to the side of a link. */
export async function besideLink(page, from, to, share, distance) {
  const [[x, y], ahead] = [await onLink(page, from, to, share), await onLink(page, from, to, share + 0.02)];
  const length = Math.hypot(ahead[0] - x, ahead[1] - y);
  return [x - ((ahead[1] - y) / length) * distance, y + ((ahead[0] - x) / length) * distance];
}

/** Drags the mouse through the points. */
export async function dragMouse(page, points, release = true) {
  await page.mouse.move(...points[0]);
  await page.mouse.down();
  for (const point of points.slice(1)) await page.mouse.move(...point, { steps: 6 });
  if (release) await page.mouse.up();
}

/** Drags one finger through the points. Playwright has only taps, but the protocol below it has touches. */
export async function dragFinger(page, points, beforeRelease) {
  const session = await page.context().newCDPSession(page);
  const touch = (type, ...touchPoints) => session.send("Input.dispatchTouchEvent", { type, touchPoints });
  await touch("touchStart", { x: points[0][0], y: points[0][1] });
  for (let index = 1; index < points.length; index += 1) {
    const [[x, y], [toX, toY]] = [points[index - 1], points[index]];
    for (let part = 1; part <= 6; part += 1) await touch("touchMove", { x: x + ((toX - x) * part) / 6, y: y + ((toY - y) * part) / 6 });
  }
  await beforeRelease?.();
  // A finger that lifts while it moves starts a fling, and Chromium swallows a tap that follows it.
  await new Promise((done) => setTimeout(done, 150));
  await touch("touchEnd");
}
