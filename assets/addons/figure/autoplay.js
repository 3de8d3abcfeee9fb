// Starts a figure once it is well in view. A short step would be over while the reader is still at the text above it.

const IN_VIEW = 0.4;

const observer = new IntersectionObserver(
  (entries) => {
    if (!entries.some((entry) => entry.intersectionRatio >= IN_VIEW)) return;
    cancelAutoplay();
    netsplit.play();
  },
  { threshold: IN_VIEW },
);

export const playWhenInView = () => observer.observe(document.documentElement);

/** Leaves playback to the host or the reader. */
export const cancelAutoplay = () => observer.disconnect();
