// Tells a player how much of it the reader can see.

/** @typedef {"far" | "near" | "partly" | "well"} Visibility */

/** A figure is well in view with this share of its height, or of the window's if that is less. */
const WELL_IN_VIEW = 0.4;
const THRESHOLDS = [0, 0.1, 0.2, 0.3, WELL_IN_VIEW + 0.01];

/**
 * Reports each change, and the first visibility before the next frame but one.
 * @param {Element} element
 * @param {(visibility: Visibility) => void} onChange
 * @returns {() => void} Stops watching.
 */
export function watchVisibility(element, onChange) {
  let isNear = true;
  /** @type {Visibility | undefined} */
  let onScreen;
  const report = () => onChange(onScreen ?? (isNear ? "near" : "far"));

  const screen = new IntersectionObserver(
    (entries) => {
      const { isIntersecting, intersectionRect, boundingClientRect } = entries[entries.length - 1];
      const isWell = intersectionRect.height >= WELL_IN_VIEW * Math.min(boundingClientRect.height, innerHeight);
      if (isIntersecting) onScreen = isWell ? "well" : "partly";
      else onScreen = undefined;
      report();
    },
    { threshold: THRESHOLDS },
  );
  const surroundings = new IntersectionObserver(
    (entries) => {
      isNear = entries[entries.length - 1].isIntersecting;
      report();
    },
    { rootMargin: "50% 0px" },
  );
  screen.observe(element);
  surroundings.observe(element);

  return () => {
    screen.disconnect();
    surroundings.disconnect();
  };
}
